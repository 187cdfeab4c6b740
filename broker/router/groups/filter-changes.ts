// Checks the filters of a request, and builds the catalog entry that changes them.

import { limits } from '../../../proto/limits.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import {
  areSameFilters,
  type FilterFields,
  filterChangeProblem,
  filtersOf,
  filtersProblem,
} from '../../../proto/shared/text/topics/subscription-filters.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import { ownerAsActor, requireReadAll } from '../../core/catalog/access/resource-access.ts';
import type { SubscriptionRecord, TopicRecord } from '../../core/catalog/catalog-record.ts';
import type { CatalogState } from '../../core/catalog/catalog-state.ts';
import { shareOwner } from '../../core/groups/group-definition.ts';
import { formatLevels, parseFilter } from '../../core/routing/topic-filter.ts';
import { invalidField } from '../input-checks.ts';

/** Returns a request's filters in canonical form, each once. Throws `invalid_filter`. */
export function checkFilters({ filter, filters }: FilterFields): FilterFields {
  if (filters !== undefined && !Array.isArray(filters)) {
    throw invalidField('filters', 'is not a list');
  }
  const inList = (one: unknown, index: number) => canonical(one, `Check filter ${index + 1}.`);
  const checked = {
    filter: filter === undefined ? undefined : canonical(filter),
    filters: filters && [...new Set(filters.map(inList))],
  };
  refuseIf(filtersProblem(checked));
  return checked;
}

function canonical(filter: unknown, detail?: string): string {
  const levels = typeof filter === 'string' ? parseFilter(filter) : undefined;
  if (levels === undefined) {
    throw new BrokerError('invalid_filter', detail === undefined ? {} : { detail });
  }
  return formatLevels(levels);
}

function refuseIf(detail: string | undefined): void {
  if (detail !== undefined) {
    throw new BrokerError('invalid_filter', { detail });
  }
}

/**
 * Adds a change of filters to an entry that changes a subscription's options. `wanted` comes from
 * `checkFilters`. The same set in another order is no change.
 */
export function withFilters(
  entry: IEntry,
  catalog: CatalogState,
  actor: Actor,
  before: SubscriptionRecord,
  wanted: FilterFields,
): IEntry {
  const filters = [...filtersOf(wanted)];
  if (areSameFilters(filtersOf(before), filters)) {
    return entry;
  }
  if (before.owner === shareOwner) {
    refuseIf('The filter of a $share group is the one that its MQTT clients subscribe to.');
  }
  refuseIf(filterChangeProblem(filtersOf(before), wanted));

  const topic = catalog.topics.get(firstLevel(before.filter))!;
  requireMayChange(catalog, actor, before, topic, filters);
  const change = {
    filter: filters[0]!,
    filters,
    formerFilters: formerFiltersAfter(before, topic, filters),
    // The checks and the former filters hold only for this version.
    ifDefinedAt: before.catalogOffset,
  };
  return { groupDefined: { ...entry.groupDefined, ...change } };
}

/** Throws unless the actor may read the old and the new filters, and the owner the new ones. */
function requireMayChange(
  catalog: CatalogState,
  actor: Actor,
  before: SubscriptionRecord,
  topic: TopicRecord,
  filters: readonly string[],
): void {
  const old = filtersOf(before).find((filter) => !may(actor, 'browse', topic, filter));
  if (old !== undefined) {
    const detail = `Changing the filters needs permission to consume the old ones too, such as ${old}. Ask the topic's owner or an admin.`;
    throw new BrokerError('forbidden', { detail });
  }
  requireReadAll(actor, topic, filters);

  const owner = ownerAsActor(catalog, before);
  const denied = filters.find((filter) => !may(owner, 'browse', topic, filter));
  if (denied !== undefined) {
    const detail = `The subscription's owner, ${before.owner}, may not consume ${denied}. Give ${before.owner} a grant for it first.`;
    throw new BrokerError('forbidden', { detail });
  }
}

/** The removed filters whose messages may be in the backlog after a change. */
function formerFiltersAfter(
  before: SubscriptionRecord,
  topic: TopicRecord,
  filters: readonly string[],
): string[] {
  // Only an adoption can make a public topic private.
  if (!topic.options.private && !topic.automatic) {
    return [];
  }
  const all = new Set([...(before.formerFilters ?? []), ...filtersOf(before)]);
  const former = [...all.difference(new Set(filters))];
  if (former.length > limits.formerFiltersMax) {
    const detail = `The subscription may hold messages of more than ${limits.formerFiltersMax} removed filters (formerFiltersMax). Consume or purge its messages and dead letters, and try again a few seconds later.`;
    throw new BrokerError('limit_reached', { detail });
  }
  return former;
}
