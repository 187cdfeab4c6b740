import { linkSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { missingSmallDisk, withSmallDisk } from '../../../broker/test/rig/disks/small-disk.ts';
import { testUnless } from '../../../broker/test/rig/test-unless.ts';
import { DraftSet, listSets, type PlannedSet } from './backup-directory.ts';
import { backupPathIn } from './backup-set.ts';
import { printedBy, publish } from './test/published-sets.ts';

const test = testUnless(await missingSmallDisk());

const mebibyte = 2 ** 20;

/** Provides five sets of 2 MiB, of which the second is partial. They leave 1 MiB for a new one. */
const withFullDisk = (body: (directory: string) => void) =>
  withSmallDisk('331m', async (directory) => {
    for (const hour of [1, 2, 3, 4, 5]) {
      const facts = { hour, bytes: 2 * mebibyte };
      publish(directory, 1, hour === 2 ? { ...facts, missing: ['n2'] } : facts);
    }
    body(directory);
  });

function freeUpSpace(directory: string, mebibytes: number, facts: Partial<PlannedSet> = {}) {
  using draft = new DraftSet(directory);
  const coming = { cluster: 'c1', bytes: mebibytes * mebibyte, isPartial: false, ...facts };
  return printedBy(() => draft.freeUpSpace(coming));
}

const hoursIn = (directory: string) =>
  listSets(directory).map(({ begunAt }) => new Date(begunAt).getUTCHours());

test('a full disk loses only as many of its oldest sets as the new one needs', () =>
  withFullDisk((directory) => {
    assert.equal(freeUpSpace(directory, 0.5), []);

    assert.match(freeUpSpace(directory, 4).join(), /^Deleted .*T010000Z, to make room.*T020000Z/);
    assert.equal(hoursIn(directory), [5, 4, 3]);
  }));

test('no set is deleted if the new one would not fit beside two complete sets', () =>
  withFullDisk((directory) => {
    assert.throws(() => freeUpSpace(directory, 8), /is too full. Free 7/);

    // A file with a second link frees nothing.
    linkSync(backupPathIn(listSets(directory).at(-1)!.path, 'n1'), join(directory, 'mine.db'));
    assert.throws(() => freeUpSpace(directory, 6), /is too full/);
    assert.equal(hoursIn(directory), [5, 4, 3, 2, 1]);
  }));

test("neither a partial set nor another cluster's takes the space of a complete one", () =>
  withFullDisk((directory) => {
    assert.throws(() => freeUpSpace(directory, 2, { cluster: 'c2' }), /is too full/);
    assert.throws(() => freeUpSpace(directory, 4, { isPartial: true }), /is too full/);

    freeUpSpace(directory, 2, { isPartial: true });
    assert.equal(hoursIn(directory), [5, 4, 3, 1]);
  }));

test('the newest partial set stays until its successor is copied', () =>
  withFullDisk((directory) => {
    freeUpSpace(directory, 2);
    publish(directory, 1, { hour: 6, bytes: 2 * mebibyte, missing: ['n2'] });

    assert.throws(() => freeUpSpace(directory, 4, { isPartial: true }), /is too full/);
    assert.throws(() => freeUpSpace(directory, 6), /is too full/);
    assert.equal(hoursIn(directory), [6, 5, 4, 3, 2]);
  }));

test.run();
