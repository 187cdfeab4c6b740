import type { VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import { isRetained, type ModelDisk, type ReplicaRow } from './model-disk.ts';

/** The violations of docs/internals/replication.md that the simulator detects. */
export type ReplicaAnomaly =
  | 'two leaders in one epoch'
  | 'incomplete leader'
  | 'incomplete candidate'
  | 'uncovered member'
  | 'too few in sync'
  | 'committed entry changed'
  | 'follower ahead'
  | 'global loss'
  | 'stale read'
  | 'quarantined'
  | 'broken invariant'
  | 'not alive';

export class ReplicaViolation extends Error {
  readonly anomaly: ReplicaAnomaly;
  readonly detail: string;

  constructor(anomaly: ReplicaAnomaly, detail: string) {
    super(`${anomaly}: ${detail}`);
    this.anomaly = anomaly;
    this.detail = detail;
  }
}

export interface CheckedNode {
  readonly name: string;
  readonly disk: ModelDisk;
  /** Whether the store has lost entries and is due for a new storage id. */
  readonly isGivenUp: boolean;
  /** The node's row at an offset, on disk or in a pending write. */
  rowAt(offset: number): ReplicaRow | undefined;
}

/** Keeps the true committed log, and checks every replica against it. */
export class ReplicaChecker {
  readonly committed: ReplicaRow[] = [];
  readonly #leaders = new Map<number, string>();
  readonly #nodes: ReadonlyMap<string, CheckedNode>;
  checks = 0;
  #minInSync = 0;

  constructor(nodes: ReadonlyMap<string, CheckedNode>) {
    this.#nodes = nodes;
  }

  /** Checks a new leader: it is the only process in its epoch, and has every committed entry. */
  leads(node: string, process: string, leaderEpoch: number): void {
    const name = `${node} ${process}`;
    const other = this.#leaders.get(leaderEpoch);
    if (other !== undefined && other !== name) {
      throw new ReplicaViolation(
        'two leaders in one epoch',
        `${other} and ${name} in ${leaderEpoch}`,
      );
    }
    this.#leaders.set(leaderEpoch, name);
    const missing = this.#missing((offset) => this.#nodes.get(node)!.rowAt(offset));
    if (missing !== undefined) {
      throw new ReplicaViolation(
        'incomplete leader',
        `${name} of ${leaderEpoch} has not ${describe(missing)}`,
      );
    }
  }

  leaderCommits(node: string, from: number, until: number): void {
    for (let offset = from; offset < until; offset++) {
      const row = this.#nodes.get(node)!.rowAt(offset);
      const known = this.committed[offset];
      // A committed row may have been pruned.
      if (row === undefined && known !== undefined) {
        continue;
      }
      if (known === undefined) {
        this.committed[offset] = row!;
      } else if (known.crc !== row!.crc || known.leaderEpoch !== row!.leaderEpoch) {
        throw new ReplicaViolation(
          'committed entry changed',
          `${describe(known)} is ${describe(row!)} at ${node}`,
        );
      }
    }
    this.checks += 1;
  }

  followerCommits(node: string, from: number, until: number): void {
    for (let offset = from; offset < until; offset++) {
      const row = this.#nodes.get(node)!.rowAt(offset);
      const known = this.committed[offset];
      if (known === undefined) {
        throw new ReplicaViolation('follower ahead', `${node} commits ${offset} before its leader`);
      }
      if (row !== undefined && row.crc !== known.crc) {
        throw new ReplicaViolation(
          'committed entry changed',
          `${describe(known)} is ${describe(row)} at ${node}`,
        );
      }
    }
    this.checks += 1;
  }

  /**
   * Checks a record: enough members, at least one electable, and each electable one has every
   * committed entry.
   */
  recordIs({ record }: VersionedRecord): void {
    if (record.inSync.length < record.minInSync) {
      throw new ReplicaViolation(
        'too few in sync',
        `${record.inSync.length} of ${record.minInSync}`,
      );
    }
    if (record.minInSync < this.#minInSync) {
      throw new ReplicaViolation(
        'too few in sync',
        `minInSync fell from ${this.#minInSync} to ${record.minInSync}`,
      );
    }
    this.#minInSync = record.minInSync;
    for (const [name, { disk }] of this.#nodes) {
      const isMember = record.inSync.some(
        ({ node, storageId }) => node === name && storageId === disk.state.storageId,
      );
      if (isMember) {
        continue;
      }
      disk.isRolledBack = false;
      disk.mustBeDetected = false;
    }
    let electable = 0;
    for (const { node, storageId } of record.inSync) {
      const checked = this.#nodes.get(node)!;
      if (checked.disk.state.storageId !== storageId || checked.isGivenUp) {
        continue;
      }
      electable += 1;
      const missing = this.#missing((offset) => checked.disk.state.rows.get(offset));
      if (missing !== undefined) {
        throw new ReplicaViolation('incomplete candidate', `${node} has not ${describe(missing)}`);
      }
    }
    if (electable === 0) {
      throw new ReplicaViolation('global loss', 'no member has the store it had');
    }
    this.checks += 1;
  }

  #missing(rowAt: (offset: number) => ReplicaRow | undefined): ReplicaRow | undefined {
    // A committed row may be missing only if it is below a floor and not retained.
    return this.committed.find((row) => {
      const found = rowAt(row.offset);
      if (found === undefined) {
        return isRetained(row) || !this.#isPruned(row.offset);
      }
      return found.crc !== row.crc;
    });
  }

  #isPruned(offset: number): boolean {
    for (const { disk } of this.#nodes.values()) {
      if (disk.state.floor > offset) {
        return true;
      }
    }
    return false;
  }
}

function describe({ offset, leaderEpoch, crc }: ReplicaRow): string {
  return `entry ${crc} of ${leaderEpoch} at ${offset}`;
}
