import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { processIsAlive } from './rig/process-is-alive.ts';
import { withTemporaryFolder } from './rig/temporary-folder.ts';
import { waitUntil } from './rig/wait-until.ts';

/** A fake npm that ignores Ctrl-C, as the real one does during a download. */
const stubborn = `
  process.on('SIGINT', () => {});
  require('node:fs').appendFileSync('begun', process.pid + '\\n');
  setInterval(() => {}, 1000);
`;

test('a Ctrl-C ends the installation at once, and does not begin it again', () =>
  withTemporaryFolder(async (folder) => {
    mkdirSync(join(folder, 'node_modules'));
    copyFileSync('package-lock.json', join(folder, 'package-lock.json'));
    const npm = join(folder, 'npm.cjs');
    writeFileSync(npm, stubborn);
    const env = { ...process.env, npm_execpath: npm };
    const installing = spawn(process.execPath, [resolve('.ci/install-once.cjs')], { cwd: folder, env, stdio: 'pipe' });
    let told = '';
    installing.stderr.setEncoding('utf8').on('data', (text: string) => {
      told += text;
    });
    const begun = () => readFileSync(join(folder, 'begun'), 'utf8').trim().split('\n').map(Number);
    const pid = await waitUntil('npm installs', () => begun().find((one) => one > 0));
    installing.kill('SIGINT');
    assert.equal(await once(installing, 'close'), [130, null]);
    assert.match(told, /installing was stopped; the next start begins it anew/);
    assert.not.ok(processIsAlive(pid));
    assert.is(begun().length, 1);
  }));

test.run();
