// Decides which sets a backup may delete. All lists of sets begin with the newest.
import { accessSync, constants, lstatSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { sumOf } from '../../../proto/shared/sum.ts';
import { type BackupSet, backupPathIn, hasForeignFiles } from './backup-set.ts';

/** The second set helps if the newest one already has the mistake that a restore should undo. */
const keptSets = 2;
const keptDays = 7;
const recentMs = 24 * 3_600_000;

/** Whether a set had a file for every node, and still has each at its full size. */
export const isComplete = (set: BackupSet): boolean => set.partial === undefined && isIntact(set);

/** The sets of a cluster that may be deleted to free space for a new one, the oldest first. */
export function expendableSets(sets: readonly BackupSet[], cluster: string): BackupSet[] {
  const own = sets.filter((set) => set.cluster === cluster);
  const kept = [...own.filter(isComplete).slice(0, keptSets), newerPartialSets(own)[0]];
  return own.filter((set) => !kept.includes(set) && !isProtected(set)).reverse();
}

/** The sets of a cluster that are deleted even if there is enough space, the oldest first. */
export function expiredSets(sets: readonly BackupSet[], cluster: string, now: number): BackupSet[] {
  const own = sets.filter((set) => set.cluster === cluster);
  const daily = [own.filter(isComplete), newerPartialSets(own)].flatMap(dailySets);

  const isRecent = ({ begunAt }: BackupSet) => now - Date.parse(begunAt) <= recentMs;
  return expendableSets(sets, cluster).filter(
    (set) => set !== sets[0] && !isRecent(set) && !daily.includes(set),
  );
}

/** The intact partial sets since the newest complete one. No other set has their messages. */
function newerPartialSets(sets: readonly BackupSet[]): BackupSet[] {
  const newestComplete = sets.findIndex(isComplete);
  return sets.slice(0, newestComplete === -1 ? undefined : newestComplete).filter(isIntact);
}

/** The newest set of each of the last days that have one. */
function dailySets(sets: readonly BackupSet[]): BackupSet[] {
  const days = [...Map.groupBy(sets, utcDayOf).values()];
  return days.slice(0, keptDays).map(([newest]) => newest!);
}

/** Whether a set still has each of its files at its full size. */
function isIntact({ path, files }: BackupSet): boolean {
  const sizeOf = (node: string) =>
    statSync(backupPathIn(path, node), { throwIfNoEntry: false })?.size;
  return files.every(({ node, bytes }) => sizeOf(node) === bytes);
}

/** The space that the deletion of a set returns. A file with a second link returns none. */
export function freedBytesOf({ path }: BackupSet): number {
  const files = readdirSync(path).map((name) => lstatSync(join(path, name)));
  return sumOf(files, ({ nlink, blocks }) => (nlink === 1 ? blocks * 512 : 0));
}

const utcDayOf = ({ begunAt }: BackupSet) => new Date(begunAt).toISOString().slice(0, 10);

/** Whether the operator has added a file to a set, or write-protected any part of it. */
function isProtected(set: BackupSet): boolean {
  const files = readdirSync(set.path).map((name) => join(set.path, name));
  return hasForeignFiles(set) || ![set.path, ...files].every(isWritable);
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    // Root passes that test whatever the mode is.
    return (statSync(path).mode & constants.S_IWUSR) !== 0;
  } catch {
    return false;
  }
}
