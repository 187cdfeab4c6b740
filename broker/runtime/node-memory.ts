import { getHeapStatistics } from 'node:v8';
import { limits } from '../../proto/limits.ts';
import type { CatalogFold } from '../core/catalog/catalog-fold.ts';
import { payerOf } from '../core/catalog/catalog-record.ts';
import type { GroupFold } from '../core/group/group-fold.ts';
import { Budget, Tally } from '../core/memory/budget.ts';

/** How often the indexes of retained messages are measured. */
const measureMs = 250;

/** Creates a budget that is a part of this process's heap limit, but has at most `bytesMax`. */
function partOfHeap(name: string, part: number, bytesMax = Number.POSITIVE_INFINITY, stored?: () => Tally): Budget {
  return new Budget(name, Math.min(getHeapStatistics().heap_size_limit * part, bytesMax), stored);
}

/** The budgets for the memory that users can make a node hold. The last four count mostly payloads, which lie outside the heap. */
export class NodeMemory {
  readonly connections = partOfHeap('connections', 0.3);
  readonly definitions = partOfHeap('definitions', 0.2, undefined, () => this.#catalog?.().bytes ?? new Tally());
  readonly retained = partOfHeap('retained', 0.08, undefined, () => this.#retained);
  readonly uploads = partOfHeap('uploads', 0.15, limits.bodiesBytesMax);
  readonly feeds = partOfHeap('feeds', 0.05, limits.feedsBytesMax);
  readonly queued = partOfHeap('queued', 0.07, limits.mqttQueuedBytesMax);
  readonly uncommitted = partOfHeap('uncommitted', 0.02, limits.mqttUncommittedBytesMax);
  readonly #catalog: (() => CatalogFold) | undefined;
  #retained = new Tally();
  #measureAt = 0;

  constructor(catalog?: () => CatalogFold) {
    this.#catalog = catalog;
  }

  /** Sums the indexes of retained messages by the topics' owners, and tells each index which topics may grow. */
  tick(partitions: readonly { readonly log: { readonly fold: GroupFold } }[], now: number): void {
    if (now < this.#measureAt) return;
    this.#measureAt = now + measureMs;
    const ownerOf = (topic: number) => payerOf(this.#catalog?.().topicById(topic));
    this.#retained = new Tally();
    for (const { retained } of partitions.map(({ log }) => log.fold)) {
      for (const [topic, bytes] of retained.sizes()) this.#retained.add(ownerOf(topic), bytes);
      retained.mayGrow = (topic) => this.retained.hasRoom(ownerOf(topic));
    }
  }
}
