// A leader's memory of the failed messages of one group. It is part of the attempt history.
import type { Lease } from '../../dispatch/leases/lease.ts';
import type { LeaseClaim } from '../../dispatch/leases/lease-token.ts';
import type { StateRow } from '../../groups/message-state-table.ts';

/**
 * The acks that came after their leases had run out. The times describe the slowest of these jobs,
 * in ms.
 */
export interface LateAcks {
  readonly count: number;
  /** The date of the last one. */
  readonly lastAt: number;
  readonly runMs: number;
  readonly leaseMs: number;
}

/** The dead letters that have left by `deadTo`. `letters` has the newest ones. */
export interface MovedLetters {
  count: number;
  /** The date of the last move, in ms. */
  lastAt: number;
  readonly letters: StateRow[];
}

/** A message's failed attempt. `isDead` if it made the message a dead letter. */
interface Failure {
  readonly cause: string;
  readonly isDead: boolean;
}

/** The most entries of each table, and the heap that one takes, roughly. */
const entries = { max: 1_000, bytes: 100 };

/**
 * Late acks are reported for this long after the last one, or for three times the job's run time.
 */
const lateAcksKeptMs = 5 * 60_000;

export const isRecent = ({ lastAt, runMs }: LateAcks, now: number): boolean =>
  now - lastAt < Math.max(lateAcksKeptMs, 3 * runMs);

export class FailedMessages {
  lateAcks: LateAcks | undefined;
  moved: MovedLetters | undefined;
  /** The last failure of each message that was not acked since, by offset. */
  readonly #failures = new Map<number, Failure>();
  /** The leases that ran out, by nonce. */
  readonly #expired = new Map<
    number,
    { readonly startedAt: number; readonly leaseMs: number; isAcked?: true }
  >();

  get bytes(): number {
    return (
      entries.bytes * (this.#failures.size + this.#expired.size + (this.moved?.letters.length ?? 0))
    );
  }

  get awaitsLateAcks(): boolean {
    return this.#expired.size > 0;
  }

  add({ offset, nonce, grantedAt, deadline, settling }: Lease, failure: Failure): void {
    setNewest(this.#failures, offset, failure, entries.max);
    if (settling?.action !== 'expire' || grantedAt === undefined) {
      return;
    }
    setNewest(
      this.#expired,
      nonce,
      { startedAt: grantedAt, leaseMs: deadline - grantedAt },
      entries.max,
    );
  }

  /** Forgets a message that was acked, and returns its last failure. */
  takeFailure(offset: number): Failure | undefined {
    const failure = this.#failures.get(offset);
    this.#failures.delete(offset);
    return failure;
  }

  /** Counts an ack, if its lease has run out, and the node has not stalled during its job. */
  recordLateAck({ nonce }: LeaseClaim, stalledAt: number, now: number): void {
    const expired = this.#expired.get(nonce);
    if (expired === undefined || expired.isAcked || expired.startedAt < stalledAt) {
      return;
    }
    expired.isAcked = true;
    const job = { runMs: now - expired.startedAt, leaseMs: expired.leaseMs };
    const earlier = this.lateAcks && isRecent(this.lateAcks, now) ? this.lateAcks : undefined;
    const { runMs, leaseMs } = earlier && earlier.runMs > job.runMs ? earlier : job;
    this.lateAcks = { count: (earlier?.count ?? 0) + 1, lastAt: now, runMs, leaseMs };
  }

  /** Forgets the late acks if a job was acked in time, although it ran longer than their lease. */
  recordAckInTime({ nonce, grantedAt }: Lease, now: number): void {
    if (this.lateAcks === undefined || this.#expired.has(nonce)) {
      return;
    }
    if (now - (grantedAt ?? now) > this.lateAcks.leaseMs) {
      this.lateAcks = undefined;
    }
  }

  addMoved(letters: readonly StateRow[], now: number): void {
    this.moved ??= { count: 0, lastAt: now, letters: [] };
    this.moved.count += letters.length;
    this.moved.lastAt = now;
    this.moved.letters.push(...letters);
    this.thin(1);
  }

  /** Keeps the newest entries, up to this fraction of the limit. */
  thin(fraction: number): void {
    const max = entries.max * fraction;
    keepNewest(this.#failures, max);
    keepNewest(this.#expired, max);
    this.moved?.letters.splice(0, this.moved.letters.length - max);
  }
}

export function setNewest<Key, Value>(
  map: Map<Key, Value>,
  key: Key,
  value: Value,
  max: number,
): void {
  map.delete(key);
  map.set(key, value);
  keepNewest(map, max);
}

export function keepNewest<Key>(map: Map<Key, unknown>, max: number): void {
  while (map.size > max) {
    map.delete(map.keys().next().value!);
  }
}
