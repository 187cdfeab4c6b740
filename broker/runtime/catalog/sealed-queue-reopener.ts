import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { versionBumpEntry } from '../../core/catalog/catalog-record.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';

/**
 * A queue that was closed to sends for a "delete if empty" reopens after this time if it still
 * exists.
 */
const sealMs = 10_000;
const checkIntervalMs = 1_000;

/**
 * Reopens queues that were sealed (closed to sends) for a "delete if empty" that never finished,
 * for example because the deleting node died. It writes the queue's definition to the catalog
 * again, which voids a late deletion.
 */
export class SealedQueueReopener {
  readonly #hosted: Pick<HostedPartitions, 'catalog' | 'data'>;
  readonly #appendToCatalog: (entry: IEntry) => Promise<number>;
  /** Ids of the queues that are being reopened to sends after an unfinished deletion. */
  readonly #ending = new Set<number>();
  #checkAt = 0;

  constructor(
    hosted: Pick<HostedPartitions, 'catalog' | 'data'>,
    appendToCatalog: (entry: IEntry) => Promise<number>,
  ) {
    this.#hosted = hosted;
    this.#appendToCatalog = appendToCatalog;
  }

  /**
   * Reopens queues that an unfinished deletion left closed. `steadyNow` is monotonic time, and
   * `now` is the date.
   */
  tick(steadyNow: number, now: number): void {
    if (steadyNow < this.#checkAt) {
      return;
    }
    this.#checkAt = steadyNow + checkIntervalMs;
    for (const { isServing, log } of this.#hosted.data) {
      if (isServing) {
        for (const group of log.state.sealed) {
          this.#check(group, now);
        }
      }
    }
  }

  #check({ id, seal }: DeliveryGroup, now: number): void {
    if (seal === undefined || now - seal.at < sealMs || this.#ending.has(id)) {
      return;
    }
    const record = this.#hosted.catalog.log.state.groupById(id);
    // The queue was removed or changed, which ends the seal anyway. Or this node's catalog is
    // behind, and a later tick checks again.
    if (record?.catalogOffset !== seal.definedAt) {
      return;
    }
    this.#ending.add(id);
    const done = () => this.#ending.delete(id);
    // A failed append is retried at a later tick.
    this.#appendToCatalog(versionBumpEntry(record)).then(done, done);
  }
}
