// Runs the samples in Python and Go of docs/programs.md as they stand there. Only the node's
// address is replaced.
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as assert from 'uvu/assert';
import { withCommands } from '../../../tui/commands/test/with-commands.ts';
import { commandsOf } from '../readme/document-commands.ts';
import { installProgram } from '../readme/install-program.ts';
import { runCommands } from '../readme/run-commands.ts';
import { withShell } from '../readme/with-shell.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';

const test = testUnless(missingPackage('python3', 'golang-go'));
const page = 'docs/programs.md';

test('the samples in Python and Go have at most 20 lines, and send, receive and ack a message', () =>
  withCommands(async ({ url, folder, run }) => {
    const bin = join(folder, 'bin');
    installProgram(bin, process.cwd());
    const { PATH, CHASQUI_CONFIG_DIR = '' } = process.env;
    const env = {
      PATH: [bin, dirname(process.execPath), PATH].join(':'),
      HOME: folder,
      CHASQUI_CONFIG_DIR,
      CGO_ENABLED: '0',
    };
    const samples = [
      ...readFileSync(page, 'utf8').matchAll(/Run `(.* (\S+))`:\n\n```\w+\n([\s\S]*?)```/g),
    ];
    assert.equal(
      samples.map(([, , file]) => file),
      ['jobs.py', 'jobs.go'],
    );
    await withShell({ folder, env, terminal: true }, async (shell) => {
      const commands = commandsOf(page).filter(({ section }) => section.endsWith('Python and Go'));
      await runCommands(shell, commands, (text) => text.replace('http://127.0.0.1:7470', url));
      for (const [, command, file, code] of samples) {
        assert.ok(code!.trimEnd().split('\n').length <= 20, `${file} is too long`);
        writeFileSync(join(folder, file!), code!);
        assert.match((await shell.run(command!)).output, /^\{.order.: 42\}\s*$/);
      }
    });
    const { accepted, acked } = (await run('queue info jobs')).rows[0].counts;
    assert.equal([accepted, acked], [2, 2]);
  }));

test.run();
