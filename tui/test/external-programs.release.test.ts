import { readFileSync, writeFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { processIsAlive } from '../../broker/test/rig/process-is-alive.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { connect } from '../client/client.ts';
import { narrow, processOf, withUpCommand } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));

/** A pager that waits for its reader, and an editor that writes by itself. */
function programsIn(directory: string): Record<string, string> {
  const script = (name: string, text: string): string => {
    writeFileSync(`${directory}/${name}`, `#!/bin/sh\n${text}\n`, { mode: 0o700 });
    return `${directory}/${name}`;
  };
  return {
    PAGER: script('pager', 'cat; echo "Return goes on"; read _ </dev/tty'),
    EDITOR: `${script('editor', 'sed -i "s/$1/$2/" "$3"')} Cusco Lima`,
  };
}

test('a payload goes to a file, the pager, a command and the editor, and each time the screen comes back', () =>
  withUpCommand(
    narrow,
    async ({ terminal, directory }) => {
      await using chasqui = await connect({ context: 'local' });
      await chasqui.queues.create({ name: 'orders' });
      const { id } = await chasqui.queue('orders').send({ payload: { city: 'Cusco' } });
      await terminal.type('1');
      await terminal.until(/\[ready 1\][\s\S]*Cusco/);
      await terminal.press('Tab', 'Enter');
      await terminal.until(/queue orders: ready, not delivered yet/);
      await terminal.type('w');
      await terminal.until(/Saved as/);
      assert.equal(JSON.parse(readFileSync(`${directory}/message-${id}.json`, 'utf8')), {
        city: 'Cusco',
      });
      await terminal.type('o');
      await terminal.until(/"city": "Cusco"[\s\S]*Return goes on/);
      assert.is(await terminal.format('#{alternate_on}'), '0');
      // Ctrl-C ends the pager and not the screen.
      await terminal.press('C-c');
      await terminal.until(/● live.*Message \d+-\d+/s);
      await terminal.type('|tr a-z A-Z; exit 3\r');
      await terminal.until(/● live.*failed with 3.*\{"CITY":"CUSCO"\}/s);
      await terminal.press('Escape');
      await terminal.until(/v format/);
      await terminal.type('|echo pid $$; exec sleep 600\r');
      const [, pid] = /pid (\d+)/.exec(await terminal.until(/running.*pid \d+/s))!;
      await terminal.press('Escape');
      await waitUntil('the command has ended', () => !processIsAlive(Number(pid)));
      await terminal.type('E');
      await terminal.until(/Edit and replace/);
      await terminal.press('C-o');
      await terminal.until(/● live[\s\S]*"city": ?"Lima"/);
      await terminal.press('Enter');
      await terminal.until(/✔ Resent/);
      const received = await chasqui.queue('orders').receiveBatch({ max: 2, waitMs: 5_000 });
      assert.equal(
        received.map((message) => message.json()),
        [{ city: 'Lima' }],
      );
      for (const message of received) {
        await message.ack();
      }
      await terminal.press('C-c');
      await terminal.until(/exit code 0/);
    },
    programsIn,
  ));

test('a Ctrl-C for the pager that arrives late does not end the screen, but SIGINT after the next key does', () =>
  withUpCommand(
    narrow,
    async ({ terminal, directory }) => {
      await using chasqui = await connect({ context: 'local' });
      await chasqui.queues.create({ name: 'orders' });
      await chasqui.queue('orders').send({ payload: { city: 'Cusco' } });
      await terminal.type('1');
      await terminal.until(/\[ready 1\][\s\S]*Cusco/);
      await terminal.press('Tab', 'Enter');
      await terminal.until(/queue orders: ready, not delivered yet/);
      await terminal.type('o');
      await terminal.until(/Return goes on/);
      await terminal.press('Enter');
      await terminal.until(/● live.*Message \d+-\d+/s);
      process.kill(processOf(directory, 'up'), 'SIGINT');
      // Signals are handled in order, so the new size shows that SIGINT has arrived before the next
      // key.
      await terminal.resize({ columns: 120, rows: 40 });
      await terminal.until(/9 schedules|exit code/);
      await terminal.type('w');
      assert.match(await terminal.until(/Saved as|exit code/), 'Saved as');
      process.kill(processOf(directory, 'up'), 'SIGINT');
      await terminal.until(/exit code 130/);
    },
    programsIn,
  ));

test.run();
