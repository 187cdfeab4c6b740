// The recent attempts of one group in one partition.
//
// Attempts are kept in rounds of eight neighbours, because a test may compare only attempts of the
// same time. A plain ring of them would cover milliseconds of a busy queue. So `thin` keeps three
// kinds of rounds: the latest, the latest that have both acks and failures, and a sample of the
// last day that gets sparser with age.
import { mergeErrors } from '../../../../proto/shared/diagnosis/error-pattern.ts';
import { type WorkerIdentity, workerKey } from '../../../../proto/shared/diagnosis/worker-name.ts';
import type { Lease } from '../../dispatch/leases/lease.ts';
import { scatter } from '../failures/failure-sample-types.ts';
import { FailedMessages, keepNewest, setNewest } from './failed-messages.ts';

/** The messages that one worker received together and settled together, with one outcome. */
export interface RecordedAttempt<Worker = WorkerIdentity> {
  /** The offset of one of the messages. */
  offset: number;
  count: number;
  /** The dates of the delivery and of its end, in ms. */
  readonly startedAt: number;
  readonly endedAt: number;
  readonly worker: Worker;
  /** The id of a failure's cause. Undefined for an ack. */
  readonly cause: string | undefined;
  /**
   * The number of the worker's acked attempts before this one. It shows how many the record has
   * dropped.
   */
  readonly acksBefore: number;
}

/** The totals of one worker, in messages. */
export interface WorkerTotals extends WorkerIdentity {
  /** The dates of the first and the last counted attempt, in ms. */
  readonly since: number;
  lastAt: number;
  acks: number;
  failures: number;
  /** The sum of the times from delivery to end. */
  runMs: number;
}

/** A cause of failures, and what became of its messages. Times are dates in ms. */
export interface RecordedCause {
  readonly id: string;
  error: string;
  lastAt: number;
  /**
   * When a message that had failed with this cause was acked, for the first and for the last time.
   */
  succeeded?: { readonly firstAt: number; readonly lastAt: number };
  /** When one of its dead letters was last acked, after a redrive. */
  deadAckedAt?: number;
}

interface RecordedWorker extends WorkerTotals {
  ackedAttempts: number;
}

type Round = RecordedAttempt<RecordedWorker>[];

/** The time after which attempts, workers and causes are forgotten. */
export const attemptsKeptMs = 86_400_000;
const roundLength = 8;

/** The most that a group keeps of each thing. A partition that lacks memory keeps a fraction. */
export const groupLimits = {
  latestRounds: 64,
  mixedRounds: 64,
  /** The sample has so many rounds for each doubling of age, and at most one for each second. */
  roundsPerDoubling: 8,
  /** `thin` runs at this number of rounds. It leaves fewer than 256. */
  rounds: 320,
  workers: 500,
  causes: 64,
};

/** The heap that each thing takes, roughly. */
const bytesOf = { group: 800, round: 1_200, worker: 500, cause: 500 };

export class GroupAttempts {
  rounds: Round[] = [];
  /** The date of the newest attempt that was dropped for lack of memory. */
  droppedUntil: number | undefined;
  lastAt = 0;
  readonly workers = new Map<string, RecordedWorker>();
  /** The causes by id. The one that occurred last comes last. */
  readonly causes = new Map<string, RecordedCause>();
  /** Absent until the first failure. */
  failed: FailedMessages | undefined;

  get bytes(): number {
    const ofFailures = this.causes.size * bytesOf.cause + (this.failed?.bytes ?? 0);
    return (
      bytesOf.group +
      this.rounds.length * bytesOf.round +
      this.workers.size * bytesOf.worker +
      ofFailures
    );
  }

  addAck(lease: Lease, now: number): void {
    if (lease.isReturned) {
      this.#recordSuccess(lease.offset, now);
    }
    this.failed?.recordAckInTime(lease, now);
    this.#add(lease, undefined, now);
  }

  addFailure(lease: Lease, id: string, error: string, now: number, isDead: boolean): void {
    const cause = this.causes.get(id) ?? { id, error, lastAt: now };
    if (cause.error !== error) {
      cause.error = mergeErrors(cause.error, error);
    }
    cause.lastAt = now;
    setNewest(this.causes, id, cause, groupLimits.causes);
    this.failed ??= new FailedMessages();
    this.failed.add(lease, { cause: cause.id, isDead });
    this.#add(lease, cause.id, now);
  }

  /** The latest rounds and the latest mixed ones, each up to this share of a full record. */
  latest(share: number): Pick<GroupAttempts, 'rounds' | 'droppedUntil'> {
    const max = Math.ceil(share * groupLimits.rounds);
    return this.#only(
      this.rounds,
      new Set([...this.rounds.slice(-max), ...this.rounds.filter(isMixed).slice(-max)]),
    );
  }

  /** Drops all that has expired, and all that exceeds this fraction of the limits. */
  thin(now: number, fraction = 1): void {
    const fresh = this.rounds.filter((round) => now - endOf(round) < attemptsKeptMs);
    const kept = new Set([
      ...fresh.slice(-groupLimits.latestRounds * fraction),
      ...fresh.filter(isMixed).slice(-groupLimits.mixedRounds * fraction),
      ...spreadByAge(fresh, groupLimits.roundsPerDoubling * fraction, now),
    ]);
    Object.assign(this, this.#only(fresh, kept));
    for (const table of [this.workers, this.causes]) {
      for (const [key, { lastAt }] of table) {
        if (now - lastAt >= attemptsKeptMs) {
          table.delete(key);
        }
      }
    }
    this.#keepWorkers(groupLimits.workers * fraction);
    keepNewest(this.causes, groupLimits.causes * fraction);
    this.failed?.thin(fraction);
  }

  #only(
    rounds: readonly Round[],
    kept: ReadonlySet<Round>,
  ): Pick<GroupAttempts, 'rounds' | 'droppedUntil'> {
    const lastDropped = rounds.findLast((round) => !kept.has(round));
    const droppedUntil = lastDropped
      ? Math.max(this.droppedUntil ?? 0, endOf(lastDropped))
      : this.droppedUntil;
    return { rounds: rounds.filter((round) => kept.has(round)), droppedUntil };
  }

  #recordSuccess(offset: number, now: number): void {
    const failure = this.failed?.takeFailure(offset);
    const cause = failure && this.causes.get(failure.cause);
    if (!cause) {
      return;
    }

    cause.succeeded = { firstAt: cause.succeeded?.firstAt ?? now, lastAt: now };
    if (failure.isDead) {
      cause.deadAckedAt = now;
    }
  }

  #add(lease: Lease, cause: string | undefined, now: number): void {
    this.lastAt = now;
    // The worker of a lease from an earlier leader is not known.
    if (lease.grantedAt === undefined) {
      return;
    }
    const startedAt = Math.min(lease.grantedAt, now);
    const last = this.rounds.at(-1)?.at(-1);
    const worker =
      last && isSameWorker(last.worker, lease) ? last.worker : this.#workerOf(lease, now);
    worker.lastAt = now;
    worker.runMs += now - startedAt;
    if (cause === undefined) {
      worker.acks += 1;
    } else {
      worker.failures += 1;
    }
    if (
      last?.worker === worker &&
      last.startedAt === startedAt &&
      last.endedAt === now &&
      last.cause === cause
    ) {
      last.count += 1;
      // Always keeping the first message would hide a kind of job that never begins a batch.
      if (scatter(lease.offset) < scatter(last.offset)) {
        last.offset = lease.offset;
      }
      return;
    }
    const { offset } = lease;
    this.#push({
      offset,
      count: 1,
      startedAt,
      endedAt: now,
      worker,
      cause,
      acksBefore: worker.ackedAttempts,
    });
    if (cause === undefined) {
      worker.ackedAttempts += 1;
    }
  }

  #push(attempt: RecordedAttempt<RecordedWorker>): void {
    const round = this.rounds.at(-1);
    if (round !== undefined && round.length < roundLength) {
      round.push(attempt);
    } else if (this.rounds.push([attempt]) >= groupLimits.rounds) {
      this.thin(attempt.endedAt);
    }
  }

  #workerOf(lease: Lease, now: number): RecordedWorker {
    const key = workerKey(lease);
    const known = this.workers.get(key);
    if (known !== undefined) {
      return known;
    }
    const { user, consumer, process } = lease;
    const worker = {
      user,
      consumer,
      process,
      since: now,
      lastAt: now,
      acks: 0,
      failures: 0,
      runMs: 0,
      ackedAttempts: 0,
    };
    this.workers.set(key, worker);
    // A tenth is forgotten at once, because sorting for each new process would slow down the acks.
    if (this.workers.size > groupLimits.workers) {
      this.#keepWorkers(0.9 * groupLimits.workers);
    }
    return worker;
  }

  /** Forgets the workers that have been idle longest, and their attempts. */
  #keepWorkers(max: number): void {
    if (this.workers.size <= max) {
      return;
    }
    const idle = [...this.workers.values()].sort((a, b) => b.lastAt - a.lastAt).slice(max);
    for (const worker of idle) {
      this.workers.delete(workerKey(worker));
    }
    const forgotten = new Set(idle);
    const rounds = this.rounds.map((round) => round.filter(({ worker }) => !forgotten.has(worker)));
    this.rounds = rounds.filter((round) => round.length > 0);
    this.droppedUntil = Math.max(this.droppedUntil ?? 0, idle[0]!.lastAt);
  }
}

export const isSameWorker = (a: WorkerIdentity, b: WorkerIdentity): boolean =>
  a.process === b.process && a.consumer === b.consumer && a.user === b.user;

const endOf = (round: Round): number => round.at(-1)!.endedAt;

const isMixed = (round: Round): boolean =>
  round.some(({ cause }) => cause) && round.some(({ cause }) => !cause);

/**
 * Picks the first round of each slot of time. A slot's width is a power of two seconds, so older
 * slots only merge.
 */
function spreadByAge(rounds: readonly Round[], perDoubling: number, now: number): Round[] {
  return rounds.filter((round, index) => {
    const ageSeconds = (now - endOf(round)) / 1_000;
    const widthMs = 1_000 * 2 ** Math.floor(Math.log2(Math.max(1, ageSeconds / perDoubling)));
    return (
      index === 0 ||
      Math.floor(endOf(rounds[index - 1]!) / widthMs) !== Math.floor(endOf(round) / widthMs)
    );
  });
}
