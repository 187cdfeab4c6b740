import { chmodSync, writeFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withNode } from '../../broker/test/rig/with-node.ts';
import { withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import { main, wide } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux', 'zsh', 'fish'));

const shells = [
  { shell: 'bash', command: 'bash --norc -i', load: 'source <(chasqui completion bash)' },
  { shell: 'zsh', command: 'zsh -f -i', load: 'source <(chasqui completion zsh)' },
  { shell: 'fish', command: 'fish --no-config', load: 'chasqui completion fish | source' },
];

for (const { shell, command, load } of shells) {
  test(`${shell} completes commands, and the name of a queue that there is`, () =>
    withNode({}, ({ address, token }) =>
      withTemporaryDirectory(async (directory) => {
        const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
        const body = JSON.stringify({ name: 'orders-of-today' });
        await fetch(`${address}/v1/queues`, { method: 'POST', headers, body });
        writeFileSync(
          `${directory}/chasqui`,
          `#!/bin/sh\nexec "${process.execPath}" "${main}" "$@"\n`,
        );
        chmodSync(`${directory}/chasqui`, 0o755);
        const env = {
          CHASQUI_URL: address,
          CHASQUI_TOKEN: token,
          LANG: 'C.UTF-8',
          TERM: 'screen',
          HOME: directory,
          ZDOTDIR: directory,
        };
        const found = `export PATH="${directory}:$PATH"; exec ${command}`;
        await withTmuxTerminal({ size: wide, command: found, env }, async (terminal) => {
          await terminal.type(`${load}; echo 'is' 'loaded'`);
          await terminal.press('Enter');
          await terminal.until(/^is loaded/m);
          // Completion gives up on names after a second. On a busy machine the line is typed again.
          let tries = 0;
          await waitUntil('the name is completed', async () => {
            const end = `try${++tries}`;
            await terminal.press('C-u');
            await terminal.type(`chasqui queue inf\torde\t${end}`);
            assert.match(
              await terminal.until(new RegExp(end)),
              /chasqui queue info orders-of-today/,
            );
            return true;
          });
        });
      }),
    ));
}

test.run();
