import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { findSet, listSets } from './backup-directory.ts';
import { backupPathIn } from './backup-set.ts';
import { printedBy, publish } from './test/published-sets.ts';

const daysIn = (directory: string) =>
  listSets(directory).map(({ begunAt }) => new Date(begunAt).getUTCDate());

const modeOf = (path: string) => statSync(path).mode & 0o777;

/** Publishes a set on each of these days. Returns what that has printed. */
const publishOn = (directory: string, days: readonly number[], facts = {}) =>
  printedBy(() => days.map((day) => publish(directory, day, facts)));

const nextWeek = [11, 12, 13, 14, 15, 16, 17];

test('a restore takes the newest set, or the named one', () =>
  withTemporaryDirectory((directory) => {
    assert.throws(() => findSet(directory), /has no backup/);
    const sets = [1, 2, 3].map((day) => publish(directory, day).path);

    assert.is(basename(sets[2]!), '20300103T000000Z');
    assert.is(findSet(directory), sets[2]);
    assert.is(findSet(sets[1]!), sets[1]);

    rmSync(join(sets[2]!, 'set.json'));
    assert.equal([findSet(directory), findSet(sets[2]!)], [sets[2], sets[2]]);
  }));

test('all sets of the last 24 hours are kept, and of older days only the newest', () =>
  withTemporaryDirectory((directory) => {
    const sets = [1, 2, 3, 4].map((hour) => publish(directory, 1, { hour }).path);
    assert.is(listSets(directory).length, 4);

    assert.equal(publishOn(directory, [2], { hour: 3 }), [
      `Deleted ${sets[0]}, because it has expired.`,
      `Deleted ${sets[1]}, because it has expired.`,
    ]);

    publishOn(directory, [9]);
    assert.equal(sets.filter(existsSync), [sets[3]]);
  }));

test('a set is kept for each of the last seven days that have one, however old they are', () =>
  withTemporaryDirectory((directory) => {
    publishOn(directory, [1, 2, 3, 4, 10, 15, 20, 30]);

    assert.equal(daysIn(directory), [30, 20, 15, 10, 4, 3, 2]);
  }));

test('while a server is down, seven daily partial sets are kept beside the complete ones', () =>
  withTemporaryDirectory((directory) => {
    const firstWeek = [1, 2, 3, 4, 5, 6, 7];
    publishOn(directory, firstWeek);

    for (const day of [7, 9, ...nextWeek]) {
      publishOn(directory, [day], { hour: 3, missing: ['n2'] });
      publishOn(directory, [day], { hour: 4, missing: ['n2'] });
    }

    assert.equal(daysIn(directory), [...firstWeek, ...nextWeek, 17].reverse());
    assert.equal(listSets(directory)[8]!.partial, undefined);
  }));

test('partial sets are kept without any complete one, and expire once there is one', () =>
  withTemporaryDirectory((directory) => {
    publishOn(directory, [1, 3, 5], { missing: ['n2'] });
    assert.equal(daysIn(directory), [5, 3, 1]);

    publishOn(directory, [6]);
    assert.equal(daysIn(directory), [6, 5]);
  }));

test('a set that has lost a file does not count as the complete set of its day', () =>
  withTemporaryDirectory((directory) => {
    const good = publish(directory, 1, { hour: 1 });
    rmSync(backupPathIn(publish(directory, 1, { hour: 2 }).path, 'n1'));

    publishOn(directory, [5, 6]);

    assert.is(listSets(directory).at(-1)!.path, good.path);
  }));

test('the last set is the newest, also after the clock was set back', () =>
  withTemporaryDirectory((directory) => {
    publishOn(directory, [9, 1, 1]);

    assert.equal(daysIn(directory), [1, 1, 9]);
  }));

test('a set is never deleted if it was renamed, added to or write-protected', () =>
  withTemporaryDirectory((directory) => {
    const paths = [1, 2, 3, 4, 5].map((day) => publish(directory, day).path);
    writeFileSync(join(paths[0]!, 'notes.txt'), 'mine');
    chmodSync(paths[1]!, 0o500);
    chmodSync(backupPathIn(paths[2]!, 'n1'), 0o400);
    renameSync(paths[3]!, join(directory, 'before-upgrade'));
    mkdirSync(join(directory, '20200101T000000Z'));

    publishOn(directory, nextWeek);

    chmodSync(paths[1]!, 0o700);
    assert.equal(daysIn(directory).slice(nextWeek.length), [3, 2, 1]);
    assert.ok(existsSync(join(directory, 'before-upgrade/n1.db')));
    assert.ok(existsSync(join(directory, '20200101T000000Z')));
  }));

test('a backup of another cluster is refused without the advice to restore, and its sets stay', () =>
  withTemporaryDirectory((home) => {
    const directory = join(home, 'backups');
    publish(directory, 2);
    assert.throws(
      () => publish(directory, 3, { cluster: 'c2' }),
      ({ message }: Error) => /run another cluster/.test(message) && !/restore/i.test(message),
    );

    const { path } = publish(join(home, 'other'), 1, { cluster: 'c2' });
    renameSync(path, join(directory, basename(path)));
    publishOn(directory, nextWeek);

    assert.equal(daysIn(directory).slice(nextWeek.length), [1]);
  }));

test('a second run is refused, and a killed run neither blocks nor leaves files', () =>
  withTemporaryDirectory(async (directory) => {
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
  withTemporaryDirectory((home) => {
    chmodSync(home, 0o755);
    const set = publish(join(home, 'backups'), 1);
    assert.equal([join(home, 'backups'), set.path].map(modeOf), [0o700, 0o700]);

    assert.is(modeOf(publish(home, 1).path), 0o700);
    assert.is(modeOf(home), 0o755);
  }));

test('git ignores the sets in any directory of a repository, and nothing else', () =>
  withTemporaryDirectory((clone) => {
    const git = (...args: string[]) => execFileSync('git', args, { cwd: clone, encoding: 'utf8' });
    git('init', '--quiet');
    writeFileSync(join(clone, 'mine'), '');

    publish(clone, 1);
    publish(join(clone, 'some/where'), 1);

    assert.is(git('status', '--porcelain', '--untracked-files=all'), '?? mine\n');
  }));

test.run();
