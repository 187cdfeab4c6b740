import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { installScript } from '../../../broker/test/readme/install-program.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { copyToClipboard } from './clipboard.ts';

/**
 * Copies a text on a machine whose tools exit with these codes. Returns the result, and the calls
 * of the tools.
 */
function copyWith(
  exitCodes: Record<string, number>,
  env: NodeJS.ProcessEnv,
  platform: NodeJS.Platform = 'linux',
) {
  return withTemporaryDirectory(async (directory) => {
    const log = join(directory, 'calls');
    for (const [tool, code] of Object.entries(exitCodes)) {
      installScript(
        directory,
        tool,
        `#!/bin/sh\necho ${tool} "$@" "< $(/bin/cat)" >> '${log}'\nexit ${code}\n`,
      );
    }
    const written: string[] = [];
    const terminal = { write: (text: string) => written.push(text) };
    const result = await copyToClipboard(
      Buffer.from('año'),
      terminal,
      { ...env, PATH: directory },
      platform,
    );
    assert.equal(written, ['\u001b]52;c;YcOxbw==\u0007'], 'the terminal gets every copy');
    return [result, ...(existsSync(log) ? readFileSync(log, 'utf8').trim().split('\n') : [])];
  });
}

const all = { pbcopy: 0, 'wl-copy': 0, xclip: 0, xsel: 0 };

test("a copy goes to the first of the desktop's tools that works", async () => {
  assert.equal(await copyWith(all, {}, 'darwin'), ['copied', 'pbcopy < año']);
  assert.equal(await copyWith(all, { WAYLAND_DISPLAY: 'w', DISPLAY: ':0' }), [
    'copied',
    'wl-copy < año',
  ]);
  assert.equal(await copyWith({ xclip: 1, xsel: 0 }, { WAYLAND_DISPLAY: 'w', DISPLAY: ':0' }), [
    'copied',
    'xclip -selection clipboard < año',
    'xsel --clipboard --input < año',
  ]);
});

test('a copy that no tool has taken is never called copied', async () => {
  assert.equal(await copyWith({}, { DISPLAY: ':0' }), ['no tool']);
  assert.equal(await copyWith(all, {}), ['asked']);
  assert.equal(await copyWith({ tmux: 0 }, { TMUX: 'x' }), [
    'asked',
    'tmux load-buffer -w - < año',
  ]);
});

test('over ssh, the clipboard of the remote machine is left alone', async () => {
  assert.equal(await copyWith(all, { SSH_CONNECTION: 'x', DISPLAY: ':0' }), ['asked']);
  assert.equal(await copyWith(all, { SSH_CONNECTION: 'x' }, 'darwin'), ['asked']);
});

test.run();
