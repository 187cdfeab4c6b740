// A job that is older than the history is deleted soon after its end. A page that polls it must
// still see that end.
import { limits } from '../../../proto/limits.ts';
import { historyStartOf } from '../../core/log/history-start.ts';
import type { MovedTo } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';

interface Search {
  /** The newest job that was seen with the id, if there was one. */
  readonly offset: number | undefined;
  /** The commit position at which the search began. */
  readonly at: number;
  /** The history below this offset has no newer job with the id. */
  readonly searchedBelow: number;
}

/**
 * A leader's memory of the jobs that `status` and `find` were asked for. The oldest are
 * forgotten first.
 */
class PolledJobCache {
  /** The log entries of messages that are older than the history, by offset. */
  readonly #entries = new Map<number, Uint8Array>();
  #bytes = 0;
  /** The last search for each queue and dedup id. */
  readonly #found = new Map<string, Search>();
  /** The copies of deleted jobs, by offset. Undefined for a job that has not moved. */
  readonly moves = new Map<number, MovedTo | undefined>();

  entry(offset: number): Uint8Array | undefined {
    return this.#entries.get(offset);
  }

  keepEntry(offset: number, bytes: Uint8Array): void {
    if (this.#entries.has(offset) || bytes.length > limits.polledJobs.bytesMax) {
      return;
    }
    // The copy lets the buffer of the read be freed.
    this.#entries.set(offset, new Uint8Array(bytes));
    this.#bytes += bytes.length;
    for (const [oldest, { length }] of this.#entries) {
      if (
        this.#bytes <= limits.polledJobs.bytesMax &&
        this.#entries.size <= limits.polledJobs.max
      ) {
        break;
      }
      this.#entries.delete(oldest);
      this.#bytes -= length;
    }
  }

  /** The last search for an id. Undefined unless the history would still show any newer job. */
  lastSearch(log: QuerySource['log'], group: number, dedupId: string): Search | undefined {
    const found = this.#found.get(`${group}/${dedupId}`);
    return found !== undefined && found.at >= historyStartOf(log) ? found : undefined;
  }

  keepSearch(group: number, dedupId: string, search: Search): void {
    setNewest(this.#found, `${group}/${dedupId}`, search);
  }

  keepMove(offset: number, movedTo: MovedTo | undefined): void {
    setNewest(this.moves, offset, movedTo);
  }
}

/** Sets a value, and forgets the oldest one beyond the limit. */
function setNewest<Key, Value>(map: Map<Key, Value>, key: Key, value: Value): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > limits.polledJobs.max) {
    map.delete(map.keys().next().value!);
  }
}

const memories = new WeakMap<object, PolledJobCache>();

/** The polled jobs of a partition. Undefined on a follower. */
export function polledJobCacheOf({ leader }: QuerySource): PolledJobCache | undefined {
  return leader && memories.getOrInsertComputed(leader, () => new PolledJobCache());
}
