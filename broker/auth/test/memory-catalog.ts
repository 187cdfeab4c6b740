import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import type { BrokerError } from '../../core/broker-error.ts';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import type { CatalogWriter } from '../auth-dependencies.ts';

/**
 * An in-memory catalog with the real state machine. Entries commit in order, one event loop tick
 * after the append.
 */
export class MemoryCatalog implements CatalogWriter {
  readonly state = new CatalogState();
  readonly log: IEntry[] = [];
  readonly #uncommitted: (() => void)[] = [];
  #end = 0;
  #held = false;
  #failure: BrokerError | undefined;

  constructor(clusterId = 'test-cluster') {
    this.#apply({ clusterDefined: { id: clusterId, partitions: 4 } });
  }

  /** Makes every append fail with this error. `undefined` ends the failures. */
  failWith(failure: BrokerError | undefined): void {
    this.#failure = failure;
  }

  append(entry: IEntry): Promise<number> {
    if (this.#failure) {
      return Promise.reject(this.#failure);
    }
    const bytes = Entry.encode(entry).finish();
    return new Promise((resolve) => {
      this.#uncommitted.push(() => resolve(this.#apply(Entry.decode(bytes))));
      setImmediate(() => this.#held || this.#commit());
    });
  }

  async catchUp(): Promise<void> {}

  /** Pauses commits. Returns a function that resumes them. */
  hold(): () => void {
    this.#held = true;
    return () => {
      this.#held = false;
      this.#commit();
    };
  }

  /** Number of entries that are appended but not committed. */
  get uncommitted(): number {
    return this.#uncommitted.length;
  }

  /** How many entries the log has. */
  get end(): number {
    return this.#end;
  }

  /** Commits an entry at once, as if another node had written it. */
  commitNow(entry: IEntry): number {
    return this.#apply(entry);
  }

  #commit(): void {
    for (const commit of this.#uncommitted.splice(0)) {
      commit();
    }
  }

  #apply(entry: IEntry): number {
    const offset = this.#end++;
    this.log.push(entry);
    this.state.apply(offset, entry);
    return offset;
  }
}
