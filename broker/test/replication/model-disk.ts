import type { RowBatch } from '../../core/log/columnar-entry-batch.ts';
import { EpochStarts } from '../../core/log/epoch-starts.ts';
import type { LogWrite, StoredLog } from '../../core/log/partition-log.ts';

/** One entry of the log. `crc` is its unique identity. */
export interface ReplicaRow {
  readonly offset: number;
  readonly leaderEpoch: number;
  readonly crc: number;
}

const noBytes = new Uint8Array();

export function batchOf({ offset, leaderEpoch, crc }: ReplicaRow): RowBatch {
  return { baseOffset: offset, leaderEpoch, streams: [0], entries: [noBytes], crcs: [crc] };
}

export function rowsOf(batches: readonly RowBatch[]): ReplicaRow[] {
  return batches.flatMap(({ baseOffset, leaderEpoch, crcs }) =>
    crcs.map((crc, index) => ({ offset: baseOffset + index, leaderEpoch, crc })),
  );
}

export interface DiskState {
  readonly storageId: string;
  readonly bootSequence: number;
  readonly boots: readonly string[];
  readonly leaderEpoch: number;
  readonly floor: number;
  /** A committed offset that was recorded with the last write. */
  readonly highWatermark: number;
  readonly starts: StoredLog['starts'];
  /** Offset → row, also of retained rows below the floor. */
  readonly rows: ReadonlyMap<number, ReplicaRow>;
  readonly end: number;
}

/** Whether a row survives pruning. It depends only on the row, so all replicas agree. */
export function isRetained(row: ReplicaRow): boolean {
  return row.crc % 3 === 0;
}

/** A disk with one log. Everything in `state` is durable. */
export class ModelDisk {
  state: DiskState;
  /** Whether entries that were acknowledged under this storage id are gone. */
  hasLost = false;
  /** Whether the disk lost entries without any sign in its identity. */
  isRolledBack = false;
  /** Whether the rollback lost committed entries, which the leader must detect. */
  mustBeDetected = false;

  constructor(storageId: string) {
    this.state = emptyDisk(storageId, 0);
  }

  boot(name: string): void {
    const { bootSequence, boots } = this.state;
    this.state = { ...this.state, bootSequence: bootSequence + 1, boots: [...boots, name] };
  }

  registered(): void {
    this.state = { ...this.state, boots: this.state.boots.slice(-1) };
  }

  /** Changes the storage id and keeps the data. */
  rotate(storageId: string): void {
    this.state = { ...this.state, storageId };
    this.hasLost = false;
    this.isRolledBack = false;
    this.mustBeDetected = false;
  }

  /** Replaces the disk with an empty one. */
  wipe(storageId: string): void {
    this.state = emptyDisk(storageId, 0);
    this.hasLost = true;
    this.isRolledBack = false;
    this.mustBeDetected = false;
  }

  /** Replaces the disk with an older copy. */
  restore(copy: DiskState): void {
    this.state = copy;
    this.hasLost = true;
  }

  perform(write: LogWrite, highWatermark: number): void {
    const rows = new Map(this.state.rows);
    const epochs = new EpochStarts(this.state.starts);
    let { end } = this.state;
    if (write.type === 'truncate') {
      for (let offset = write.end; offset < end; offset++) {
        rows.delete(offset);
      }
      epochs.truncate(write.end);
      end = write.end;
    } else if (write.type === 'append') {
      for (const row of rowsOf(write.batches)) {
        rows.set(row.offset, row);
        epochs.append(row.leaderEpoch, row.offset);
        end = row.offset + 1;
      }
    }
    const leaderEpoch = Math.max(
      this.state.leaderEpoch,
      write.type === 'truncate' ? 0 : write.leaderEpoch,
    );
    const recorded = Math.min(Math.max(this.state.highWatermark, highWatermark), end);
    this.state = {
      ...this.state,
      rows,
      starts: [...epochs.starts],
      end,
      leaderEpoch,
      highWatermark: recorded,
    };
  }

  prune(floor: number): void {
    if (floor <= this.state.floor) {
      return;
    }
    const rows = new Map(
      [...this.state.rows].filter(([offset, row]) => offset >= floor || isRetained(row)),
    );
    this.state = {
      ...this.state,
      rows,
      floor,
      highWatermark: Math.max(this.state.highWatermark, floor),
    };
  }

  /** Replaces the log with a snapshot. The disk keeps its identity. */
  install(log: StoredLog, rows: ReadonlyMap<number, ReplicaRow>): void {
    const { floor, end, highWatermark, starts } = log;
    this.state = { ...this.state, floor, end, highWatermark, starts, rows: new Map(rows) };
  }
}

function emptyDisk(storageId: string, bootSequence: number): DiskState {
  return {
    storageId,
    bootSequence,
    boots: [],
    leaderEpoch: 0,
    floor: 0,
    highWatermark: 0,
    starts: [],
    rows: new Map(),
    end: 0,
  };
}
