import * as assert from 'uvu/assert';
import { createQueues } from '../../broker/bench/harness/create-queues.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { connect } from '../client/client.ts';
import { quit, withUpCommand } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));

const count = 2_000;
const nameOf = (index: number): string => `q-${String(index).padStart(6, '0')}`;

test('one queue among 2,000 is found by its trouble, by paging, by a search and by its name', () =>
  withUpCommand({ columns: 100, rows: 30 }, async ({ terminal }) => {
    await using chasqui = await connect({ context: 'local' });
    await createQueues(
      chasqui,
      Array.from({ length: count }, (_, index) => nameOf(index)),
    );
    await chasqui.queues.update(nameOf(707), { lateAfterMs: 1 });
    for (let index = 0; index < 3; index += 1) {
      await chasqui.queue(nameOf(707)).send({ payload: index });
    }
    await terminal.until(/ 1 of 2,000 /);
    await terminal.type('1G');
    await terminal.until(/▸ +q-001999[\s\S]*2,000 of 2,000/);
    // Fifty pages at once: other parts of the list are read on the way.
    await terminal.press(...Array<string>(50).fill('PageUp'), 'y');
    const [, copied] = /to copy q-(\d+)/.exec(await terminal.until(/to copy q-\d{6}/))!;
    assert.ok(Number(copied) < 1_750, copied);
    await terminal.until(
      new RegExp(`▸ +q-${copied}[^]* ${(Number(copied) + 1).toLocaleString('en')} of 2,000`),
    );
    await terminal.type('g');
    await terminal.until(/▸ +! +q-000707 +3[\s\S]*No consumers, 3 waiting/);
    await terminal.type('/99 19');
    await terminal.until(/▸ +q-000199[\s\S]* 1 of 12 /);
    await terminal.press('Enter');
    await terminal.type(':q-001234\r');
    await terminal.until(/▸ +q-001234[\s\S]*1,235 of 2,000/);
    await quit(terminal);
    await terminal.until(/exit code 0/);
  }));

test.run();
