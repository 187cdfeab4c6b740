// How a node finds out that its database server has lost confirmed writes, and remembers that.
//
// Each write stores its number, so a node that reconnects compares that number with its own. But a
// standby may have taken over by then, and its writes raise the number again. So each start first
// records at which write the previous process ended, in `ended_boots`. The previous process can
// then still tell a takeover from a loss. It stores a loss in `seen_loss`, because the next process
// may have another data directory.
//
// A false alarm does harm, because its advice is a restore. So both numbers must be current. A
// start locks the row before it reads its number, and a node compares only on a new session with
// a primary. Such a session waits for a lagging replication group.

import { bootsMax } from '../boot-history.ts';
import { sql } from '../generated/sql.ts';
import type { SeenLoss } from '../storage-adapter.ts';
import { readNodeIdentity, readWritePosition, type WritePosition } from './node-row.ts';
import { type Query, selectFirst } from './query.ts';

/**
 * The columns of the two tables. They are created without a migration, because older releases
 * refuse a store with an unknown migration, and a deploy could then not be rolled back.
 */
export const lossTables: Readonly<Record<string, string>> = {
  ended_boots:
    'boot_sequence bigint primary key, name varchar(64) not null, last_write bigint not null',
  seen_loss:
    'id integer primary key, code varchar(64) not null, seen_at bigint not null, reason text not null',
};

/** SQL that creates one of those tables. Only MySQL and MariaDB read the comment in it. */
export const createLossTableSql = (name: string): string =>
  `create table ${name} (${lossTables[name]}) /*! engine = InnoDB charset = utf8mb4 */`;

/** A process's start in a store, and the last write that the store has confirmed to it. */
export interface Boot extends WritePosition {
  /** The random id of the process. */
  readonly name: string;
}

/** The start of the process that opened the store last. Undefined for a new store. */
function* readCurrentBoot(): Query<Boot | undefined> {
  const node = yield* readNodeIdentity();
  if (node === undefined) {
    return undefined;
  }

  const lastWrite = yield* readWritePosition();
  return { ...lastWrite, name: node.boots.at(-1) ?? '' };
}

/**
 * Records at which write the previous process ended. Run it first in its transaction, and then
 * `beginBoot`.
 */
export function* endPreviousBoot(): Query<void> {
  // That process may still be writing, if it has lost its lock or uses another member of a group.
  yield sql.lockNode();

  const previous = yield* readCurrentBoot();
  if (previous === undefined) {
    return;
  }

  // Later rows exist if a dump without this table was loaded over the store.
  const until = previous.bootSequence;
  yield sql.deleteEndedBootsOutside({ from: until - bootsMax, until });
  yield sql.insertEndedBoots([previous]);
}

/** The result of comparing a store with what a process has written to it. */
export interface BootCheck {
  /** The start or the writes that the store lacks, in words. Undefined if it lacks nothing. */
  readonly missing: string | undefined;
  /** Whether a later process has opened the store. */
  readonly isTakenOver: boolean;
}

export const missingStartText = 'the start of this node, and all writes since';

/** Compares the store with the start and the confirmed writes of this process. */
export function* checkBoot(mine: Boot): Query<BootCheck> {
  const current = yield* readCurrentBoot();
  if (current === undefined || current.bootSequence < mine.bootSequence) {
    return { missing: missingStartText, isTakenOver: false };
  }

  const isTakenOver = current.bootSequence > mine.bootSequence;
  const recorded = isTakenOver
    ? yield* selectFirst<Pick<Boot, 'name' | 'lastWrite'>>(sql.readEndedBoot(mine))
    : current;
  if (recorded !== undefined && recorded.name !== mine.name) {
    return { missing: missingStartText, isTakenOver };
  }

  // A successor of release 0.5.0 or older records nothing.
  const { lastWrite } = recorded ?? current;
  const lost = mine.lastWrite - lastWrite;
  const missing = lost > 0 ? `the last ${lost} writes that it had confirmed` : undefined;
  return { missing, isTakenOver };
}

export const readLoss = (): Query<SeenLoss | undefined> => selectFirst<SeenLoss>(sql.readLoss());

/** Stores a loss in place of an earlier one. */
export function* recordLoss(loss: SeenLoss): Query<void> {
  const earlier = yield* readLoss();
  if (earlier !== undefined) {
    yield sql.deleteLoss(earlier);
  }
  yield sql.insertLoss([loss]);
}
