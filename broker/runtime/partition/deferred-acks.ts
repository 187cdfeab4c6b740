import { sumOf } from '../../../proto/shared/sum.ts';
import type { AppendedEntries } from '../../core/log/partition-log.ts';
import type { Journal } from '../store/group-commit-journal.ts';
import { type After, afterOn, type Clock } from '../time/clock.ts';

/** More bytes than these are worth a commit of their own. */
const heldBytesMax = 16 * 1024;

/**
 * Lets a job cost one sync instead of two.
 *
 * A worker starts its next job without the response to its ack, and an MQTT subscriber gets no
 * response at all. So the leader holds such acks in memory, for at most `limits.ackWaitMs`. They go
 * to the disk and to the followers with the partition's next entries, or with any other transaction
 * of this node. An ack is still confirmed only after its commit.
 *
 * Three parties can know that something waits for an ack, and then it is not held. The client marks
 * the acks that its program does not wait for (settler.ts). The core knows whether a key or a limit
 * depends on them (settle-leases.ts). And this class knows of the calls that wait for a job's end.
 */
export class DeferredAcks {
  readonly #journal: Journal;
  readonly #clock: Clock;
  readonly #after: After;
  readonly #write: (batch: AppendedEntries) => void;
  #batch: AppendedEntries | undefined;
  /** The monotonic time at which the held entries are written. */
  #dueAt = Number.POSITIVE_INFINITY;
  #stopTimer: (() => void) | undefined;
  #suspensions = 0;

  constructor(
    { journal, clock }: { readonly journal: Journal; readonly clock: Clock },
    write: (batch: AppendedEntries) => void,
  ) {
    this.#journal = journal;
    this.#clock = clock;
    this.#after = afterOn(clock);
    this.#write = write;
  }

  /** Writes the leader's next entries within `waitMs`, together with the held ones. */
  append(next: AppendedEntries, waitMs = 0): void {
    const batch = this.#batch === undefined ? next : joined(this.#batch, next);
    const mayWait = waitMs > 0 && this.#suspensions === 0;
    if (!mayWait || sumOf(batch.entries, ({ length }) => length) > heldBytesMax) {
      this.forget();
      this.#write(batch);
      return;
    }

    this.#batch = batch;
    this.#journal.beforeTransaction.set(this, this.release);
    const dueAt = this.#clock.steady() + waitMs;
    if (dueAt < this.#dueAt) {
      this.#dueAt = dueAt;
      this.#stopTimer?.();
      this.#stopTimer = this.#after(waitMs, this.release);
    }
  }

  /**
   * Writes the held entries if an input may wait for them without appending an entry itself. A
   * worker that stops cancels its receive, and then waits for its acks.
   */
  releaseFor({ type, mayWait }: { readonly type?: unknown; readonly mayWait?: unknown }): void {
    if (type === 'handOver' || type === 'cancelReceive' || (type === 'settle' && !mayWait)) {
      this.release();
    }
  }

  /** Writes the held entries, and holds no others until the result is disposed of. */
  suspend(): Disposable {
    this.release();
    this.#suspensions += 1;
    return { [Symbol.dispose]: () => this.#suspensions-- };
  }

  /** Writes the held entries now. */
  readonly release = (): void => {
    const batch = this.#batch;
    if (batch !== undefined) {
      this.forget();
      this.#write(batch);
    }
  };

  /** Drops the held entries. The caller refuses their requests, and their nodes retry. */
  forget(): void {
    if (this.#batch === undefined) {
      return;
    }
    this.#batch = undefined;
    this.#dueAt = Number.POSITIVE_INFINITY;
    this.#stopTimer?.();
    this.#journal.beforeTransaction.delete(this);
  }
}

function joined(first: AppendedEntries, second: AppendedEntries): AppendedEntries {
  return {
    ...first,
    entries: [...first.entries, ...second.entries],
    streams: [...first.streams, ...second.streams],
  };
}
