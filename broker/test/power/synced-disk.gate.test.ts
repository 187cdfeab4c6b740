import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { testUnless } from '../rig/test-unless.ts';
import { Random } from '../simulation/random.ts';
import { missingPowerCuts, SyncedDisk } from './synced-disk.ts';

const test = testUnless(missingPowerCuts());

interface Bench {
  readonly disk: SyncedDisk;
  /**
   * Runs JavaScript in the directory, with `fs` and `sync(path)`. The program ends by SIGKILL, as
   * in a power cut.
   */
  run(program: string): void;
  /** The content of each file that is left. */
  left(): Record<string, string>;
}

const before = `
  const fs = require('node:fs');
  const sync = (path) => {
    const handle = fs.openSync(path, fs.statSync(path).isDirectory() ? 'r' : 'r+');
    fs.fsyncSync(handle);
    fs.closeSync(handle);
  };`;

function withBench(
  files: Readonly<Record<string, string>>,
  body: (bench: Bench) => void,
): Promise<void> {
  return withTemporaryDirectory((root) => {
    const directory = join(root, 'folder');
    mkdirSync(directory);
    mkdirSync(join(root, 'disk'));
    for (const [name, content] of Object.entries(files)) {
      writeFileSync(join(directory, name), content);
    }
    const disk = new SyncedDisk(directory, join(root, 'disk'));
    const run = (program: string) => {
      const script = `${before}\n${program}\nprocess.kill(process.pid, 'SIGKILL');`;
      const env = { ...process.env, ...disk.environment };
      const { signal, stderr } = spawnSync(process.execPath, ['-e', script], {
        cwd: directory,
        env,
        encoding: 'utf8',
      });
      assert.is(signal, 'SIGKILL', stderr);
    };
    const left = () =>
      Object.fromEntries(
        readdirSync(directory, { recursive: true, withFileTypes: true })
          .filter((entry) => entry.isFile())
          .map(({ parentPath, name }) => [
            join(parentPath, name),
            readFileSync(join(parentPath, name), 'utf8'),
          ])
          .map(([path, content]) => [path!.slice(directory.length + 1), content!]),
      );
    body({ disk, run, left });
  });
}

test('a file keeps only the data written before its last sync', () =>
  withBench({ a: 'old old' }, ({ disk, run, left }) => {
    run(`
      const a = fs.openSync('a', 'r+');
      fs.writeSync(a, 'new', 0);
      fs.fdatasyncSync(a);
      fs.writeSync(a, 'lost', 4);
      fs.writeSync(a, 'lost as well', 20);`);
    assert.is(left().a!.slice(0, 8), 'new lost', 'the page cache survives a kill');
    disk.cut();
    assert.equal(left(), { a: 'new old' });
  }));

test('data that survived one power cut survives the next', () =>
  withBench({ a: '1' }, ({ disk, run, left }) => {
    run(`fs.appendFileSync('a', '2'); sync('a'); fs.appendFileSync('a', 'x');`);
    disk.cut();
    run(`fs.appendFileSync('a', '3'); sync('a'); fs.appendFileSync('a', 'x');`);
    disk.cut();
    disk.cut();
    assert.equal(left(), { a: '123' });
  }));

test('a file that was cut short and grew again has nothing of before, once it is synced', () =>
  withBench({ a: 'abcdefgh', b: 'abcdefgh' }, ({ disk, run, left }) => {
    run(`
      for (const name of ['a', 'b']) {
        fs.truncateSync(name, 2);
        fs.truncateSync(name, 4);
      }
      sync('a');`);
    disk.cut();
    assert.equal(left(), { a: 'ab\0\0', b: 'abcdefgh' });
  }));

test('a new file is there when its directory was synced, with what was synced of itself', () =>
  withBench({}, ({ disk, run, left }) => {
    run(`
      fs.writeFileSync('whole', 'whole');
      sync('whole');
      fs.writeFileSync('empty', 'lost');
      sync('.');
      fs.writeFileSync('nameless', 'lost');
      sync('nameless');`);
    disk.cut();
    assert.equal(left(), { whole: 'whole', empty: '' });
  }));

test('a name that was removed or changed is back until its directory is synced', () =>
  withBench({ a: 'a', b: 'b', c: 'c' }, ({ disk, run, left }) => {
    run(`fs.rmSync('a'); fs.renameSync('b', 'c');`);
    disk.cut();
    assert.equal(left(), { a: 'a', b: 'b', c: 'c' });
    run(`fs.rmSync('a'); fs.renameSync('b', 'c'); sync('.'); fs.writeFileSync('a', 'lost');`);
    disk.cut();
    assert.equal(left(), { c: 'b' });
  }));

test('a directory is there when the one above it was synced', () =>
  withBench({}, ({ disk, run, left }) => {
    run(`
      for (const name of ['kept', 'lost']) {
        fs.mkdirSync(name);
        fs.writeFileSync(name + '/a', name);
        sync(name + '/a');
        sync(name);
        if (name === 'kept') sync('.');
      }`);
    disk.cut();
    assert.equal(left(), { 'kept/a': 'kept' });
  }));

test('a random cut keeps some unsynced sectors and all synced ones', () =>
  withBench({ a: '', b: 'b' }, ({ disk, run, left }) => {
    const seen = new Set<string>();
    const random = new Random(1);
    for (let cut = 0; cut < 12; cut++) {
      run(`
        const a = fs.openSync('a', 'r+');
        fs.writeSync(a, '+'.repeat(4_096) + '-'.repeat(4_096), 0);
        fs.fsyncSync(a);
        fs.writeSync(a, '?'.repeat(4_096), 4_096);
        fs.writeFileSync('c', 'c');`);
      disk.cut(random);
      const { a, b, c } = left();
      assert.match(a!, /^\+{4096}(?:-{512}|\?{512}){8}$/);
      assert.is(b, 'b');
      seen.add(a!).add(`c is ${c}`);
    }
    assert.ok(seen.size > 5, `${seen.size} different ends`);
  }));

test.run();
