// Ends the permission checks on the filters that a subscription has lost.
//
// A change of filters keeps the backlog. If only today's filters counted, an owner whose permission
// was revoked could have the subscription narrowed, and then read the old messages. So the catalog
// keeps each removed filter as a *former filter*, and reading needs permission to those too
// (`topicRefusal`). They cannot stay for ever: revoking a grant that the subscription no longer
// needs would stop it. So the catalog's leader asks the partitions, and forgets the former filters
// once no message from before the last change is left.

import { type SubscriptionRecord, versionBumpEntry } from '../../core/catalog/catalog-record.ts';
import type { CatalogService } from '../catalog-service.ts';
import { ignoreRefusal } from '../topics/retry-temporary-errors.ts';

const checkIntervalMs = 5_000;

export class FormerFilterCleaner {
  readonly #catalog: CatalogService;
  #checkAt = 0;

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
  }

  tick(): void {
    const { runtime } = this.#catalog;
    if (runtime.steadyNow < this.#checkAt || !runtime.catalog.isServing) {
      return;
    }
    this.#checkAt = Number.POSITIVE_INFINITY;
    // The next check repeats a failed one.
    void Promise.allSettled([this.check()]).then(() => {
      this.#checkAt = runtime.steadyNow + checkIntervalMs;
    });
  }

  /** Forgets the former filters of each subscription that holds no message of them. */
  async check(): Promise<void> {
    const { subscriptions } = this.#catalog.state;
    const narrowed = [...subscriptions.values()].filter(({ formerFilters }) => formerFilters);
    for (const record of narrowed) {
      await this.#forgetIfDrained(record).catch(ignoreRefusal);
    }
  }

  async #forgetIfDrained(record: SubscriptionRecord): Promise<void> {
    const { id: group, catalogOffset: definedAt, filter, filters = [filter] } = record;
    const ports = this.#catalog.ports.ofRecord(record);
    const responses = await Promise.all(
      ports.map((port) => port.query({ type: 'holdsEarlierMessages', group, definedAt })),
    );
    if (responses.some(({ holdsAny }) => holdsAny)) {
      return;
    }
    // The catalog ignores this entry if the subscription has changed meanwhile.
    const { groupDefined } = versionBumpEntry(record);
    await this.#catalog.append({ groupDefined: { ...groupDefined, filters, formerFilters: [] } });
  }
}
