import { type WorkerIdentity, workerKey } from '../../../../proto/shared/diagnosis/worker-name.ts';
import type { Lease } from '../../dispatch/leases/lease.ts';
import { setNewest } from '../attempts/failed-messages.ts';
import type { PartitionWork, RunningJobs } from './detect-changes.ts';
import { LeaseCounts } from './lease-count-trend.ts';
import {
  emptyReading,
  type PackedReadings,
  packReading,
  ReadingSeries,
  type WorkReading,
} from './workload-readings.ts';

/** The present state of a group. A dispatcher has it. */
export interface GroupWorkState {
  readonly ready: number;
  readonly waiters: { readonly size: number; values(): Iterable<WorkerIdentity> };
  readonly leases: { readonly size: number; values(): Iterable<RunningJob> };
}
export type RunningJob = WorkerIdentity & Pick<Lease, 'grantedAt' | 'outlivesNode'>;

interface Worker extends WorkerIdentity {
  /** When the worker last polled, settled or extended. */
  lastSeenAt: number;
  /** Whether it held a lease at the last reading. */
  isHolder: boolean;
  /** The last gap between its calls for which it was wrongly missed, or 0. */
  gapMs: number;
}

/** The most workers that are told apart. Further ones are not counted. */
const workersMax = 500;
/**
 * A worker without a lease counts for this long after its last call, because it is invisible
 * between two polls.
 */
const betweenPollsMs = 5_000;
/**
 * A worker that calls within this time after it was missed has never left. It rested between two
 * polls, its job outlasted the lease, or the node stalled.
 */
const returnMs = 30_000;

/** Counts the work and the workers of one group, and records the totals in a series of readings. */
export class WorkloadTracker {
  /** The running totals. Their time, backlog and workers are those of the last reading. */
  readonly totals: WorkReading;
  readonly leaseCounts = new LeaseCounts();
  readonly #series = new ReadingSeries();
  readonly #workers = new Map<string, Worker>();
  /** The workers that were missed within `returnMs`. */
  readonly #missed = new Map<string, { readonly lastSeenAt: number; readonly missedAt: number }>();
  #lastWorker: Worker | undefined;

  constructor(now: number, ready: number) {
    this.totals = { ...emptyReading(now), ready };
    this.#series.add(this.totals);
  }

  recordContact(identity: WorkerIdentity, now: number): void {
    const worker = this.#find(identity) ?? this.#add(identity, now);
    if (worker !== undefined) {
      worker.lastSeenAt = now;
    }
  }

  /**
   * Adds a reading. A silent worker counts while it holds a lease, because it may run a long job.
   * If that lease runs out, the worker has been gone since its last call.
   */
  record(state: GroupWorkState, now: number): void {
    if (now <= this.totals.at) {
      return;
    }
    this.#dropGoneWorkers(state, now);
    this.leaseCounts.add(state.leases.size);
    this.#series.add(Object.assign(this.totals, this.#present(state, now)));
  }

  /** The readings, of which the last is the present. */
  readings(state: GroupWorkState, now: number): PackedReadings {
    const { packed } = this.#series;
    return now > this.totals.at
      ? [...packed, ...packReading(this.#present(state, now))]
      : [...packed];
  }

  work(state: GroupWorkState, now: number): PartitionWork {
    return { readings: this.readings(state, now), running: this.#running(state, now) };
  }

  /**
   * The running jobs. A job's age counts until its worker's last call, so the jobs of a killed
   * worker do not look slow.
   */
  #running({ leases }: GroupWorkState, now: number): RunningJobs {
    const running = { count: 0, ageMs: 0 };
    for (const lease of leases.values()) {
      const lastSeenAt = lease.outlivesNode ? this.#find(lease)?.lastSeenAt : now;
      if (lastSeenAt === undefined || lease.grantedAt === undefined) {
        continue;
      }
      running.count += 1;
      running.ageMs += Math.max(0, lastSeenAt - lease.grantedAt);
    }
    return running;
  }

  #present({ ready }: GroupWorkState, now: number): WorkReading {
    const { at, workerMs } = this.totals;
    return { ...this.totals, at: now, ready, workerMs: workerMs + this.#workers.size * (now - at) };
  }

  #dropGoneWorkers({ waiters, leases }: GroupWorkState, now: number): void {
    for (const worker of this.#workers.values()) {
      worker.isHolder = false;
    }
    for (const waiter of waiters.values()) {
      this.recordContact(waiter, now);
    }
    for (const lease of leases.values()) {
      // Such a lease ends with its connection, so its holder is there.
      if (!lease.outlivesNode) {
        this.recordContact(lease, now);
      }
      const worker = this.#find(lease);
      if (worker !== undefined) {
        worker.isHolder = true;
      }
    }

    for (const [key, { lastSeenAt, isHolder, gapMs }] of this.#workers) {
      if (isHolder || now - lastSeenAt < betweenPollsMs + gapMs) {
        continue;
      }
      this.#workers.delete(key);
      this.#lastWorker = undefined;
      this.#correctWorkers(-1, lastSeenAt);
      setNewest(this.#missed, key, { lastSeenAt, missedAt: now }, workersMax);
    }

    for (const [key, { missedAt }] of this.#missed) {
      if (now - missedAt > returnMs) {
        this.#missed.delete(key);
      }
    }
  }

  #correctWorkers(by: 1 | -1, since: number): void {
    this.#series.correctWorkers(by, since);
    this.totals.workerMs += by * Math.max(0, this.totals.at - since);
  }

  #find(identity: WorkerIdentity): Worker | undefined {
    const last = this.#lastWorker;
    const isLast =
      last?.consumer === identity.consumer &&
      last.process === identity.process &&
      last.user === identity.user;
    if (!isLast) {
      this.#lastWorker = this.#workers.get(workerKey(identity));
    }
    return this.#lastWorker;
  }

  #add({ user, consumer, process }: WorkerIdentity, now: number): Worker | undefined {
    if (this.#workers.size >= workersMax) {
      return undefined;
    }
    const worker = { user, consumer, process, lastSeenAt: 0, isHolder: false, gapMs: 0 };
    const key = workerKey(worker);
    this.#workers.set(key, worker);

    const missed = this.#missed.get(key);
    if (missed !== undefined) {
      this.#missed.delete(key);
      this.#correctWorkers(1, missed.lastSeenAt);
      worker.gapMs = Math.min(returnMs, now - missed.lastSeenAt);
    }
    return worker;
  }
}
