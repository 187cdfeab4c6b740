// How a restore that was interrupted keeps nodes from starting.
//
// A restore into a database server takes many transactions. Until the last one, the list of applied
// migrations has an entry that is no migration: the marker. Every release refuses a store with an
// unknown migration and quotes its name, so the marker is a sentence that names the fix.
//
// A restore of an SQLite file only renames files. The file `PATH.restoring` covers the moment in
// which the store has no file.
//
// Both markers name the saved contents, so that the next attempt reports the same file.
import { existsSync } from 'node:fs';
import { StorageError } from '../storage-adapter.ts';

const markerText = 'a restore is unfinished: run chasqui storage restore again';
const savedText = '; the old contents are in ';

class UnfinishedRestore extends StorageError {
  constructor(location: string) {
    super(
      'invalid',
      `The restore of ${location} is unfinished. Unless it is still running, run chasqui storage restore again.`,
    );
  }
}

/**
 * The marker of a restore. `saved` is the name of the file with the old contents, if there are any.
 */
export const restoreMarker = (saved: string | undefined): string =>
  saved === undefined ? markerText : `${markerText}${savedText}${saved}`;

export const isRestoreMarker = (migration: string): boolean => migration.startsWith(markerText);

/** The name of the file that a marker names. */
export const savedNameIn = (marker: string): string | undefined => marker.split(savedText)[1];

/** Throws `invalid` if the applied migrations of the store at `location` include a marker. */
export function refuseUnfinishedRestore(applied: readonly string[], location: string): void {
  if (applied.some(isRestoreMarker)) {
    throw new UnfinishedRestore(location);
  }
}

/** Swallows the error of `refuseUnfinishedRestore`, and rethrows any other. */
export function ignoreUnfinishedRestore(error: unknown): void {
  if (!(error instanceof UnfinishedRestore)) {
    throw error;
  }
}

/** The file that exists while a restore swaps the SQLite file at `path`. */
export const swapMarkerOf = (path: string): string => `${path}.restoring`;

/** Throws `invalid` if a restore has renamed the old SQLite file, but not yet the new one. */
export function refuseUnfinishedSwap(path: string): void {
  if (existsSync(swapMarkerOf(path)) && !existsSync(path)) {
    throw new UnfinishedRestore(path);
  }
}
