import { filtersOf } from '../../../proto/shared/text/topics/subscription-filters.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { GroupRecord, TopicRecord } from '../../core/catalog/catalog-record.ts';
import { fromStoredTopicOptions } from '../../core/topics/topic-dedup-window.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import type { CatalogService, ResourceKind } from '../catalog-service.ts';
import { definitionSeenBy } from '../groups/definition-seen-by.ts';
import { ignoreRefusal } from '../topics/retry-temporary-errors.ts';
import { fromGroupOptions } from './resource-views.ts';
import type { DefinitionView } from './view-types.ts';

/** How long to wait for the catalog's leader. After that, this node's replica must do. */
const catchUpMs = 1_000;

/**
 * Returns the definition of a queue, subscription or topic. It asks no data partition, so a client
 * can start while some are unavailable.
 */
export async function readDefinition(
  catalog: CatalogService,
  actor: Actor,
  kind: ResourceKind,
  name: string,
): Promise<DefinitionView> {
  const { runtime, ports } = catalog;
  catalog.mustServe();
  await withinTime(runtime.after, catchUpMs, catalog.catchUp().catch(ignoreRefusal));

  const found = await catalog.retryIfOutdated(() => catalog.find(actor, 'see', kind, name));
  const record: GroupRecord | TopicRecord = definitionSeenBy(runtime, actor, found);
  return {
    name: record.name,
    id: record.id,
    owner: record.owner,
    partitions: ports.ofRecord(record).map(({ partition }) => partition),
    ...(record.kind === 'subscription' && { filter: record.filter, filters: filtersOf(record) }),
    options:
      record.kind === 'topic'
        ? fromStoredTopicOptions(record.options)
        : fromGroupOptions(record.kind, record.options),
  };
}
