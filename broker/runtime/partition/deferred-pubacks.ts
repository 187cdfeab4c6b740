import { sumOf } from '../../../proto/shared/sum.ts';
import type { AppendedEntries } from '../../core/log/partition-log.ts';
import type { Journal } from '../store/group-commit-journal.ts';
import { type After, afterOn, type Clock } from '../time/clock.ts';

/** More bytes than these are worth a commit of their own. */
const heldBytesMax = 16 * 1024;

/**
 * The newest entries of a leader, while they are only acks of MQTT subscribers that nothing waits
 * for. They go to the disk and to the followers in one batch with the partition's next entries, so
 * no replica syncs for them alone. Any other transaction of this node also takes them along.
 */
export class DeferredPubacks {
  readonly #journal: Journal;
  readonly #clock: Clock;
  readonly #after: After;
  readonly #write: (batch: AppendedEntries) => void;
  #batch: AppendedEntries | undefined;
  /** The monotonic time at which the held entries are written. */
  #dueAt = Number.POSITIVE_INFINITY;
  #stopTimer: (() => void) | undefined;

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
    if (waitMs === 0 || sumOf(batch.entries, ({ length }) => length) > heldBytesMax) {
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

  /** Writes the held entries if a request may wait for them without appending an entry itself. */
  releaseFor({ type, mayWait }: { readonly type?: unknown; readonly mayWait?: unknown }): void {
    if (type === 'handOver' || (type === 'settle' && !mayWait)) {
      this.release();
    }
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
