// The history of recent attempts. It is in the memory of a partition's leader only, and delivery
// never uses it.
import { causeIdOf, errorLine } from '../../../../proto/shared/diagnosis/error-pattern.ts';
import { recentDeadMs } from '../../../../proto/shared/diagnosis/groups/failed-attempt-rules.ts';
import { type WorkerIdentity, workerKey } from '../../../../proto/shared/diagnosis/worker-name.ts';
import type { Lease } from '../../dispatch/leases/lease.ts';
import type { StateRow } from '../../groups/message-state-table.ts';
import type { SettleItem } from '../../partition/input-and-effect-types.ts';
import { FailedMessages, isRecent, type LateAcks, type MovedLetters } from './failed-messages.ts';
import {
  attemptsKeptMs,
  GroupAttempts,
  groupLimits,
  isSameWorker,
  type RecordedAttempt,
  type RecordedCause,
  type WorkerTotals,
} from './group-attempts.ts';

export type { RecordedAttempt };

/** A leader's copy of one group's history. */
export interface WorkerReport {
  readonly workers: readonly (WorkerTotals & { readonly isConnected: boolean })[];
  /** Absent unless it was asked for. */
  readonly recent?: {
    /** The attempts of a round were close together in time. Each has the index of its worker. */
    readonly rounds: readonly (readonly RecordedAttempt<number>[])[];
    readonly causes: readonly RecordedCause[];
    /** The attempts up to this date are a sample. */
    readonly droppedUntil: number | undefined;
  };
}

/** The budget of a partition. It covers about five busy groups in full. */
export const attemptBytesMax = 2 * 2 ** 20;
/** A full record is cut to this size, so that cuts are rare. */
const bytesAfterCut = 0.75 * attemptBytesMax;
/** Up to this many groups share a full record. Further ones are forgotten first. */
const groupsSharing = 200;

export class AttemptHistory {
  /** The groups by id. The one that was used longest ago comes first. */
  readonly #groups = new Map<number, GroupAttempts>();
  #bytes = 0;
  /** When the last stall of the node or its store ended. */
  #stalledAt = 0;
  #lastGroup: GroupAttempts | undefined;
  /** The cause of the last error. The failures of a batch mostly have one text. */
  #lastCause = { text: '', id: '', error: '' };

  get bytes(): number {
    return this.#bytes;
  }

  addAcks(group: number, leases: readonly Lease[], now: number): void {
    const own = this.#open(group);
    for (const lease of leases) {
      own.addAck(lease, now);
    }
    this.#close(own, now);
  }

  /** Records a failed attempt. `text` is the worker's error, or else the broker's reason. */
  addFailure(lease: Lease, text: string, now: number, isDead = false): void {
    if (text !== this.#lastCause.text) {
      this.#lastCause = { text, id: causeIdOf(text), error: copyOf(errorLine(text)) };
    }
    const own = this.#open(lease.group);
    own.addFailure(lease, this.#lastCause.id, this.#lastCause.error, now, isDead);
    this.#close(own, now);
  }

  /** Records the acks of a request whose leases have run out, whether or not they are accepted. */
  recordLateAcks(group: number, items: readonly SettleItem[], now: number): void {
    const failed = this.#groups.get(group)?.failed;
    if (!failed?.awaitsLateAcks) {
      return;
    }
    const own = this.#open(group);
    for (const { action, claim } of items) {
      if (action.kind === 'ack' && claim) {
        failed.recordLateAck(claim, this.#stalledAt, now);
      }
    }
    this.#close(own, now);
  }

  /** Records the end of a stall, which may have delayed the acks since the date `from`. */
  recordStall(from: number, until: number): void {
    this.#stalledAt = until;

    // The delayed acks may arrive before the stall is noticed.
    for (const { failed } of this.#groups.values()) {
      if (failed?.lateAcks && failed.lateAcks.lastAt > from) {
        failed.lateAcks = undefined;
      }
    }
  }

  /** The causes of a group's failures. The one that occurred last comes last. */
  causesOf(group: number): readonly Readonly<RecordedCause>[] {
    return [...(this.#groups.get(group)?.causes.values() ?? [])];
  }

  /** The late acks of a group, if the last one is recent. */
  lateAcksOf(group: number, now: number): LateAcks | undefined {
    const late = this.#groups.get(group)?.failed?.lateAcks;
    return late && isRecent(late, now) ? late : undefined;
  }

  /** Records dead letters that leave by `deadTo`. */
  addMoved(group: number, letters: readonly StateRow[], now: number): void {
    if (this.movedOf(group, now) === undefined) {
      this.forgetMoved(group);
    }
    const own = this.#open(group);
    own.lastAt = now;
    own.failed ??= new FailedMessages();
    own.failed.addMoved(letters, now);
    this.#close(own, now);
  }

  /** The dead letters that have left a group, if the last one is recent. */
  movedOf(group: number, now: number): Readonly<MovedLetters> | undefined {
    const moved = this.#groups.get(group)?.failed?.moved;
    return moved && now - moved.lastAt < recentDeadMs ? moved : undefined;
  }

  forgetMoved(group: number): void {
    const failed = this.#groups.get(group)?.failed;
    if (failed === undefined) {
      return;
    }
    this.#bytes -= failed.bytes;
    failed.moved = undefined;
    this.#bytes += failed.bytes;
  }

  /**
   * The attempts of a group, oldest first. The older ones are a sample, so they give medians but no
   * rates.
   */
  of(group: number): RecordedAttempt[] {
    return this.#groups.get(group)?.rounds.flat() ?? [];
  }

  remove(group: number): void {
    this.#bytes -= this.#groups.get(group)?.bytes ?? 0;
    this.#groups.delete(group);
  }

  clear(): void {
    this.#groups.clear();
    this.#stalledAt = 0;
    this.#bytes = 0;
  }

  /** Forgets the groups whose last attempt has expired. */
  expire(now: number): void {
    this.#forgetWhile(({ lastAt }) => now - lastAt >= attemptsKeptMs);
  }

  /**
   * Copies the history of a group. `connected` are the workers that wait or have leases. They may
   * have no attempt yet. `share` is the part of a full history's attempts that is wanted.
   */
  report(group: number, connected: Iterable<WorkerIdentity>, now: number, share = 1): WorkerReport {
    const own = this.#groups.get(group) ?? new GroupAttempts();
    const present = distinctWorkers(connected);
    const counted = [...own.workers].filter(([, { lastAt }]) => now - lastAt < attemptsKeptMs);
    const workers = counted.map(([key, { ackedAttempts: _, ...totals }]) => ({
      ...totals,
      isConnected: present.delete(key),
    }));
    const none = { since: now, lastAt: now, acks: 0, failures: 0, runMs: 0 };
    for (const { user, consumer, process } of [...present.values()].slice(0, groupLimits.workers)) {
      workers.push({ ...none, user, consumer, process, isConnected: true });
    }
    if (share === 0) {
      return { workers };
    }
    const indexes = new Map(counted.map(([, worker], index) => [worker, index]));
    const { rounds: chosen, droppedUntil } = own.latest(share);
    const rounds = chosen.map((round) =>
      round
        .filter(({ endedAt }) => now - endedAt < attemptsKeptMs)
        .map((attempt) => ({ ...attempt, worker: indexes.get(attempt.worker)! })),
    );
    const causes = Array.from(own.causes.values(), (cause) => ({ ...cause }));
    return { workers, recent: { rounds, causes, droppedUntil } };
  }

  /** Gets a group's record for a change. `#close` must follow. */
  #open(group: number): GroupAttempts {
    const known = this.#groups.get(group);
    const own = known ?? new GroupAttempts();
    if (own !== this.#lastGroup) {
      this.#groups.delete(group);
      this.#groups.set(group, own);
      this.#lastGroup = own;
    }
    this.#bytes -= known?.bytes ?? 0;
    return own;
  }

  #close(own: GroupAttempts, now: number): void {
    this.#bytes += own.bytes;
    if (this.#bytes > attemptBytesMax) {
      this.#evictToFit(now);
    }
  }

  #evictToFit(now: number): void {
    const isTooLarge = () => this.#bytes > bytesAfterCut;
    this.#forgetWhile(() => isTooLarge() && this.#groups.size > groupsSharing);
    for (let fraction = 1; fraction >= 1 / 8 && isTooLarge(); fraction /= 2) {
      for (const own of this.#groups.values()) {
        this.#bytes -= own.bytes;
        own.thin(now, fraction);
        this.#bytes += own.bytes;
      }
    }
    this.#forgetWhile(isTooLarge);
  }

  /** Forgets groups, the one that was used longest ago first. */
  #forgetWhile(test: (own: GroupAttempts) => boolean): void {
    for (const [group, own] of this.#groups) {
      if (!test(own)) {
        return;
      }
      this.remove(group);
    }
  }
}

/** Copies a text, because a slice would keep the whole error with its stack in memory. */
const copyOf = (text: string): string => [...text].join('');

function distinctWorkers(all: Iterable<WorkerIdentity>): Map<string, WorkerIdentity> {
  const workers = new Map<string, WorkerIdentity>();
  let last: WorkerIdentity | undefined;
  for (const worker of all) {
    if (last === undefined || !isSameWorker(last, worker)) {
      workers.set(workerKey(worker), worker);
    }
    last = worker;
  }
  return workers;
}
