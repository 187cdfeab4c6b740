// Feeds a simulated queue to a leader's timings, and asks at regular times whether it is late and
// what changed.

import {
  isSilent,
  type Lateness,
  latenessOf,
} from '../../../../proto/shared/diagnosis/groups/lateness.ts';
import type { LoadChanges } from '../../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import { detectChanges } from '../trends/detect-changes.ts';
import { PartitionTimings } from '../trends/group-timings.ts';
import { waitSignalsOf, workerContactOf } from '../trends/lateness-signals.ts';
import type { GroupWorkState, RunningJob } from '../trends/workload-tracker.ts';
import {
  type Attempt,
  type Job,
  type QueueEvent,
  type QueuePlan,
  simulate,
  start,
} from './simulated-queue.ts';

export interface Observation {
  readonly at: number;
  readonly ready: number;
  /** The true wait of the oldest ready message. */
  readonly waitedMs: number;
  readonly late: Lateness | undefined;
  /** Whether the leader takes the holders of leases for gone. */
  readonly areHoldersSilent: boolean;
  readonly changes: LoadChanges | undefined;
}

/**
 * Whether a worker extends its leases at this time. The SDK does so every ten seconds, and SQS
 * workers never do.
 */
export type Extends = (worker: string, at: number) => boolean;

const group = 1;
const recordMs = 2_000;
const extendMs = 10_000;
const identityOf = (consumer: string) => ({ user: 'u', consumer });

/** Observes the queue every `observeMs`, and at its end. */
export function replay(
  plan: QueuePlan,
  isExtending: Extends,
  observeMs = 30_000,
  { events } = simulate(plan),
): Observation[] {
  const leader = new Leader(plan);
  const observations: Observation[] = [];
  let next = 0;
  for (let at = start + recordMs; at <= plan.now; at += recordMs) {
    while (next < events.length && events[next]!.at <= at) {
      leader.take(events[next++]!);
    }
    if (at % extendMs === 0) {
      leader.extend(isExtending, at);
    }
    leader.record(at);
    if (at % observeMs === 0 || at + recordMs > plan.now) {
      observations.push(leader.observe(at));
    }
  }
  return observations;
}

class Leader implements GroupWorkState {
  readonly waiters = new Map<string, ReturnType<typeof identityOf>>();
  readonly leases = new Map<Attempt, RunningJob>();
  readonly #plan: QueuePlan;
  readonly #isFirstInFirstOut: boolean;
  /** The ready jobs, oldest first. */
  #ready = new Set<Job>();
  #timings = new PartitionTimings();
  #since = start;
  #sentAt = 0;

  constructor(plan: QueuePlan) {
    this.#plan = plan;
    this.#isFirstInFirstOut = !plan.isOrdered && !plan.sends.some(({ priority }) => priority);
  }

  get ready(): number {
    return this.#ready.size;
  }

  take(event: QueueEvent): void {
    const { at } = event;
    const timings = this.#timings.of(group);
    if (event.type === 'arrived') {
      this.#ready.add(event.job);
      this.#sentAt = at;
      timings?.arrived(1, this.ready > 1, at);
    } else if (event.type === 'polled') {
      this.waiters.set(event.worker, identityOf(event.worker));
      timings?.recordContact(identityOf(event.worker), at);
    } else if (event.type === 'failover') {
      this.#failOver(at);
    } else if (event.type === 'leased') {
      this.#lease(event.attempt, at);
    } else {
      this.#finish(event.attempt, at);
    }
  }

  extend(isExtending: Extends, at: number): void {
    for (const [attempt, lease] of this.leases) {
      if (isExtending(lease.consumer, at)) {
        this.#timings.open(group).recordContact(lease, at);
      } else if (at - lease.grantedAt! >= (this.#plan.leaseMs ?? Infinity)) {
        this.leases.delete(attempt);
      }
    }
  }

  record(at: number): void {
    for (const { name, until = at + 1 } of this.#plan.workers) {
      if (until <= at) {
        this.waiters.delete(name);
      }
    }
    this.#timings.record(() => this, at);
  }

  observe(at: number): Observation {
    const timings = this.#timings.of(group);
    const observed = { state: this, timings, leaderSince: this.#since, now: at };
    const since = this.#ready.values().next().value?.sentAt;
    const waiting =
      since === undefined
        ? undefined
        : waitSignalsOf(observed, since, this.#sentAt, this.#isFirstInFirstOut);
    const areHoldersSilent = this.leases.size > 0 && isSilent(workerContactOf(observed), at);
    const isConsumed = !areHoldersSilent && this.leases.size + this.waiters.size > 0;
    const late = latenessOf(waiting, undefined, isConsumed, at);
    const changes = timings?.log && detectChanges([timings.log.work(this, at)]);
    return { at, ready: this.ready, waitedMs: at - (since ?? at), late, areHoldersSilent, changes };
  }

  #lease(attempt: Attempt, at: number): void {
    this.#ready.delete(attempt.job);
    this.waiters.delete(attempt.worker);
    const lease = { ...identityOf(attempt.worker), grantedAt: at, outlivesNode: true };
    this.leases.set(attempt, lease);
    this.#timings.leased(group, lease, this.ready, at).started(at - attempt.job.sentAt);
  }

  #finish(attempt: Attempt, at: number): void {
    const lease = this.leases.get(attempt);
    if (lease === undefined) {
      return;
    }
    const timings = this.#timings.open(group);
    timings.recordContact(lease, at);
    timings.finished(lease, true, at);
    this.leases.delete(attempt);
    this.waiters.set(attempt.worker, identityOf(attempt.worker));
  }

  #failOver(at: number): void {
    this.#ready = new Set([...Array.from(this.leases.keys(), ({ job }) => job), ...this.#ready]);
    this.leases.clear();
    this.waiters.clear();
    this.#timings = new PartitionTimings();
    this.#since = at;
  }
}
