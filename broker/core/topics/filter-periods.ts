// A change of a subscription's filters applies to the messages after its entry. So today's filters
// do not say which earlier messages the subscription got. Its state cannot say it either: it knows
// only ranges of offsets, and a range also covers the messages of others. The subscription
// therefore remembers the period of each filter that was added or removed, for as long as its
// backlog or the history reaches into that period. Pruning, backfills and the lists of finished
// messages all ask for the filters at a message's offset.
import { limits } from '../../../proto/limits.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { filtersOf } from '../../../proto/shared/text/topics/subscription-filters.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { FilterPeriod, GroupDefinition } from '../groups/group-definition.ts';
import { backlogStart } from '../groups/group-seek.ts';
import { FilterTrie } from '../routing/filter-trie.ts';
import { anyLevels } from '../routing/topic-filter.ts';

/** The part of a partition's state that routes a new message. */
interface Routing {
  subscriptionsOf(address: string): readonly DeliveryGroup[];
}

export const hasEnded = ({ until }: FilterPeriod): boolean => until > 0;

const covers = ({ from, until }: FilterPeriod, offset: number): boolean =>
  from <= offset && (until === 0 || offset < until);

/** All periods of a subscription. A filter without a stored period counts from offset 0. */
function periodsOf(definition: GroupDefinition): FilterPeriod[] {
  const stored = definition.filterPeriods ?? [];
  const added = new Set(stored.filter((one) => !hasEnded(one)).map(({ filter }) => filter));
  const original = filtersOf(definition).filter((filter) => !added.has(filter));
  return [...original.map((filter) => ({ filter, from: 0, until: 0, isMerged: false })), ...stored];
}

function trieOf(definition: GroupDefinition): FilterTrie<FilterPeriod> {
  const trie = new FilterTrie<FilterPeriod>();
  for (const period of periodsOf(definition)) {
    trie.add(period.filter.split('/'), period);
  }
  return trie;
}

const tries = new WeakMap<GroupDefinition, FilterTrie<FilterPeriod>>();

const periodsMatching = ({ definition }: DeliveryGroup, address: string): FilterPeriod[] =>
  tries.getOrInsertComputed(definition, trieOf).matches(address.split('/'));

/** Whether one of the filters that a subscription had at this offset matches the address. */
export function matchedAt(
  routing: Routing,
  group: DeliveryGroup,
  offset: number,
  address: string,
): boolean {
  if (group.definition.filterPeriods === undefined) {
    return routing.subscriptionsOf(address).includes(group);
  }
  return periodsMatching(group, address).some((one) => !one.isMerged && covers(one, offset));
}

/**
 * Whether a subscription may still need a message that one of its present or former filters
 * matches.
 */
export function mayNeed(group: DeliveryGroup, offset: number, address: string): boolean {
  if (!group.isRetained(offset)) {
    return false;
  }
  if (group.definition.filterPeriods === undefined || !group.isWaitingInOrder(offset)) {
    return true;
  }
  return periodsMatching(group, address).some((one) => covers(one, offset));
}

/** A subscription's stored periods, after the entry at `offset` has given it these filters. */
export function periodsAfterChange(
  group: DeliveryGroup,
  filters: readonly string[],
  offset: number,
): FilterPeriod[] {
  const added = new Set(filters).difference(new Set(filtersOf(group.definition)));
  const periods = periodsOf(group.definition).map((one) =>
    hasEnded(one) || filters.includes(one.filter) ? one : { ...one, until: offset },
  );
  return withinLimit(group, [
    ...periods.filter((one) => one.from > 0 || hasEnded(one)),
    ...Array.from(added, (filter) => ({ filter, from: offset, until: 0, isMerged: false })),
  ]);
}

/**
 * Merges the oldest ended periods into one, if there are too many. A running backfill or seek keeps
 * the periods that it reads.
 */
function withinLimit(
  { definition, fillFrom, seek }: DeliveryGroup,
  periods: FilterPeriod[],
): FilterPeriod[] {
  const ended = periods.filter((one) => hasEnded(one) && !(seek && covers(one, seek.until)));
  if (ended.length <= limits.filterPeriodsMax || fillFrom !== undefined) {
    return periods;
  }

  const oldest = ended
    .sort((a, b) => a.until - b.until)
    .slice(0, ended.length - limits.filterPeriodsMax + 1);
  const filter = `${firstLevel(definition.filter)}/${anyLevels}`;
  const merged = { filter, from: 0, until: oldest.at(-1)!.until, isMerged: true };
  return [merged, ...periods.filter((one) => !oldest.includes(one))];
}

/** The stored periods that a subscription still needs, once the history begins at `trimmed`. */
export function neededPeriods(group: DeliveryGroup, trimmed: number): FilterPeriod[] {
  const periods = group.definition.filterPeriods ?? [];
  if (group.fillFrom !== undefined || group.seek !== undefined) {
    return periods;
  }
  const oldest = Math.min(trimmed, backlogStart(group), group.dead.firstOffset() ?? trimmed);
  return periods.filter(({ from, until }) => (until || from) > oldest);
}
