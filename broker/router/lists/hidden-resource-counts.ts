// Finds the things that a caller may not see, so that responses can count them. A count never
// depends on a searched name or owner, because repeated searches would then reveal those.
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { isVisibleTo, withTopicPrivacy } from '../../core/catalog/access/resource-access.ts';
import type { GroupRecord, TopicRecord } from '../../core/catalog/catalog-record.ts';
import { topicOfFilter } from '../../core/routing/topic-filter.ts';
import type { CatalogService, RecordOf, ResourceKind } from '../catalog-service.ts';
import type { TopicView } from './view-types.ts';

/** Lists the queues, topics or subscriptions that the actor may not see. */
export function hiddenRecords<K extends ResourceKind>(
  catalog: CatalogService,
  actor: Actor,
  kind: K,
  isShown = isVisibleTo(catalog.state, actor),
): RecordOf<K>[] {
  if (actor.admin && !actor.scope) {
    return [];
  }
  const candidates = actor.scope
    ? catalog.records(kind).sorted()
    : (privateRecords(catalog, kind) as RecordOf<K>[]);
  return candidates.filter((record) => !isShown(record));
}

/** Adds to each topic the number of its subscriptions that the actor may not see. */
export function withHiddenSubscriptions(
  catalog: CatalogService,
  actor: Actor,
  topics: readonly TopicView[],
): TopicView[] {
  const hidden = hiddenRecords(catalog, actor, 'subscription');
  const byTopic = Map.groupBy(hidden, ({ filter }) => topicOfFilter(filter.split('/')));
  const countOf = (topic: string | undefined) => byTopic.get(topic)?.length ?? 0;

  return topics.map((topic) => {
    // A filter that begins with a wildcard leaves out private topics.
    const byWildcard = topic.options.private ? 0 : countOf(undefined);
    return { ...topic, hiddenSubscriptions: countOf(topic.name) + byWildcard };
  });
}

/**
 * Whether the actor may learn the number of receivers of an address, or of `TOPIC/#`. The count for
 * one address can reveal that a device is online, so it needs a permission for that address.
 */
export function mayCountReceivers(
  { state }: CatalogService,
  actor: Actor,
  address: string,
): boolean {
  const topic = state.topics.get(firstLevel(address));
  if (topic === undefined) {
    return false;
  }
  if (address === `${topic.name}/#`) {
    return may(actor, 'see', topic);
  }
  return may(actor, 'send', topic, address) || may(actor, 'browse', topic, address);
}

const privateCache = new WeakMap<
  object,
  { readonly version: number; readonly found: (GroupRecord | TopicRecord)[] }
>();

/**
 * Lists the private queues, topics or subscriptions. Cached, because each open terminal UI asks
 * once a second.
 */
function privateRecords(catalog: CatalogService, kind: ResourceKind) {
  const records = catalog.records(kind);
  const { highWatermark: version, state } = catalog.runtime.catalog.log;
  if (privateCache.get(records)?.version !== version) {
    const found = records
      .sorted()
      .filter((record) => withTopicPrivacy(state, record).options.private);
    privateCache.set(records, { version, found });
  }
  return privateCache.get(records)!.found;
}
