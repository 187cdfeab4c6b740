import { storedActor } from '../../core/catalog/access/resource-access.ts';
import { filterOf, type MqttSessionRecord } from '../../core/mqtt/mqtt-session-record.ts';
import type { MqttTopicService } from './mqtt-topic-service.ts';
import type { SessionCatalogWriter } from './session-catalog-writer.ts';

/** The filters that one tick compares, so that many sessions do not stall the node. */
const filtersPerTick = 2_000;

/**
 * Keeps the routes of persistent MQTT sessions in line with their users' address grants, also while
 * the clients are offline. Only the catalog's leader does this. Delivery checks the permissions
 * again, so a late update reveals nothing.
 */
export class SessionRouteUpdater {
  readonly #log: SessionCatalogWriter;
  readonly #topics: Pick<MqttTopicService, 'routesOf'>;
  /** The version of the permissions with which each session was last compared. */
  readonly #compared = new WeakMap<MqttSessionRecord, object>();
  #pass: Iterator<MqttSessionRecord> | undefined;
  /** The end of the catalog when the last pass began. */
  #passFrom = -1;

  constructor(log: SessionCatalogWriter, topics: Pick<MqttTopicService, 'routesOf'>) {
    this.#log = log;
    this.#topics = topics;
  }

  tick(): void {
    const { isServing, log } = this.#log.runtime.catalog;
    if (!isServing) {
      return;
    }
    if (this.#pass === undefined) {
      if (this.#passFrom === log.highWatermark) {
        return;
      }
      this.#passFrom = log.highWatermark;
      this.#pass = log.state.clients.values();
    }
    for (let work = 0; work < filtersPerTick && this.#pass !== undefined;) {
      const { value: record } = this.#pass.next();
      if (record === undefined) {
        this.#pass = undefined;
      } else {
        work +=
          this.#compared.get(record) === log.state.permissionsVersion
            ? 0.1
            : this.#update(record) + 1;
      }
    }
  }

  /**
   * Logs the routes of a session that differ from its permissions. Returns the number of filters
   * that it compared.
   */
  #update(record: MqttSessionRecord): number {
    const { catalog } = this.#log;
    const { id: session, epoch, version: ifVersion, user, token, client, filters } = record;
    this.#compared.set(record, catalog.permissionsVersion);
    const actor = storedActor(catalog, user, token ?? undefined, client);
    const added = filters.flatMap((stored) => {
      const routes =
        actor && stored.routes.length > 0 ? this.#topics.routesOf(actor, stored.filter) : [];
      // A filter without any permission keeps its routes. Without them it would count as one that
      // stores nothing.
      return routes.length === 0 || routes.join('\n') === stored.routes.join('\n')
        ? []
        : filterOf({ ...stored, routes });
    });
    if (added.length === 0 || !this.#log.runtime.memory.definitions.hasRoom(user)) {
      return filters.length;
    }
    this.#log.append({ clientSubscribed: { session, epoch, ifVersion, added } }).catch(() => {
      this.#compared.delete(record);
      this.#passFrom = -1;
    });
    return filters.length;
  }
}
