// A job that is older than the history is deleted soon after its end. A page that polls it must still see that end.
import { limits } from '../../../proto/limits.ts';
import { firstKept, type QuerySource } from './query-source.ts';

/** A leader's memory of the unfinished jobs that `status` and `find` were asked for. The oldest are forgotten first. */
class PolledJobs {
  /** The log entries of messages that are older than the history, by offset. */
  readonly #entries = new Map<number, Uint8Array>();
  #bytes = 0;
  /** For each queue and dedup id: the newest job, and the commit position at which it was the newest. */
  readonly #found = new Map<string, { readonly offset: number; readonly at: number }>();

  entry(offset: number): Uint8Array | undefined {
    return this.#entries.get(offset);
  }

  keepEntry(offset: number, bytes: Uint8Array): void {
    if (this.#entries.has(offset) || bytes.length > limits.polledJobs.bytesMax) return;
    // The copy lets the buffer of the read be freed.
    this.#entries.set(offset, new Uint8Array(bytes));
    this.#bytes += bytes.length;
    for (const [oldest, { length }] of this.#entries) {
      if (this.#bytes <= limits.polledJobs.bytesMax && this.#entries.size <= limits.polledJobs.max) break;
      this.#entries.delete(oldest);
      this.#bytes -= length;
    }
  }

  /** The job that was found last for an id. Undefined unless the history would still show any newer one. */
  lastFound(log: QuerySource['log'], group: number, dedupId: string): number | undefined {
    const found = this.#found.get(`${group}/${dedupId}`);
    return found !== undefined && found.at >= firstKept(log) ? found.offset : undefined;
  }

  keepFound(group: number, dedupId: string, offset: number, at: number): void {
    const key = `${group}/${dedupId}`;
    this.#found.delete(key);
    this.#found.set(key, { offset, at });
    if (this.#found.size > limits.polledJobs.max) this.#found.delete(this.#found.keys().next().value!);
  }
}

const memories = new WeakMap<object, PolledJobs>();

/** The polled jobs of a partition. Undefined on a follower. */
export function polledJobsOf({ leader }: QuerySource): PolledJobs | undefined {
  if (leader !== undefined && !memories.has(leader)) memories.set(leader, new PolledJobs());
  return leader && memories.get(leader);
}
