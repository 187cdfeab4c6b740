// A queue with its senders and workers, simulated event by event. Times are ms since 1970.
import type { Random } from './random-queues.ts';

/** The parts of a message that its sender sets. */
export interface Content {
  readonly name?: string;
  readonly key?: string;
  readonly sender?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly payload: Readonly<Record<string, unknown>>;
  readonly priority?: number;
}

export interface Job extends Content {
  readonly offset: number;
  readonly sentAt: number;
}

/** One delivery of a job. `endedAt` is undefined while the worker holds it. */
export interface Attempt {
  readonly job: Job;
  readonly worker: string;
  readonly leasedAt: number;
  endedAt?: number;
}

export interface PlannedWorker {
  readonly name: string;
  /** The number of jobs that it runs at once. */
  readonly slots: number;
  /** The number of jobs that it holds in addition, until a slot is free. */
  readonly prefetch?: number;
  readonly from?: number;
  /** From this time on it takes no more jobs, but finishes its own. */
  readonly until?: number;
}

export interface QueuePlan {
  /** The time of the diagnosis. */
  readonly now: number;
  readonly sends: readonly (Content & { readonly sentAt: number })[];
  readonly workers: readonly PlannedWorker[];
  /** The run time of a job that starts at this time. */
  runMs(job: Job, at: number, worker: string): number;
  /** The time after which a lease runs out that is not extended. By default none does. */
  readonly leaseMs?: number;
  /** Whether only one job of each key runs at a time. */
  readonly isOrdered?: boolean;
  /**
   * The time at which a new leader begins. It knows no leases, so the jobs that ran are delivered
   * again.
   */
  readonly failoverAt?: number;
}

export type QueueEvent = { readonly at: number } & (
  | { readonly type: 'arrived'; readonly job: Job }
  | { readonly type: 'leased' | 'finished'; readonly attempt: Attempt }
  /** A worker with a free slot has found no job. This repeats every `pollMs`. */
  | { readonly type: 'polled'; readonly worker: string }
  | { readonly type: 'failover' }
);

/** A simulated queue at the time `now`. */
export interface SimulatedQueue {
  readonly now: number;
  readonly events: readonly QueueEvent[];
  /** All messages that were sent, by offset. */
  readonly jobs: readonly Job[];
  readonly ready: readonly Job[];
  readonly running: readonly Attempt[];
}

/** The time at which every simulation begins. */
export const start = 1_896_098_400_000;
const pollMs = 5_000;

export const simulate = (plan: QueuePlan): SimulatedQueue => new Simulation(plan).run();

/**
 * The times of sends that happen independently of each other, at a rate that may change but is at
 * most `perSecondMax`.
 */
export function sendTimes(
  random: Random,
  from: number,
  until: number,
  perSecondMax: number,
  partAt = (_at: number) => 1,
) {
  const times: number[] = [];
  for (let at = from; ;) {
    at -= (1_000 * Math.log(1 - random())) / perSecondMax;
    if (at >= until) {
      return times;
    }
    if (random() < partAt(at)) {
      times.push(Math.floor(at));
    }
  }
}

interface Worker extends PlannedWorker {
  readonly buffer: Attempt[];
  busy: number;
}

class Simulation {
  readonly #plan: QueuePlan;
  readonly #jobs: Job[];
  readonly #workers: Worker[];
  readonly #events: QueueEvent[] = [];
  /** The ready jobs of each priority, the highest priority first. */
  readonly #lanes: Job[][] = [[], [], []];
  readonly #leases = new Set<Attempt>();
  readonly #leasedKeys = new Set<string | undefined>();
  /** The coming ends of jobs and other timers, the next one last. */
  readonly #timers: { readonly at: number; fire(): void }[] = [];
  #now = start;
  #nextWorker = 0;

  constructor(plan: QueuePlan) {
    this.#plan = plan;
    const sends = plan.sends
      .filter(({ sentAt }) => sentAt <= plan.now)
      .sort((a, b) => a.sentAt - b.sentAt);
    this.#jobs = sends.map((send, offset) => ({ ...send, offset }));
    this.#workers = plan.workers.map((worker) => ({ ...worker, buffer: [], busy: 0 }));
  }

  run(): SimulatedQueue {
    const { now, failoverAt } = this.#plan;
    this.#poll();
    if (failoverAt !== undefined) {
      this.#at(failoverAt, () => this.#failOver());
    }
    for (const job of this.#jobs) {
      this.#advanceTo(job.sentAt);
      this.#events.push({ type: 'arrived', at: this.#now, job });
      this.#laneOf(job).push(job);
      this.#deliver();
    }
    this.#advanceTo(now);
    const ready = this.#lanes.flat().sort((a, b) => a.offset - b.offset);
    return { now, events: this.#events, jobs: this.#jobs, ready, running: [...this.#leases] };
  }

  #laneOf({ priority = 0 }: Job): Job[] {
    return this.#lanes[this.#lanes.length - 1 - priority]!;
  }

  #at(at: number, fire: () => void): void {
    this.#timers.splice(this.#timers.findLastIndex((timer) => timer.at > at) + 1, 0, { at, fire });
  }

  #advanceTo(time: number): void {
    while (this.#timers.at(-1)!.at <= time) {
      const timer = this.#timers.pop()!;
      this.#now = timer.at;
      timer.fire();
      this.#deliver();
    }
    this.#now = time;
  }

  #hasCapacity({
    from = start,
    until = Number.POSITIVE_INFINITY,
    slots,
    prefetch = 0,
    busy,
    buffer,
  }: Worker): boolean {
    return this.#now >= from && this.#now < until && busy + buffer.length < slots + prefetch;
  }

  #poll(): void {
    this.#deliver();
    for (const worker of this.#workers) {
      if (this.#hasCapacity(worker)) {
        this.#events.push({ type: 'polled', at: this.#now, worker: worker.name });
      }
    }
    this.#at(this.#now + pollMs, () => this.#poll());
  }

  /** Gives the ready jobs to the workers that have capacity, round robin. */
  #deliver(): void {
    for (let refusals = 0; refusals < this.#workers.length;) {
      const worker = this.#workers[this.#nextWorker % this.#workers.length]!;
      if (this.#hasCapacity(worker)) {
        const job = this.#takeReady();
        if (job === undefined) {
          return;
        }
        this.#lease(job, worker);
        refusals = 0;
      } else {
        refusals += 1;
      }
      this.#nextWorker += 1;
    }
  }

  #takeReady(): Job | undefined {
    for (const lane of this.#lanes) {
      const index = lane.findIndex(({ key }) => !this.#leasedKeys.has(key));
      if (index >= 0) {
        return index === 0 ? lane.shift() : lane.splice(index, 1)[0];
      }
    }
    return undefined;
  }

  #lease(job: Job, worker: Worker): void {
    const attempt = { job, worker: worker.name, leasedAt: this.#now };
    this.#leases.add(attempt);
    if (this.#plan.isOrdered && job.key !== undefined) {
      this.#leasedKeys.add(job.key);
    }
    this.#events.push({ type: 'leased', at: this.#now, attempt });
    worker.buffer.push(attempt);
    this.#startNext(worker);
  }

  #startNext(worker: Worker): void {
    if (worker.busy === worker.slots || worker.buffer.length === 0) {
      return;
    }
    const attempt = worker.buffer.shift()!;
    worker.busy += 1;
    this.#at(this.#now + Math.ceil(this.#plan.runMs(attempt.job, this.#now, worker.name)), () => {
      worker.busy -= 1;
      if (this.#leases.delete(attempt)) {
        this.#leasedKeys.delete(attempt.job.key);
        attempt.endedAt = this.#now;
        this.#events.push({ type: 'finished', at: this.#now, attempt });
      }
      this.#startNext(worker);
    });
  }

  #failOver(): void {
    this.#events.push({ type: 'failover', at: this.#now });
    for (const { job } of [...this.#leases].reverse()) {
      this.#laneOf(job).unshift(job);
    }
    this.#leases.clear();
    this.#leasedKeys.clear();
  }
}
