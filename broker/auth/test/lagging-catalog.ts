import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import type { CatalogWriter } from '../auth-dependencies.ts';
import type { MemoryCatalog } from './memory-catalog.ts';

/** A follower's catalog. It sees committed entries only when it catches up or writes. */
export class LaggingCatalog implements CatalogWriter {
  readonly state = new CatalogState();
  /** Makes the leader unreachable. */
  isUnavailable = false;
  catchUps = 0;
  readonly #leader: MemoryCatalog;
  #end = 0;

  constructor(leader: MemoryCatalog) {
    this.#leader = leader;
    this.#follow();
  }

  async append(entry: IEntry): Promise<number> {
    if (this.isUnavailable) {
      throw new BrokerError('catalog_unavailable');
    }
    const offset = await this.#leader.append(entry);
    this.#follow();
    return offset;
  }

  async catchUp(): Promise<void> {
    this.catchUps += 1;
    if (this.isUnavailable) {
      throw new BrokerError('catalog_unavailable');
    }
    this.#follow();
  }

  #follow(): void {
    for (const entry of this.#leader.log.slice(this.#end)) {
      this.state.apply(this.#end++, entry);
    }
  }
}
