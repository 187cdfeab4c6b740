import { causeIdOf, errorLine, mergeErrors } from '../../../proto/diagnosis/error-pattern.ts';
import { type WorkerIdentity, workerKey } from '../../../proto/diagnosis/worker-name.ts';
import type { Lease } from '../dispatch/lease.ts';
import { isOngoing, isOver, isOverForMost, relapseOf, type WorkerCause } from './recovery.ts';

/** The attempts of one worker in one partition. */
export interface WorkerTally extends WorkerIdentity {
  /** The dates of the first and the last counted attempt, in ms. */
  readonly since: number;
  lastAt: number;
  acks: number;
  failures: number;
  /** The sum of the times from delivery to end, over all attempts. */
  runMs: number;
  causes: WorkerCause[];
}

/** The acks of one request, or the first failure of one delivery. The messages of a batch often share their fate. */
export interface Trial<Worker> {
  readonly worker: Worker;
  /** The id of a failure's cause. Undefined for acks. */
  readonly cause: string | undefined;
  readonly messages: number;
}

/** A leader's counts for one group. The trials of a round were close together in time. */
export interface WorkerReport {
  readonly workers: readonly (WorkerTally & { readonly isConnected: boolean })[];
  /** The latest rounds with both acks and failures. A trial has the index of its worker. */
  readonly rounds: readonly (readonly Trial<number>[])[];
}

export const workerLimits = {
  workersOfGroup: 500,
  roundsOfGroup: 64,
  /** The workers and rounds of all groups of a partition. The group that was used longest ago is forgotten first. */
  recordsOfPartition: 4_000,
  causesOfWorker: 8,
  rememberedFailures: 32,
};
const roundLength = 8;
/** The number of a worker's failures between two checks whether the others have recovered. A check reads all workers. */
const failuresBetweenLooks = 16;

interface CountedWorker extends WorkerTally {
  /** The messages that failed last. A message that fails again is no new evidence. */
  readonly failedOffsets: number[];
  /** The date of the newest delivery that had a failure. */
  failedDeliveryAt: number;
}

class GroupWorkers {
  readonly workers = new Map<string, CountedWorker>();
  rounds: Trial<CountedWorker>[][] = [];
  #round: Trial<CountedWorker>[] = [];
  #last: CountedWorker | undefined;

  get size(): number {
    return this.workers.size + this.rounds.length;
  }

  addAcks(leases: readonly Lease[], now: number): void {
    let messages = 0;
    for (const [index, lease] of leases.entries()) {
      const worker = this.#attemptOf(lease, now);
      if (worker === undefined) continue;
      worker.acks += 1;
      messages += 1;
      if (index + 1 < leases.length && isSameWorker(worker, leases[index + 1]!)) continue;
      for (const cause of worker.causes) {
        cause.acksSince += messages;
        cause.requestsSince += 1;
      }
      this.#addTrial({ worker, cause: undefined, messages });
      messages = 0;
    }
  }

  addFailure(lease: Lease, id: string, error: string, now: number): void {
    const worker = this.#attemptOf(lease, now);
    if (worker === undefined) return;
    this.#forgetIfOver(worker, id, now);
    worker.failures += 1;
    const isNewDelivery = lease.grantedAt !== worker.failedDeliveryAt;
    countCause(worker, id, error, now, isNewDelivery);
    const { failedOffsets } = worker;
    if (failedOffsets.includes(lease.offset)) return;
    if (failedOffsets.push(lease.offset) > workerLimits.rememberedFailures) failedOffsets.shift();
    if (!isNewDelivery) return;
    worker.failedDeliveryAt = lease.grantedAt!;
    this.#addTrial({ worker, cause: id, messages: 1 });
  }

  /**
   * Begins the counts of a cause again if its last incident is over. All workers begin together: forgetting the failures
   * of only some would make the others look sick.
   */
  #forgetIfOver(failing: CountedWorker, id: string, now: number): void {
    const known = causeOf(failing, id);
    const goesOn = known !== undefined && isOngoing(known, now);
    if (goesOn && known.count % failuresBetweenLooks !== 0) return;
    const workers = [...this.workers.values()];
    const causes = workers.flatMap((worker) => causeOf(worker, id) ?? []);
    if (!(goesOn ? isOverForMost(causes, now) : isOver(causes, now))) return;
    const relapsedAfter = known === undefined || goesOn ? 0 : relapseOf(known, now);
    for (const worker of workers) {
      const others = worker.causes.filter((cause) => cause.id !== id);
      const hasRoom = others.length < workerLimits.causesOfWorker;
      const cause = newCause(id, now, worker.acks + worker.failures);
      if (hasRoom) worker.causes = [...others, worker === failing ? { ...cause, relapsedAfter } : cause];
    }
    const withoutCause = (round: Trial<CountedWorker>[]) => round.filter(({ cause }) => cause !== id);
    this.rounds = this.rounds.map(withoutCause).filter(isMixed);
    this.#round = withoutCause(this.#round);
  }

  /** Counts the time of an attempt. Returns undefined for a lease of an earlier leader, whose worker is not known. */
  #attemptOf(lease: Lease, now: number): CountedWorker | undefined {
    if (lease.grantedAt === undefined) return undefined;
    if (this.#last === undefined || !isSameWorker(this.#last, lease))
      this.#last = this.workers.get(workerKey(lease)) ?? this.#addWorker(lease, now);
    this.#last.lastAt = now;
    this.#last.runMs += Math.max(0, now - lease.grantedAt);
    return this.#last;
  }

  #addWorker({ user, consumer, process }: Lease, now: number): CountedWorker {
    if (this.workers.size >= workerLimits.workersOfGroup) {
      const quietest = [...this.workers.values()].reduce((a, b) => (b.lastAt < a.lastAt ? b : a));
      this.workers.delete(workerKey(quietest));
    }
    const worker: CountedWorker = {
      user,
      consumer,
      process,
      since: now,
      lastAt: now,
      acks: 0,
      failures: 0,
      runMs: 0,
      causes: [],
      failedOffsets: [],
      failedDeliveryAt: -1,
    };
    this.workers.set(workerKey(worker), worker);
    return worker;
  }

  #addTrial(trial: Trial<CountedWorker>): void {
    if (this.#round.push(trial) < roundLength) return;
    const round = this.#round;
    this.#round = [];
    if (isMixed(round) && this.rounds.push(round) > workerLimits.roundsOfGroup) this.rounds.shift();
  }
}

const isSameWorker = (a: WorkerIdentity, b: WorkerIdentity): boolean =>
  a.process === b.process && a.consumer === b.consumer && a.user === b.user;

const isMixed = (round: readonly Trial<CountedWorker>[]): boolean =>
  round.some(({ cause }) => cause) && round.some(({ cause }) => !cause);

const causeOf = ({ causes }: WorkerTally, id: string): WorkerCause | undefined =>
  causes.find((cause) => cause.id === id);

const newCause = (id: string, since: number, attemptsBefore: number): WorkerCause => ({
  id,
  error: '',
  count: 0,
  since,
  attemptsBefore,
  lastAt: since,
  acksBetween: 0,
  gaps: 0,
  relapsedAfter: 0,
  acksSince: 0,
  requestsSince: 0,
});

/** Counts a failure by its cause. A new cause replaces the rarest one if there are too many. */
function countCause(worker: WorkerTally, id: string, error: string, now: number, isNewDelivery: boolean): void {
  let cause = causeOf(worker, id);
  if (cause === undefined) {
    cause = newCause(id, worker.since, 0);
    worker.causes.sort((a, b) => b.count - a.count).splice(workerLimits.causesOfWorker - 1, 1, cause);
  }
  if (cause.count === 0) cause.error = error;
  else if (cause.acksSince > 0 || isNewDelivery) {
    cause.acksBetween += cause.acksSince;
    cause.gaps += 1;
  }
  if (cause.error !== error) cause.error = mergeErrors(cause.error, error);
  cause.count += 1;
  cause.lastAt = now;
  cause.acksSince = 0;
  cause.requestsSince = 0;
}

/** Counts the attempts of a partition's workers. The counts are in the leader's memory only, and delivery never uses them. */
export class WorkerCounts {
  /** The groups by id. The one that was used longest ago comes first. */
  readonly #groups = new Map<number, GroupWorkers>();
  #records = 0;
  #lastGroup: GroupWorkers | undefined;
  /** The cause of the last error. The failures of a batch mostly have one text. */
  #lastCause = { text: '', id: '', error: '' };

  addAcks(group: number, leases: readonly Lease[], now: number): void {
    const own = this.#open(group);
    own.addAcks(leases, now);
    this.#close(own);
  }

  /** Counts a failed attempt. `text` is the worker's error, or else the broker's reason. */
  addFailure(lease: Lease, text: string, now: number): void {
    if (text !== this.#lastCause.text) this.#lastCause = { text, id: causeIdOf(text), error: errorLine(text) };
    const own = this.#open(lease.group);
    own.addFailure(lease, this.#lastCause.id, this.#lastCause.error, now);
    this.#close(own);
  }

  remove(group: number): void {
    this.#records -= this.#groups.get(group)?.size ?? 0;
    this.#groups.delete(group);
  }

  /** Copies the counts of a group. `connected` are the workers that wait or hold leases. They may have no attempt yet. */
  report(group: number, connected: Iterable<WorkerIdentity>, now: number): WorkerReport {
    const { workers: counted = new Map<string, CountedWorker>(), rounds = [] } = this.#groups.get(group) ?? {};
    const present = new Map<string, WorkerIdentity>();
    let last: WorkerIdentity | undefined;
    for (const worker of connected) {
      if (last === undefined || !isSameWorker(last, worker)) present.set(workerKey(worker), worker);
      last = worker;
    }
    const workers = Array.from(counted, ([key, { failedOffsets: _offsets, failedDeliveryAt: _at, ...tally }]) => ({
      ...tally,
      causes: tally.causes.map((cause) => ({ ...cause })),
      isConnected: present.delete(key),
    }));
    const none = { since: now, lastAt: now, acks: 0, failures: 0, runMs: 0, causes: [] };
    for (const { user, consumer, process } of [...present.values()].slice(0, workerLimits.workersOfGroup))
      workers.push({ ...none, user, consumer, process, isConnected: true });
    const indexes = new Map(Array.from(counted.values(), (worker, index) => [worker, index]));
    const withIndex = (trial: Trial<CountedWorker>) =>
      indexes.has(trial.worker) ? [{ ...trial, worker: indexes.get(trial.worker)! }] : [];
    return { workers, rounds: rounds.map((round) => round.flatMap(withIndex)) };
  }

  /** Gets a group's counts for a change. `#close` must follow. */
  #open(group: number): GroupWorkers {
    const own = this.#groups.get(group) ?? new GroupWorkers();
    if (own !== this.#lastGroup) {
      this.#groups.delete(group);
      this.#groups.set(group, own);
      this.#lastGroup = own;
    }
    this.#records -= own.size;
    return own;
  }

  #close(own: GroupWorkers): void {
    this.#records += own.size;
    while (this.#records > workerLimits.recordsOfPartition) this.remove(this.#groups.keys().next().value!);
  }
}
