import { limits } from '../../../proto/limits.ts';
import type {
  CheckpointPart,
  IndexBlock,
  StorageAdapter,
} from '../../../storage-adapters/storage-adapter.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { DataPartitionState } from '../../core/groups/data-partition-state.ts';
import { mustMoveAgain } from '../../core/groups/dead-letter-move-rules.ts';
import type { TrimPoint } from '../../core/log/history-trim-points.ts';
import type { PartitionLog } from '../../core/log/partition-log.ts';
import type { PruneBatch } from '../../core/log/prunable-entries.ts';
import type { HistoryLimits } from '../../core/log/retention-sampler.ts';
import type { StateMachine, StatePart } from '../../core/log/state-machine.ts';
import type { InputOf } from '../../core/partition/input-and-effect-types.ts';
import type { Clock } from '../time/clock.ts';
import type { EarlyTrim } from './early-trim-reporter.ts';
import { ignoreFullDisk } from './group-commit-journal.ts';
import { type PrunedStorage, Pruner } from './prune.ts';

export interface MaintenanceSettings {
  /** A checkpoint is due after this many entries. */
  readonly checkpointEntries: number;
  /** The minimum time between checkpoints, unless eight times `checkpointEntries` have arrived. */
  readonly checkpointMs: number;
  /**
   * The limits of the catalog's history, and of the other partitions until an admin sets others.
   */
  readonly history: HistoryLimits;
  /**
   * A sweep scans the log for topic messages to delete. It runs early only after topics and
   * subscriptions have released at least this many offsets.
   */
  readonly sweepOffsets: number;
}

export const maintenanceDefaults: MaintenanceSettings = {
  checkpointEntries: 8_192,
  checkpointMs: 1_000,
  history: { bytes: limits.historyBytesDefault, ms: limits.historyMsDefault },
  sweepOffsets: 1_000,
};

/** The longest interval between two checks for due checkpoints and trims. */
const passMsMax = 500;
/**
 * When disk space is low, the history keeps at most its default size divided by this. Kept results
 * are cut down to the same size.
 */
const shortHistory = 32;
/**
 * A checkpoint is also due after this many bytes, because a few large messages do not reach the
 * entry count.
 */
const checkpointBytesMax = 8 * 1024 * 1024;
/**
 * The time that obsolete log entries wait for the checkpoint that deletes them, unless checkpoints
 * are large.
 */
const garbageMs = 10_000;
/**
 * A checkpoint rewrites all senders and keys, and the whole part of a changed queue. From `bytes`
 * on, it is written for garbage alone only if each `bytesPerEntry` of it deletes a log entry, or
 * after `waitMs`.
 */
const largeCheckpoint = { bytes: 256 * 1024, bytesPerEntry: 16 * 1024, waitMs: 300_000 };
/** The minimum delay before the next periodic scan for topic messages that can be deleted. */
const sweepMs = 30_000;
/**
 * After a scan for deletable topic messages, the next periodic one waits at least this many times
 * its duration.
 */
const sweepShare = 20;
/**
 * The longest interval between two periodic scans. A scan during which the node was frozen seems to
 * have taken long.
 */
const sweepMsMax = 3_600_000;
/**
 * A trim that is not committed after this time is requested again, because a full disk may have
 * refused its entry.
 */
const trimAgainMs = 10_000;
/**
 * After a restore or a recovery, the history is kept this long at most for moved letters that wait
 * to be sent again.
 */
const movesKeptMs = 3_600_000;
/**
 * The time limit for the last checkpoints, because a stopping node refuses all clients meanwhile.
 */
const finishMs = 1_000;

export interface MaintainedPartition {
  readonly partition: number;
  readonly log: PartitionLog<StateMachine>;
  /** Whether this node leads the partition and serves it. */
  readonly isServing: boolean;
  notify(input: InputOf<'trim' | 'expireResults'>): void;
}

/** The node's part in trimming the history. */
export interface HistoryKeeper {
  /**
   * Returns the limits that hold for the cluster. Undefined while they are unknown: nothing is
   * trimmed then.
   */
  limits(): HistoryLimits | undefined;
  /** Returns the offset from which followers need a partition's log to catch up, or infinity. */
  neededFrom(partition: number): number;
  /** Whether another in-sync replica of a partition is low on space. It stores the history too. */
  hasLowMember(partition: number): boolean;
  trimmedEarly(trim: EarlyTrim): void;
}

/** Keeps a partition's newest checkpoint and its stored entries unchanged, for a snapshot. */
export interface CheckpointPin {
  readonly offset: number;
  /** Whether the snapshot is useless without the entries after it, as it is for a follower. */
  readonly needsLog: boolean;
  /**
   * False after the release, once the replica is being replaced or deleted, and once a trim has
   * passed a pin that needs the log.
   */
  isHeld(): boolean;
  release(): void;
}

interface Progress {
  /** The partition is neither checkpointed nor pruned while it has a pin. */
  readonly pins: Set<CheckpointPin>;
  checkpointOffset: number;
  /** The log's total bytes at the last checkpoint. */
  checkpointBytes: number;
  checkpointAt: number;
  /**
   * The size of the largest part or the header of the last checkpoint. The next one probably writes
   * it again.
   */
  largestPartBytes: number;
  /**
   * The latest request to trim the log's history. While it may still be committed, no request may
   * name a lower offset.
   */
  trimRequest?: { readonly below: number; readonly at: number };
  /** Obsolete log entries that failed checkpoints left behind. The next checkpoint deletes them. */
  readonly unpruned: PruneBatch[];
  /**
   * The earliest time of the next periodic scan for messages that no topic or subscription needs
   * any more.
   */
  sweepAt: number;
  /** The end of the wait for moved letters that must be sent again, while there are any. */
  movesKeptUntil?: number | undefined;
}

/**
 * Aborts pruning when the node stops. The next start finds the same garbage by replaying from the
 * last checkpoint.
 */
class PruningAborted extends BrokerError {
  constructor() {
    super('shutting_down');
  }
}

/**
 * Writes checkpoints and prunes logs, one partition at a time, in small steps between the writes of
 * new entries.
 */
export class Maintenance {
  /**
   * Set when disk space is low: settled messages are then deleted at once. Otherwise pruning would
   * wait for new entries, which a full node refuses.
   */
  isLowOnSpace = false;
  readonly #storage: StorageAdapter;
  /**
   * A wrapper of the store for deleting old log entries. It refuses to delete once the node is
   * stopping.
   */
  readonly #pruned: PrunedStorage;
  /** The deadline for the last checkpoints, in ms. Set when the node stops. */
  #finishBy: number | undefined;
  readonly #clock: Clock;
  readonly #settings: MaintenanceSettings;
  readonly #keeper: HistoryKeeper;
  readonly #progress = new Map<MaintainedPartition, Progress>();
  /** The pass of checkpointing and log pruning that is running or queued. */
  #running: Promise<void> | undefined;
  #passAt = 0;
  /** Resolves when all queued work has ended. */
  #last: Promise<unknown> = Promise.resolve();

  constructor(
    storage: StorageAdapter,
    clock: Clock,
    settings: MaintenanceSettings,
    keeper: HistoryKeeper,
  ) {
    this.#storage = storage;
    this.#pruned = {
      readBlocks: async (...asked) => {
        this.#checkDeadline();
        return storage.readBlocks(...asked);
      },
      readOffsets: (...asked) => storage.readOffsets(...asked),
      readStreams: async (...asked) => {
        this.#checkDeadline();
        return storage.readStreams(...asked);
      },
      prune: async (...asked) => {
        if (this.#finishBy !== undefined) {
          throw new PruningAborted();
        }
        await storage.prune(...asked);
      },
    };
    this.#clock = clock;
    this.#settings = settings;
    this.#keeper = keeper;
  }

  /**
   * Sets up a log's tracking of deletable entries. `floor` is the offset up to which the log is
   * compacted. Call it before replay, so that messages settled since the checkpoint are marked for
   * deletion again.
   */
  prepare({ span, state }: PartitionLog<StateMachine>, floor: number): void {
    span.limits = this.#settings.history;
    if (state instanceof DataPartitionState) {
      state.garbage.floor = floor;
    }
  }

  add(partition: MaintainedPartition, checkpointOffset: number): void {
    const { state } = partition.log;
    // A sweep reads the whole backlog. A checkpoint without topics leaves none of their messages
    // behind.
    if (state instanceof DataPartitionState && !state.sharesMessages) {
      state.garbage.sharedEnded = 0;
    }
    const checkpointAt = this.#clock.steady();
    const checkpointBytes = partition.log.span.totalBytes;
    const checkpoint = { checkpointOffset, checkpointBytes, checkpointAt };
    this.#progress.set(partition, {
      ...checkpoint,
      pins: new Set(),
      largestPartBytes: 0,
      unpruned: [],
      sweepAt: 0,
    });
  }

  /**
   * Stops checkpointing and pruning a partition, and cancels its snapshots. Resolves when no work
   * on it is running.
   */
  async remove(partition: MaintainedPartition): Promise<void> {
    this.#progress.delete(partition);
    await this.#last;
  }

  /** Calls `run` when the next pass is due. Not at each tick, because it visits every partition. */
  tick(now: number): Promise<void> | undefined {
    if (now < this.#passAt && !this.isLowOnSpace) {
      return undefined;
    }
    this.#passAt = now + Math.min(this.#settings.checkpointMs / 2, passMsMax);
    return this.run();
  }

  /**
   * Runs all checkpoints and log pruning that are due, or joins the pass that is already running.
   */
  run(): Promise<void> {
    this.#running ??= this.#exclusive(() => this.#round(false)).finally(() => {
      this.#running = undefined;
    });
    return this.#running;
  }

  /**
   * Writes last checkpoints, so that the next start has little to replay. Nothing is deleted: a
   * partition that would have to prune first keeps its old checkpoint.
   */
  finish(): Promise<void> {
    this.#finishBy = this.#clock.steady() + finishMs;
    return this.#exclusive(() => this.#round(true));
  }

  /** Checkpoints all partitions, then runs `work` while checkpoints and pruning are paused. */
  pause<T>(work: () => Promise<T>): Promise<T> {
    return this.#exclusive(async () => {
      await this.#round(true);
      return work();
    });
  }

  /** Checkpoints one partition, and pins that checkpoint. Overlapping pins share a checkpoint. */
  pin(partition: MaintainedPartition, needsLog: boolean): Promise<CheckpointPin> {
    return this.#exclusive(async () => {
      const progress = this.#progress.get(partition);
      if (progress === undefined || this.#finishBy !== undefined) {
        throw new BrokerError('partition_unavailable');
      }

      const { pins } = progress;
      releasePassedPins(partition, progress);
      if (pins.size === 0 && partition.log.highWatermark > progress.checkpointOffset) {
        await this.#checkpoint(partition, progress);
      }

      const pin: CheckpointPin = {
        offset: progress.checkpointOffset,
        needsLog,
        isHeld: () => pins.has(pin) && this.#progress.get(partition) === progress,
        release: () => pins.delete(pin),
      };
      pins.add(pin);
      return pin;
    });
  }

  /** Runs `work` after all earlier checkpoint and pruning jobs have ended. */
  #exclusive<T>(work: () => Promise<T>): Promise<T> {
    // Concurrent checkpoints would lose index blocks.
    const result = this.#last.then(work);
    this.#last = result.catch(() => {});
    return result;
  }

  #checkDeadline(): void {
    if (this.#finishBy !== undefined && this.#clock.steady() > this.#finishBy) {
      throw new PruningAborted();
    }
  }

  async #round(everything: boolean): Promise<void> {
    let fullDisk: unknown;
    // A checkpoint that does not fit must not stop the deletes that free space for it.
    const goOn = (error: unknown) => {
      if (error instanceof PruningAborted) {
        return;
      }
      ignoreFullDisk(error);
      fullDisk = error;
    };
    for (const [partition, progress] of this.#progress) {
      const { log } = partition;
      if (!everything) {
        this.#expireResults(partition);
        this.#maybeTrim(partition, progress);
      }
      releasePassedPins(partition, progress);
      if (progress.pins.size > 0) {
        continue;
      }
      const isDue = everything
        ? log.highWatermark > progress.checkpointOffset
        : this.#isDue(partition, progress);
      if (isDue) {
        await this.#checkpoint(partition, progress).catch(goOn);
      }
      const lacksSpace = fullDisk !== undefined;
      if ((!isDue || lacksSpace) && this.#isSweepDue(partition, progress, lacksSpace)) {
        await this.#sweep(partition, progress, log.state as DataPartitionState).catch(goOn);
      }
    }
    if (fullDisk !== undefined) {
      throw fullDisk;
    }
  }

  #isDue({ log }: MaintainedPartition, progress: Progress): boolean {
    const entries = log.highWatermark - progress.checkpointOffset;
    if (entries === 0) {
      return false;
    }
    const { checkpointMs } = this.#settings;
    const checkpointEntries = this.isLowOnSpace ? 1 : this.#settings.checkpointEntries;
    const age = this.#clock.steady() - progress.checkpointAt;
    if (entries >= checkpointEntries * 8 && progress.unpruned.length === 0) {
      return true;
    }
    const isLong =
      entries >= checkpointEntries ||
      log.span.totalBytes - progress.checkpointBytes >= checkpointBytesMax;
    if (isLong && age >= checkpointMs) {
      return true;
    }
    if (
      age >= garbageMs &&
      log.state instanceof DataPartitionState &&
      log.state.garbage.checkpointsOwed > 0
    ) {
      return true;
    }
    if (age < garbageMs || !hasGarbage(log, progress)) {
      return false;
    }
    return age >= largeCheckpoint.waitMs || isWorthCheckpoint(log, progress);
  }

  /** Whether the periodic scan for deletable topic messages is due. */
  #isSweepDue(
    { log: { state } }: MaintainedPartition,
    { sweepAt }: Progress,
    lacksSpace: boolean,
  ): boolean {
    // Even a few messages may be large. After a start their number is unknown (infinite), and the
    // first scan follows a checkpoint instead, unless the disk has no space for checkpoints.
    if (!(state instanceof DataPartitionState) || this.#finishBy !== undefined) {
      return false;
    }
    const { sharedEnded } = state.garbage;
    if (lacksSpace) {
      return sharedEnded > 0;
    }
    return (
      sharedEnded > 0 &&
      Number.isFinite(sharedEnded) &&
      (this.isLowOnSpace || this.#clock.steady() >= sweepAt)
    );
  }

  #isLowOnSpace({ partition }: MaintainedPartition): boolean {
    return this.isLowOnSpace || this.#keeper.hasLowMember(partition);
  }

  get #shortBytes(): number {
    return this.#settings.history.bytes / shortHistory;
  }

  /** Asks the leader to drop the kept results that are due, or that a low disk has no space for. */
  #expireResults(partition: MaintainedPartition): void {
    const { state } = partition.log;
    const hasResults = state instanceof DataPartitionState && state.results.count > 0;
    const history = hasResults && partition.isServing ? this.#keeper.limits() : undefined;
    if (history !== undefined) {
      const lowDiskBytes = this.#isLowOnSpace(partition) ? this.#shortBytes : undefined;
      partition.notify({ type: 'expireResults', historyMs: history.ms, lowDiskBytes });
    }
  }

  /**
   * Asks the leader to drop log history beyond the size or age limit. It takes effect at commit.
   */
  #maybeTrim(partition: MaintainedPartition, progress: Progress): void {
    const { log } = partition;
    const { span, state } = log;
    const hasMessages = state instanceof DataPartitionState;
    const history = hasMessages ? this.#keeper.limits() : this.#settings.history;
    if (history === undefined) {
      return;
    }
    // Followers need the limits too, because they may lead later.
    span.limits = history;
    const knowsNoTime = this.#clock.doubtMs === Number.POSITIVE_INFINITY;
    if (!partition.isServing || knowsNoTime || this.#keepsMoves(partition, progress)) {
      return;
    }
    const isLowOnSpace = this.#isLowOnSpace(partition);
    const now = this.#clock.earliest();
    const point = this.#dueTrim(partition, now, isLowOnSpace);
    if (point === undefined) {
      return;
    }
    const { below = 0, at = 0 } = progress.trimRequest ?? {};
    const isNew = point.offset > below;
    const wasRefused = this.#clock.steady() - at >= trimAgainMs && log.logEnd === log.highWatermark;
    if (!isNew && !wasRefused) {
      return;
    }
    progress.trimRequest = { below: point.offset, at: this.#clock.steady() };

    const isEarly = hasMessages && span.isEarly(point, now);
    const early = isEarly ? { keptMs: Math.max(0, now - point.at), isLowOnSpace } : undefined;
    partition.notify({ type: 'trim', below: point.offset, ...(early && { early }) });
    if (isNew && early) {
      this.#keeper.trimmedEarly({ partition: partition.partition, ...early });
    }
  }

  /**
   * The point at which to trim now. Unless space is low, it keeps the entries that followers need
   * to catch up (docs/internals/replication.md, rule 52).
   */
  #dueTrim(
    { partition, log }: MaintainedPartition,
    now: number,
    isLowOnSpace: boolean,
  ): TrimPoint | undefined {
    if (isLowOnSpace) {
      return log.span.dueTrim(now, Math.min(log.span.limits.bytes, this.#shortBytes));
    }

    const due = log.span.dueTrim(now);
    if (due === undefined) {
      return undefined;
    }

    const neededFrom = this.#keeper.neededFrom(partition);
    return due.offset <= neededFrom ? due : log.span.lastPointUpTo(neededFrom);
  }

  /**
   * Whether the history must stay for now, because it may have the only copies of moved dead
   * letters.
   */
  #keepsMoves({ log }: MaintainedPartition, progress: Progress): boolean {
    const now = this.#clock.steady();
    const isNeeded =
      log.state instanceof DataPartitionState &&
      mustMoveAgain(log as PartitionLog<DataPartitionState>);
    progress.movesKeptUntil = isNeeded ? (progress.movesKeptUntil ?? now + movesKeptMs) : undefined;
    return !this.isLowOnSpace && now < (progress.movesKeptUntil ?? 0);
  }

  async #checkpoint(partition: MaintainedPartition, progress: Progress): Promise<void> {
    const { log } = partition;
    const { checkpointOffset, checkpointBytes } = progress;
    this.#checkDeadline();
    progress.checkpointOffset = log.highWatermark;
    progress.checkpointBytes = log.span.totalBytes;
    progress.checkpointAt = this.#clock.steady();
    const groups = log.state instanceof DataPartitionState ? log.state : undefined;
    const blocks = groups?.beginFlush() ?? [];
    // Take the garbage at the same instant. A group removed while its blocks are written waits for
    // the next checkpoint.
    if (groups) {
      progress.unpruned.push(groups.garbage.take());
    }
    const parts = log.state.takeDirtyParts(
      new Map(blocks.map(({ group, lastOffset }) => [group, lastOffset + 1])),
    );
    const plan = { offset: log.highWatermark, header: log.checkpointHeader(), parts, blocks };
    // Take the cursors now too. Later cursors would delete index blocks that later garbage still
    // needs.
    const cursors = groups ? cursorsOf(plan, groups) : new Map();
    const needsLastSweep =
      groups !== undefined && !groups.sharesMessages && groups.garbage.sharedEnded > 0;
    const pruner = new Pruner(this.#pruned, partition.partition);
    try {
      if (groups) {
        // First finish a floor move that a full disk interrupted. Rows that it keeps may be in this
        // round's garbage.
        await pruner.raiseFloor(log, groups, groups.garbage.floor);
        // Prune before the checkpoint is written. After a crash in between, replay finds the same
        // garbage again.
        for (const round of progress.unpruned) {
          await pruner.deleteGarbage(round);
        }
        await pruner.deletePassedBlocks(groups, cursors);
        if (needsLastSweep) {
          await this.#sweep(partition, progress, groups);
        }
      }
      await writeCheckpoint(this.#storage, partition.partition, plan);
      // Some parts are encoded only as they are written.
      progress.largestPartBytes = parts.reduce(
        (largest, { state }) => Math.max(largest, state?.length ?? 0),
        plan.header.length,
      );
      progress.unpruned.length = 0;
      groups?.endFlush(plan.blocks);
    } catch (error) {
      // The checkpoint failed, for example on a full disk. The next one must write the same parts.
      progress.checkpointOffset = checkpointOffset;
      progress.checkpointBytes = checkpointBytes;
      log.state.markDirty(plan.parts.map(({ group }) => group));
      throw error;
    }
    // The checkpoint is valid even if the deletes below fail on a full disk.
    await pruner.raiseFloor(log, groups, Math.min(log.trimmed, plan.offset));
    if (groups) {
      await this.#maybeSweep(partition, progress, groups);
    }
  }

  /**
   * Scans old topic messages and deletes the obsolete ones, if enough may have become obsolete
   * since the last scan.
   */
  async #maybeSweep(
    partition: MaintainedPartition,
    progress: Progress,
    state: DataPartitionState,
  ): Promise<void> {
    // The threshold grows with the rows that the last scan kept, so a row is examined only about
    // twice.
    const { sharedEnded, sharedRows } = state.garbage;
    if (sharedEnded >= Math.max(this.#settings.sweepOffsets, sharedRows)) {
      await this.#sweep(partition, progress, state);
    }
  }

  /** Deletes the stored topic messages that no topic or subscription needs any more. */
  async #sweep(
    { partition, log }: MaintainedPartition,
    progress: Progress,
    state: DataPartitionState,
  ): Promise<void> {
    const { garbage } = state;
    const since = this.#clock.steady();
    const ended = garbage.sharedEnded;
    const released = garbage.released.take();
    const { floor } = log;
    const pruner = new Pruner(this.#pruned, partition);
    garbage.sharedEnded = 0;
    try {
      let kept = 0;
      // After a start, the earlier releases are unknown.
      for (const [from, to] of Number.isFinite(ended) ? released : [[0, floor] as const]) {
        kept += await pruner.sweepSharedRows(state, from, Math.min(to, floor));
      }
      garbage.sharedRows = kept;
    } catch (error) {
      garbage.sharedEnded += ended;
      for (const [from, to] of released) {
        garbage.released.add(from, to);
      }
      throw error;
    }
    const now = this.#clock.steady();
    progress.sweepAt = now + Math.min(Math.max(sweepMs, (now - since) * sweepShare), sweepMsMax);
  }
}

/**
 * Cancels the snapshots after which no follower could continue. A receiver that hangs would
 * otherwise stop the pruning of a full disk, and every later snapshot would share its checkpoint.
 */
function releasePassedPins({ log }: MaintainedPartition, { pins }: Progress): void {
  for (const pin of pins) {
    if (pin.needsLog && log.trimmed > pin.offset) {
      pin.release();
    }
  }
}

/** Whether the partition has obsolete log entries for the next checkpoint to delete. */
function hasGarbage(
  { state, floor, trimmed }: PartitionLog<StateMachine>,
  { unpruned }: Progress,
): boolean {
  return (
    trimmed > floor ||
    unpruned.length > 0 ||
    (state instanceof DataPartitionState && !state.garbage.isEmpty)
  );
}

/** Whether the garbage justifies the size of the checkpoint that deletes it. */
function isWorthCheckpoint(
  { state, floor, trimmed }: PartitionLog<StateMachine>,
  progress: Progress,
): boolean {
  const { largestPartBytes, unpruned } = progress;
  if (
    largestPartBytes < largeCheckpoint.bytes ||
    unpruned.length > 0 ||
    !(state instanceof DataPartitionState)
  ) {
    return true;
  }
  const entries = Math.max(0, trimmed - floor) + state.garbage.count;
  return entries * largeCheckpoint.bytesPerEntry >= largestPartBytes;
}

/** The first offset still needed by each group in the checkpoint. */
function cursorsOf({ parts }: CheckpointPlan, state: DataPartitionState): Map<number, number> {
  const cursors = new Map<number, number>();
  for (const { group } of parts) {
    const needed = state.firstNeeded(group);
    if (needed !== undefined) {
      cursors.set(group, needed);
    }
  }
  return cursors;
}

/** The contents of a checkpoint: the partition's state at `offset`, captured at one instant. */
interface CheckpointPlan {
  readonly offset: number;
  readonly header: Uint8Array;
  readonly parts: readonly StatePart[];
  readonly blocks: readonly IndexBlock[];
}

/**
 * The most items saved in one checkpoint transaction. It must be short, because appends wait for
 * it.
 */
const sliceParts = 500;
const sliceBytes = 512 * 1024;

async function writeCheckpoint(
  storage: StorageAdapter,
  partition: number,
  plan: CheckpointPlan,
): Promise<void> {
  for (const parts of slices<CheckpointPart>(plan.parts, (part) => part.state?.length ?? 0)) {
    await storage.saveCheckpointSlice(partition, plan.offset, parts, []);
  }
  for (const blocks of slices(plan.blocks, (block) => block.offsets.length)) {
    await storage.saveCheckpointSlice(partition, plan.offset, [], blocks);
  }
  await storage.completeCheckpoint(partition, plan.offset, plan.header);
}

function* slices<T>(items: readonly T[], size: (item: T) => number): Generator<T[]> {
  let slice: T[] = [];
  let bytes = 0;
  for (const item of items) {
    slice.push(item);
    bytes += size(item);
    if (slice.length < sliceParts && bytes < sliceBytes) {
      continue;
    }
    yield slice;
    slice = [];
    bytes = 0;
  }
  if (slice.length > 0) {
    yield slice;
  }
}
