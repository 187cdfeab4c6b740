import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryFolder } from '../../../broker/test/rig/temporary-folder.ts';
import { DraftSet, findSet, listSets } from './backup-directory.ts';
import { type BackupSet, fileIn } from './backup-set.ts';

/** Publishes a set that began at midnight of this day in January. */
function publish(directory: string, day: number, cluster = 'c1'): BackupSet {
  using draft = new DraftSet(directory);
  writeFileSync(fileIn(draft.path, 'n1'), 'data');

  const begunAt = new Date(Date.UTC(2030, 0, day)).toISOString();
  const files = [{ node: 'n1', bytes: 4, sha256: '' }];
  return draft.publish({ begunAt, cluster, heldLevel: 10, files });
}

const daysIn = (directory: string) =>
  listSets(directory).map(({ begunAt }) => new Date(begunAt).getUTCDate());

const modeOf = (path: string) => statSync(path).mode & 0o777;

test('the two newest sets are kept, and a restore takes the newest or the named one', () =>
  withTemporaryFolder((directory) => {
    const sets = [1, 2, 3].map((day) => publish(directory, day));

    assert.equal(daysIn(directory), [3, 2]);
    assert.is(basename(sets[2]!.path), '20300103T000000Z');
    assert.equal(findSet(directory), sets[2]);
    assert.equal(findSet(sets[1]!.path), sets[1]);
  }));

test('the last set is the newest, also after the clock was set back', () =>
  withTemporaryFolder((directory) => {
    for (const day of [9, 1, 1]) {
      publish(directory, day);
    }

    assert.equal(daysIn(directory), [1, 1]);
  }));

test('no file of the user is deleted, not even inside an old set', () =>
  withTemporaryFolder((directory) => {
    const own = [join(directory, 'n1.db'), join(publish(directory, 1).path, 'notes.txt')];
    mkdirSync(join(directory, '20200101T000000Z'));
    own.push(join(directory, '20200101T000000Z/n1.db'));
    for (const file of own) {
      writeFileSync(file, 'mine');
    }

    for (const day of [2, 3, 4]) {
      publish(directory, day);
    }

    assert.equal(daysIn(directory), [4, 3, 1]);
    assert.equal(own.filter(existsSync), own);
  }));

test('a backup of another cluster is refused, and the sets stay', () =>
  withTemporaryFolder((directory) => {
    publish(directory, 1);

    assert.throws(() => publish(directory, 2, 'c2'), /run another cluster/);
    assert.equal(daysIn(directory), [1]);
  }));

test('a second run is refused, and a killed run neither blocks nor leaves files', () =>
  withTemporaryFolder(async (directory) => {
    publish(directory, 1);
    const program = `
      import { writeFileSync } from 'node:fs';
      import { DraftSet } from '${import.meta.url.replace('.test.', '.')}';
      globalThis.draft = new DraftSet(process.argv[1]);
      writeFileSync(draft.path + '/n9.db', 'half');
      console.log('writing');
      process.stdin.resume();`;
    const other = spawn(process.execPath, ['--input-type=module', '-e', program, directory]);
    try {
      await once(other.stdout, 'data');
      assert.throws(() => publish(directory, 2), /Another backup is writing/);
    } finally {
      other.kill('SIGKILL');
      await once(other, 'exit');
    }

    assert.equal(daysIn(directory), [1]);
    assert.equal(readdirSync(publish(directory, 3).path), ['.gitignore', 'n1.db', 'set.json']);
  }));

test('only the owner can read a new directory, and one with other files keeps its mode', () =>
  withTemporaryFolder((home) => {
    chmodSync(home, 0o755);
    const set = publish(join(home, 'backups'), 1);
    assert.equal([join(home, 'backups'), set.path].map(modeOf), [0o700, 0o700]);

    assert.is(modeOf(publish(home, 1).path), 0o700);
    assert.is(modeOf(home), 0o755);
  }));

test('git ignores the sets in any directory of a repository, and nothing else', () =>
  withTemporaryFolder((clone) => {
    const git = (...args: string[]) => execFileSync('git', args, { cwd: clone, encoding: 'utf8' });
    git('init', '--quiet');
    writeFileSync(join(clone, 'mine'), '');

    publish(clone, 1);
    publish(join(clone, 'some/where'), 1);

    assert.is(git('status', '--porcelain', '--untracked-files=all'), '?? mine\n');
  }));

test('a damaged manifest of the newest set is refused, instead of restoring an older set', () =>
  withTemporaryFolder((directory) => {
    assert.throws(() => findSet(directory), /has no backup/);
    publish(directory, 1);
    const { path } = publish(directory, 2);

    for (const text of ['', '{}', 'null']) {
      writeFileSync(join(path, 'set.json'), text);
      assert.throws(
        () => findSet(directory),
        /manifest of .*20300102T000000Z is missing or damaged/,
      );
    }
  }));

test.run();
