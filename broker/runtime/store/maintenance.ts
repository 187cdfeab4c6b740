import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { GroupFold } from '../../core/group/group-fold.ts';
import type { Fold } from '../../core/log/fold.ts';
import type { HistoryLimits } from '../../core/log/history-span.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';
import type { Clock } from '../time/clock.ts';
import { type CheckpointPlan, planCheckpoint, writeCheckpoint } from './checkpoint.ts';
import {
  type GarbageRound,
  type PrunedStorage,
  pruneBlocks,
  pruneGarbage,
  raiseFloor,
  sweepSharedRows,
  takeGarbage,
} from './prune.ts';

export interface MaintenanceSettings {
  /** A checkpoint after so many entries … */
  readonly checkpointEntries: number;
  /** … but not before so long, unless eight times as many came. */
  readonly checkpointMs: number;
  readonly history: HistoryLimits;
  /** Offsets that ended below the floor in topics and subscriptions before somebody looks which rows can go. */
  readonly sweepOffsets: number;
}

export const maintenanceDefaults: MaintenanceSettings = {
  checkpointEntries: 8_192,
  checkpointMs: 1_000,
  history: { bytes: 64 * 1024 * 1024, ms: 3_600_000 },
  sweepOffsets: 1_000,
};

/** So many times less history is kept where room is short: still more than the largest message. */
const shortHistory = 32;
/** A checkpoint is due after so many bytes, too: large messages are few. */
const checkpointBytesMax = 8 * 1024 * 1024;
/** Longest time that deletable rows wait for a checkpoint. */
const garbageMs = 10_000;
/** Rows that topics share are looked at this often, where few ended, and for a twentieth of the time at most. */
const sweepMs = 30_000;
const sweepShare = 20;
/** The last checkpoints take no longer: a node that stops refuses everybody meanwhile. */
const finishMs = 1_000;

export interface MaintainedPartition {
  readonly partition: number;
  readonly log: PartitionLog<Fold>;
  /** This node decides what the partition's log says. */
  readonly isServing: boolean;
  tell(input: { readonly type: 'trim'; readonly below: number }): void;
}

interface Progress {
  checkpointOffset: number;
  /** Bytes of the log up to there. */
  checkpointBytes: number;
  checkpointAt: number;
  /** The entry may still be under way. */
  trimAsked: number;
  /** Taken for a checkpoint that did not come about: deleted with the next. */
  readonly unpruned: GarbageRound[];
  /** When the rows that topics share may be looked at again, though few ended. */
  sweepAt: number;
}

/** The node stops: what is not deleted yet is left to the next run, which finds it again after its last checkpoint. */
class LeftToNextRun extends Error {}

/** Checkpoints and pruning of all partitions, one after the other, in slices between the journal's transactions. */
export class Maintenance {
  /** What is over then goes at once: whoever makes room by settling would wait for it until much more has come, which is refused. */
  isShortOfRoom = false;
  readonly #storage: StorageAdapter;
  /** Deletes nothing more once the node stops. */
  readonly #pruned: PrunedStorage;
  /** When the last checkpoints must be written, ms. */
  #finishBy: number | undefined;
  readonly #clock: Clock;
  readonly #settings: MaintenanceSettings;
  readonly #progress = new Map<MaintainedPartition, Progress>();
  /** The round that is under way, or waits for its turn. */
  #running: Promise<void> | undefined;
  /** Ends when everything has that was begun. */
  #last: Promise<void> = Promise.resolve();

  constructor(storage: StorageAdapter, clock: Clock, settings: MaintenanceSettings) {
    this.#storage = storage;
    this.#pruned = {
      readBlocks: async (...asked) => {
        this.#mustHaveTime();
        return storage.readBlocks(...asked);
      },
      readOffsets: (...asked) => storage.readOffsets(...asked),
      readStreams: (...asked) => storage.readStreams(...asked),
      prune: async (...asked) => {
        if (this.#finishBy !== undefined) throw new LeftToNextRun();
        await storage.prune(...asked);
      },
    };
    this.#clock = clock;
    this.#settings = settings;
  }

  /** Before the partition's log is replayed: what ended since its checkpoint is noted as garbage again. */
  prepare({ span, fold }: PartitionLog<Fold>, floor: number): void {
    span.sampleBytes = Math.ceil(this.#settings.history.bytes / 256);
    if (fold instanceof GroupFold) fold.garbage.floor = floor;
  }

  add(partition: MaintainedPartition, checkpointOffset: number): void {
    const checkpointAt = this.#clock.steady();
    const checkpointBytes = partition.log.span.totalBytes;
    const checkpoint = { checkpointOffset, checkpointBytes, checkpointAt };
    this.#progress.set(partition, { ...checkpoint, trimAsked: 0, unpruned: [], sweepAt: 0 });
  }

  /** Nothing of it is under way when it resolves, nor will be until it is added again. */
  async remove(partition: MaintainedPartition): Promise<void> {
    this.#progress.delete(partition);
    await this.#last;
  }

  /** Does what is due; while a round runs it returns that one. */
  run(): Promise<void> {
    this.#running ??= this.#alone(() => this.#round(false)).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /**
   * A last checkpoint, so that the next start has little to replay. It deletes nothing: a partition that would have to delete first
   * keeps the checkpoint that it has.
   */
  finish(): Promise<void> {
    this.#finishBy = this.#clock.steady() + finishMs;
    return this.checkpointAll();
  }

  checkpointAll(): Promise<void> {
    return this.#alone(() => this.#round(true));
  }

  /** Runs `work` after a checkpoint of everything, while nothing is checkpointed or pruned. */
  pause<T>(work: () => Promise<T>): Promise<T> {
    return this.#alone(async () => {
      await this.#round(true);
      return work();
    });
  }

  /** One after the other: two checkpoints of a partition at once would lose blocks, and a snapshot is read as it was begun. */
  #alone<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#last.then(work);
    this.#last = result.then(
      () => {},
      () => {},
    );
    return result;
  }

  #mustHaveTime(): void {
    if (this.#finishBy !== undefined && this.#clock.steady() > this.#finishBy) throw new LeftToNextRun();
  }

  async #round(everything: boolean): Promise<void> {
    for (const [partition, progress] of this.#progress) {
      if (!everything) this.#maybeTrim(partition, progress);
      if (everything ? partition.log.highWatermark > progress.checkpointOffset : this.#isDue(partition, progress)) {
        await this.#checkpoint(partition, progress).catch(ignoreLeftToNextRun);
      } else if (this.#isSweepDue(partition, progress)) {
        await this.#sweep(partition, progress, partition.log.fold as GroupFold).catch(ignoreLeftToNextRun);
      }
    }
  }

  #isDue({ log }: MaintainedPartition, progress: Progress): boolean {
    const entries = log.highWatermark - progress.checkpointOffset;
    if (entries === 0) return false;
    const { checkpointMs } = this.#settings;
    const checkpointEntries = this.isShortOfRoom ? 1 : this.#settings.checkpointEntries;
    if (entries >= checkpointEntries * 8) return true;
    const age = this.#clock.steady() - progress.checkpointAt;
    const isLong = entries >= checkpointEntries || log.span.totalBytes - progress.checkpointBytes >= checkpointBytesMax;
    return (isLong && age >= checkpointMs) || (age >= garbageMs && hasGarbage(log, progress));
  }

  /** Few rows ended, and they may be large. What was before a start is not known: the first look comes after a checkpoint. */
  #isSweepDue({ log: { fold } }: MaintainedPartition, { sweepAt }: Progress): boolean {
    if (!(fold instanceof GroupFold) || this.#finishBy !== undefined) return false;
    const { sharedEnded } = fold.garbage;
    return sharedEnded > 0 && Number.isFinite(sharedEnded) && this.#clock.steady() >= sweepAt;
  }

  /** Asks once: the span is trimmed when the entry is committed. */
  #maybeTrim(partition: MaintainedPartition, progress: Progress): void {
    if (!partition.isServing) return;
    const { bytes, ms } = this.#settings.history;
    const history = { bytes: this.isShortOfRoom ? bytes / shortHistory : bytes, ms };
    const below = partition.log.span.trimBelow(history, this.#clock.now());
    if (below === undefined || below <= progress.trimAsked) return;
    progress.trimAsked = below;
    partition.tell({ type: 'trim', below });
  }

  async #checkpoint(partition: MaintainedPartition, progress: Progress): Promise<void> {
    const { log } = partition;
    const { checkpointOffset, checkpointBytes } = progress;
    this.#mustHaveTime();
    progress.checkpointOffset = log.highWatermark;
    progress.checkpointBytes = log.span.totalBytes;
    progress.checkpointAt = this.#clock.steady();
    const blocks = log.fold instanceof GroupFold ? log.fold.beginFlush() : [];
    // At the same instant: what is removed later, while blocks of it are written, goes with the next checkpoint.
    if (log.fold instanceof GroupFold) progress.unpruned.push(takeGarbage(log.fold.garbage));
    const plan = planCheckpoint(log, blocks);
    // So are the cursors: for what is passed later the garbage that goes before its index is not taken yet.
    const cursors = log.fold instanceof GroupFold ? cursorsOf(plan, log.fold) : new Map();
    try {
      if (log.fold instanceof GroupFold) {
        // A floor that the store had no room for; what it leaves behind may be in this round's garbage.
        await this.#raiseFloor(partition, log, log.fold.garbage.floor);
        await this.#checkpointGroups(partition.partition, log.fold, plan, cursors, progress.unpruned);
      } else await writeCheckpoint(this.#storage, partition.partition, plan);
    } catch (error) {
      // A full disk: nothing of it counts, the next one writes it.
      progress.checkpointOffset = checkpointOffset;
      progress.checkpointBytes = checkpointBytes;
      log.fold.markDirty(plan.parts.map(({ group }) => group));
      throw error;
    }
    // The checkpoint stands, whether or not the store has room to delete.
    await this.#raiseFloor(partition, log, Math.min(log.trimmed, plan.offset));
    if (log.fold instanceof GroupFold) await this.#maybeSweep(partition, progress, log.fold);
  }

  /** Deletes first: where the node ends before the checkpoint counts, the next one begins before it and deletes again. */
  async #checkpointGroups(
    partition: number,
    fold: GroupFold,
    plan: CheckpointPlan,
    cursors: ReadonlyMap<number, number>,
    unpruned: GarbageRound[],
  ): Promise<void> {
    for (const round of unpruned) await pruneGarbage(this.#pruned, partition, round);
    await pruneBlocks(this.#pruned, partition, fold, cursors);
    await writeCheckpoint(this.#storage, partition, plan);
    unpruned.length = 0;
    fold.endFlush(plan.blocks);
  }

  /** Each shared row is looked at about twice before it goes: whenever half of them may be garbage. */
  async #maybeSweep(partition: MaintainedPartition, progress: Progress, fold: GroupFold): Promise<void> {
    const { sharedEnded, sharedRows } = fold.garbage;
    if (sharedEnded >= Math.max(this.#settings.sweepOffsets, sharedRows)) await this.#sweep(partition, progress, fold);
  }

  /** Deletes rows that topics and subscriptions shared and that none of them needs any more. */
  async #sweep({ partition, log }: MaintainedPartition, progress: Progress, fold: GroupFold): Promise<void> {
    const { garbage } = fold;
    const since = this.#clock.steady();
    const ended = garbage.sharedEnded;
    garbage.sharedEnded = 0;
    try {
      garbage.sharedRows = await sweepSharedRows(this.#pruned, partition, fold, log.floor);
    } catch (error) {
      garbage.sharedEnded += ended;
      throw error;
    }
    const now = this.#clock.steady();
    progress.sweepAt = now + Math.max(sweepMs, (now - since) * sweepShare);
  }

  async #raiseFloor(maintained: MaintainedPartition, log: PartitionLog<Fold>, target: number): Promise<void> {
    const groups = log.fold instanceof GroupFold ? log.fold : undefined;
    await raiseFloor(this.#pruned, maintained.partition, target, log.floor, groups, {
      decided: (floor) => {
        if (groups) groups.garbage.floor = floor;
      },
      stored: (floor) => {
        log.floor = floor;
      },
    });
  }
}

/** Something can be deleted with the next checkpoint. */
function hasGarbage({ fold, floor, trimmed }: PartitionLog<Fold>, { unpruned }: Progress): boolean {
  return trimmed > floor || unpruned.length > 0 || (fold instanceof GroupFold && !fold.garbage.isEmpty);
}

function ignoreLeftToNextRun(error: unknown): void {
  if (!(error instanceof LeftToNextRun)) throw error;
}

/** Of the groups that the checkpoint writes. */
function cursorsOf({ parts }: CheckpointPlan, fold: GroupFold): Map<number, number> {
  const cursors = new Map<number, number>();
  for (const { group } of parts) {
    const needed = fold.firstNeeded(group);
    if (needed !== undefined) cursors.set(group, needed);
  }
  return cursors;
}
