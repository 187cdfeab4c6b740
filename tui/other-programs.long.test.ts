import { readFileSync, writeFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../broker/test/rig/test-unless.ts';
import { connect } from './client/client.ts';
import { narrow, withUp } from './test/with-up.ts';

const test = testUnless(missingPackage('tmux'));

/** A pager that waits for its reader, and an editor that writes by itself. */
function programsIn(folder: string): Record<string, string> {
  const script = (name: string, text: string): string => {
    writeFileSync(`${folder}/${name}`, `#!/bin/sh\n${text}\n`, { mode: 0o700 });
    return `${folder}/${name}`;
  };
  return {
    PAGER: script('pager', 'cat; echo "Return goes on"; read _ </dev/tty'),
    EDITOR: `${script('editor', 'sed -i "s/$1/$2/" "$3"')} Cusco Lima`,
  };
}

test('a payload goes to a file, the pager and the editor, and each time the screen comes back', () =>
  withUp(
    narrow,
    async ({ terminal, folder }) => {
      await using chasqui = await connect({ context: 'local' });
      await chasqui.queues.create({ name: 'orders' });
      const { id } = await chasqui.queue('orders').send({ payload: { city: 'Cusco' } });
      await terminal.until(/\[ready 1\][\s\S]*Cusco/);
      await terminal.press('Tab', 'Enter');
      await terminal.until(/the queue orders: ready, not delivered yet/);
      await terminal.type('s');
      await terminal.until(/Saved as/);
      assert.equal(JSON.parse(readFileSync(`${folder}/message-${id}.json`, 'utf8')), { city: 'Cusco' });
      await terminal.type('p');
      await terminal.until(/"city": "Cusco"[\s\S]*Return goes on/);
      assert.is(await terminal.format('#{alternate_on}'), '0');
      await terminal.press('Enter');
      await terminal.until(/● live[\s\S]*Message \d+-\d+ in orders/);
      await terminal.type('|');
      await terminal.until(/Give it to a command/);
      await terminal.type('tr a-z A-Z; exit 3');
      await terminal.press('Enter');
      await terminal.until(/\{"CITY":"CUSCO"\}\s+It ended with 3\. Enter goes back to chasqui/);
      await terminal.press('Enter');
      await terminal.until(/● live[\s\S]*Message \d+-\d+ in orders/);
      await terminal.type('|');
      await terminal.until(/\| tr a-z A-Z; exit 3/);
      await terminal.press('Escape');
      await terminal.until(/v other view/);
      // What is typed while a command runs is for whoever reads it next: here for the question after it.
      await terminal.type('|');
      await terminal.until(/Give it to a command/);
      await terminal.press('C-u');
      await terminal.type('echo begun; sleep 1; echo ended');
      await terminal.press('Enter');
      await terminal.until(/^begun$/m);
      await terminal.press('Enter');
      await terminal.until(/v other view/);
      // Ctrl-C is for the command, then for the question after it, and never for the screen.
      await terminal.type('|');
      await terminal.until(/Give it to a command/);
      await terminal.press('C-u');
      await terminal.type('echo sleeps; exec sleep 60');
      await terminal.press('Enter');
      await terminal.until(/^sleeps$/m);
      await terminal.press('C-c');
      await terminal.until(/It was stopped\. Enter goes back/);
      await terminal.press('C-c');
      await terminal.until(/v other view/);
      await terminal.type('E');
      await terminal.until(/Edit and resend/);
      await terminal.press('C-o');
      await terminal.until(/● live[\s\S]*"city": "Lima"/);
      await terminal.press('Enter');
      await terminal.until(/✔ Sent/);
      const received = await chasqui.queue('orders').receiveBatch({ max: 2, waitMs: 5_000 });
      assert.equal(
        received.map((message) => message.json()),
        [{ city: 'Cusco' }, { city: 'Lima' }],
      );
      for (const message of received) await message.ack();
      await terminal.press('C-c');
      await terminal.until(/exit code 0/);
    },
    programsIn,
  ));

test.run();
