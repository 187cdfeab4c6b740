// A leader's memory of how long messages wait and run. It begins again with each leader.
// Delivery uses it only to free waiting messages before they expire.
import type { WorkerIdentity } from '../../../../proto/shared/diagnosis/worker-name.ts';
import { RequeueTimes } from './requeue-times.ts';
import { type GroupWorkState, type RunningJob, WorkloadTracker } from './workload-tracker.ts';

const timingLimits = {
  /**
   * The groups of a partition that have a series of readings. Each takes up to 4 KB, and 150 bytes
   * for each worker.
   */
  series: 128,
  /**
   * A series of readings is evicted for another group's after its empty group has run no job for
   * this long.
   */
  replacedAfterMs: 60_000,
  /** A group that is empty and has run no job for this long is forgotten. */
  idleMs: 6 * 3_600_000,
};

/** Silence counts from here on, even after quick jobs. It is longer than a long poll of SQS. */
const silentMsMin = 30_000;
/**
 * The longest run time covers the last one or two generations of jobs. A generation has at least
 * this time and size.
 */
const generation = { ms: 1_800_000, jobs: 100 };
/** The newest job has this weight in the mean run time. */
const meanWeight = 1 / 32;
/** Arrivals with a shorter gap are one burst. */
const burstMs = 1_000;

/** The mean run time after one more job. `count` includes that job. */
const nextMean = (mean: number, runMs: number, count: number): number =>
  mean + (runMs - mean) * Math.max(meanWeight, 1 / count);

/** The timings of one queue or subscription. Times are ms since 1970. */
export class GroupTimings {
  /** When a consumer last polled, settled or extended. */
  lastSeenAt = 0;
  /** When a job last began or ended. */
  workedAt = 0;
  arrivedAt = 0;
  /** The longest gap between two arrivals since the present backlog began. */
  arrivalGapMs = 0;
  /** The mean run time of the last few dozen jobs. Undefined until one has ended. */
  meanRunMs: number | undefined;
  /** Like `meanRunMs`, of the jobs that were acked. */
  meanAckedRunMs: number | undefined;
  returns: RequeueTimes | undefined;
  /** Undefined if the partition has no memory for it. */
  log: WorkloadTracker | undefined;
  /** The messages that arrived at the time `arrivedAt`. */
  #batch = 0;
  #ended = 0;
  #acked = 0;
  #longestMs = 0;
  #longestBeforeMs = 0;
  #generationAt = 0;
  #generationJobs = 0;

  /** The longest run time of the recent jobs that were acked, or 0. */
  get longestRunMs(): number {
    return Math.max(this.#longestMs, this.#longestBeforeMs);
  }

  /**
   * The time without a call after which a holder of leases counts as gone. It is doubled while no
   * run time is known.
   */
  get silentMs(): number {
    return this.meanRunMs === undefined
      ? 2 * silentMsMin
      : Math.max(silentMsMin, 2 * this.longestRunMs);
  }

  /** Counts messages that became ready for their first attempt. */
  arrived(count: number, hadBacklog: boolean, now: number): void {
    const gapMs = now - this.arrivedAt;
    if (gapMs > burstMs) {
      this.arrivalGapMs = hadBacklog && this.arrivedAt > 0 ? Math.max(this.arrivalGapMs, gapMs) : 0;
    }
    this.arrivedAt = now;
    const earlier = gapMs === 0 ? this.#batch : 0;
    this.#batch = earlier + count;
    if (this.log === undefined) {
      return;
    }
    this.log.totals.arrived += count;
    this.log.totals.batchSquares += this.#batch ** 2 - earlier ** 2;
  }

  /** Counts messages that became ready again, or came due. */
  returned(count: number, now: number): void {
    this.returns ??= new RequeueTimes();
    this.returns.add(count, now);
  }

  recordContact(worker: WorkerIdentity, now: number): void {
    this.lastSeenAt = now;
    this.log?.recordContact(worker, now);
  }

  /** Counts the start of a message's first attempt. */
  started(waitMs: number): void {
    if (this.log === undefined) {
      return;
    }
    this.log.totals.started += 1;
    this.log.totals.waitMs += Math.max(0, waitMs);
  }

  /** Counts an attempt that its worker has ended. */
  finished({ grantedAt }: RunningJob, isAcked: boolean, now: number): void {
    if (grantedAt === undefined) {
      return;
    }
    const runMs = Math.max(0, now - grantedAt);
    this.workedAt = now;
    this.#ended += 1;
    this.meanRunMs = nextMean(this.meanRunMs ?? 0, runMs, this.#ended);
    if (isAcked) {
      this.#acked += 1;
      this.meanAckedRunMs = nextMean(this.meanAckedRunMs ?? 0, runMs, this.#acked);
      this.#addToGeneration(runMs, now);
    }
    if (this.log === undefined) {
      return;
    }
    const { totals } = this.log;
    totals.finished += 1;
    totals.runMs += runMs;
    totals.runSquares += runMs * runMs;
  }

  #addToGeneration(runMs: number, now: number): void {
    if (this.#generationJobs >= generation.jobs && now - this.#generationAt >= generation.ms) {
      this.#longestBeforeMs = this.#longestMs;
      this.#longestMs = 0;
      this.#generationJobs = 0;
    }
    if (this.#generationJobs === 0) {
      this.#generationAt = now;
    }
    this.#generationJobs += 1;
    this.#longestMs = Math.max(this.#longestMs, runMs);
  }
}

/**
 * The timings of a partition's groups. A group gets them with its first lease or returned message.
 */
export class PartitionTimings {
  readonly #groups = new Map<number, GroupTimings>();
  /** The groups that have a series of readings. */
  readonly #logged = new Map<number, GroupTimings>();
  #sweptAt = 0;

  of(group: number): GroupTimings | undefined {
    return this.#groups.get(group);
  }

  /** Records that a worker got leases, after which `ready` messages are left. */
  leased(group: number, worker: WorkerIdentity, ready: number, now: number): GroupTimings {
    const timings = this.open(group);
    if (timings.log === undefined && this.#logged.size < timingLimits.series) {
      timings.log = new WorkloadTracker(now, ready);
      this.#logged.set(group, timings);
    }
    timings.workedAt = now;
    timings.recordContact(worker, now);
    return timings;
  }

  /** Adds a reading to each series, and forgets idle groups. Call it every few seconds. */
  record(stateOf: (group: number) => GroupWorkState, now: number): void {
    for (const [group, timings] of this.#logged) {
      timings.log!.record(stateOf(group), now);
    }
    if (now - this.#sweptAt < timingLimits.replacedAfterMs) {
      return;
    }
    this.#sweptAt = now;
    const isEmpty = ({ ready, leases }: GroupWorkState) => ready + leases.size === 0;
    for (const [group, { workedAt, arrivedAt }] of this.#groups) {
      if (now - Math.max(workedAt, arrivedAt) > timingLimits.idleMs && isEmpty(stateOf(group))) {
        this.remove(group);
      }
    }
    if (this.#logged.size === timingLimits.series) {
      this.#evictIdle((group) => isEmpty(stateOf(group)));
    }
  }

  remove(group: number): void {
    this.#groups.delete(group);
    this.#logged.delete(group);
  }

  /** Forgets everything, because its times are wrong after a jump of the clock. */
  clear(): void {
    this.#groups.clear();
    this.#logged.clear();
  }

  /**
   * Frees an eighth of the series for other groups: those of the empty groups that have rested
   * longest.
   */
  #evictIdle(isEmpty: (group: number) => boolean): void {
    const resting = [...this.#logged].filter(
      ([group, { workedAt }]) =>
        this.#sweptAt - workedAt > timingLimits.replacedAfterMs && isEmpty(group),
    );
    resting.sort(([, a], [, b]) => a.workedAt - b.workedAt);
    for (const [group, timings] of resting.slice(0, timingLimits.series / 8)) {
      timings.log = undefined;
      this.#logged.delete(group);
    }
  }

  open(group: number): GroupTimings {
    let timings = this.#groups.get(group);
    if (timings === undefined) {
      timings = new GroupTimings();
      this.#groups.set(group, timings);
    }
    return timings;
  }
}
