import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withClock } from '../../../tui/client/test/with-clock.ts';
import { processIsAlive } from '../rig/process-is-alive.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { type Shell, withShell } from './with-shell.ts';

const inShell = (body: (shell: Shell) => Promise<void>) =>
  withTemporaryDirectory((directory) => withShell({ directory, env: { ...process.env } }, body));

test('it gives output, errors among it, and exit code of each command', () =>
  inShell(async ({ run }) => {
    assert.equal(await run('echo out; echo err >&2'), { output: 'out\nerr\n\n', exitCode: 0 });
    assert.equal(await run('printf no-newline; (exit 6)'), { output: 'no-newline\n', exitCode: 6 });
  }));

test('variables and the directory stay, and a command that reads the keyboard finds it closed', () =>
  inShell(async ({ run }) => {
    await run('export NAME=orders; mkdir deep; cd deep');
    assert.is((await run('cat; echo "$NAME $(basename "$PWD")"')).output.trim(), 'orders deep');
  }));

test('a command in the background is waited for until it printed what is expected, and ended afterwards', async () => {
  let pid = 0;
  await inShell(async ({ run, start }) => {
    const job = await start('(echo up; exec tail -f /dev/null) &', ['up']);
    assert.equal(job, { output: 'up\n', fits: true });
    pid = Number((await run('jobs -p')).output);
    assert.ok(process.kill(pid, 0));
  });
  assert.throws(() => process.kill(pid, 0), /ESRCH/);
});

test('a command in the background that never prints it does not fit', async () => {
  await withTemporaryDirectory((directory) =>
    withShell({ directory, env: { ...process.env } }, async ({ start }) => {
      assert.equal(await start('echo down; true &', ['up'], { deadlineMs: 100 }), {
        output: 'down\n',
        fits: false,
      });
    }),
  );
});

test('a command that does not end fails with what it printed, and takes what runs in the background with it', async () => {
  let pid = 0;
  const reason = await withTemporaryDirectory((directory) =>
    withShell({ directory, env: { ...process.env } }, async ({ run }) => {
      pid = Number((await run('tail -f /dev/null & echo $!')).output);
      await withClock(async (pass) => {
        const endless = run('echo begun; touch begun; while :; do sleep 0.01; done', {
          deadlineMs: 3_000,
        });
        const hasBegun = waitUntil('it has begun', () => existsSync(join(directory, 'begun')));
        await Promise.all([endless, hasBegun.then(() => pass(3_000))]);
      });
    }),
  ).catch(String);
  assert.match(String(reason), /until this command ended: echo begun.*it printed:\nbegun/s);
  assert.throws(() => process.kill(pid, 0), /ESRCH/);
});

test('what runs in the background ends also when whoever types is killed', async () => {
  const program = `
    import { withShell } from '${import.meta.resolve('./with-shell.js')}';
    await withShell({ folder: '.', env: process.env }, async ({ run }) => {
      process.stdout.write((await run('tail -f /dev/null & echo $!')).output);
      await new Promise(() => {});
    });`;
  const typist = spawn(process.execPath, ['--input-type=module', '--eval', program], {
    stdio: ['ignore', 'pipe', 2],
  });
  const [said] = await once(typist.stdout!, 'data');
  const pid = Number(said);
  assert.ok(processIsAlive(pid));
  typist.kill('SIGKILL');
  await waitUntil('it has ended', () => !processIsAlive(pid));
});

test.run();
