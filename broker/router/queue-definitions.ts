import { isShownTo } from '../core/catalog/allowed.ts';
import type { QueueRecord } from '../core/catalog/catalog-record.ts';
import type { Actor } from '../core/catalog/may.ts';
import type { Directory } from './directory.ts';
import type { ListNames, Page } from './lists/list-types.ts';
import { pageOfNames } from './lists/page-of-names.ts';
import type { QueueView } from './lists/view-types.ts';
import { groupView } from './lists/views.ts';

/** A queue without its counts and its webhook. */
export type QueueDefinition = Pick<QueueView, 'name' | 'id' | 'createdAt' | 'options'>;

/** Reads queues from this node's catalog. It calls no partition, so a protocol can use it for every message. */
export class QueueDefinitions {
  readonly #directory: Directory;
  readonly #views = new WeakMap<QueueRecord, QueueDefinition>();

  constructor(directory: Directory) {
    this.#directory = directory;
  }

  /** Returns a queue that the actor may see. Without `fresh`, a change through another node may be missing briefly. */
  async get(actor: Actor, name: string, { fresh = false } = {}): Promise<QueueDefinition> {
    const directory = this.#directory;
    if (fresh) await directory.catchUp();
    return this.#view(await directory.retryIfOutdated(() => directory.find(actor, 'see', 'queue', name)));
  }

  /** Lists the names of the queues that the actor may see. With `deadTo`, only those that move dead letters there. */
  async list(actor: Actor, query: ListNames & { readonly deadTo?: string }): Promise<Page<string>> {
    const directory = this.#directory;
    directory.mustServe();
    await directory.catchUp();
    const isShown = isShownTo(directory.catalog, actor);
    const isWanted = (queue: QueueRecord) => (!query.deadTo || queue.options.deadTo === query.deadTo) && isShown(queue);
    const { items, cursor } = pageOfNames(directory.records('queue'), query, isWanted);
    return { items: items.map(({ name }) => name), cursor };
  }

  #view(record: QueueRecord): QueueDefinition {
    if (!this.#views.has(record)) {
      const { webhook: _secret, ...shown } = record.options;
      const { name, id, createdAt, options } = groupView(this.#directory.ports, { ...record, options: shown }, []);
      this.#views.set(record, { name, id, createdAt, options });
    }
    return this.#views.get(record)!;
  }
}
