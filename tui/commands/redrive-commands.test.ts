import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { type CommandRig, type Ran, startCommandLine, withCommands } from './test/with-commands.ts';

function succeeded(ran: Ran): Ran {
  assert.is(ran.exitCode, 0, ran.err);
  return ran;
}

/** Creates queue q with `count` dead letters. */
async function bury({ run }: CommandRig, count: number): Promise<void> {
  succeeded(await run('queue create q --max-attempts 1'));
  const stdin = Array.from({ length: count }, (_, index) => `order-${index}\n`).join('');
  succeeded(await run('queue send q --lines -', { stdin }));
  const { rows } = succeeded(await run(`queue receive q --count ${count}`));
  succeeded(await run(['queue', 'reject', 'q', ...rows.map(({ lease }) => lease)]));
}

const countsOf = async ({ run }: CommandRig) => succeeded(await run('queue info q')).rows[0].counts;

test('dead letters are redriven at a rate, all or those named', () =>
  withCommands(async (rig) => {
    await bury(rig, 30);
    const begun = performance.now();
    assert.equal(succeeded(await rig.run('queue redrive q --rate 100/s')).rows, [{ name: 'q', redriven: 30 }]);
    assert.ok(performance.now() - begun >= 200, 'three batches of ten, a tenth of a second apart');
    const { ready, dead } = await countsOf(rig);
    assert.equal([ready, dead], [30, 0]);
    assert.is((await rig.run('queue redrive q --rate fast')).exitCode, 2);
  }));

test('dead letters that a search finds are redriven, and no others', () =>
  withCommands(async (rig) => {
    await bury(rig, 12);
    assert.equal(succeeded(await rig.run('queue redrive q --search order-11')).rows, [{ name: 'q', redriven: 1 }]);
    const { rows } = succeeded(await rig.run('queue browse q'));
    assert.equal(
      rows.map(({ payload }) => payload),
      ['order-11'],
    );
    const wrong = await rig.run('queue redrive q 7-1 --search 1');
    assert.is(wrong.exitCode, 2);
    assert.match(wrong.err, /not both/);
  }));

test('Ctrl-C stops a redrive where it is, and it says how far it came', () =>
  withCommands(async (rig) => {
    await bury(rig, 20);
    const { shell, ended } = startCommandLine('queue redrive q --rate 5/s');
    await waitUntil('some are ready', async () => (await countsOf(rig)).ready >= 2);
    shell.interrupt();
    const { exitCode, err } = await ended;
    assert.is(exitCode, 130);
    const { ready, dead } = await countsOf(rig);
    assert.ok(dead > 0);
    assert.match(err, new RegExp(`^${ready} dead letters ready again; the others are as they were`));
  }));

test.run();
