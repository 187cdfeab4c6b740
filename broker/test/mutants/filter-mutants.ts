import type { Mutant } from './mutant.ts';

const ofPartition = { test: 'topics/filter-periods.test' };
const ofLists = { test: 'messages/lists-after-filter-change.test' };
const ofSeeds = { test: 'simulation/filter-changes.gate' };

/** Bugs of subscriptions that have several filters, or whose filters change. */
export const filterMutants: readonly Mutant[] = [
  {
    name: 'filters: a message is delivered once for each filter that matches',
    find: 'routes !== undefined || filters !== undefined',
    file: 'subscription-routes',
    replace: 'routes !== undefined',
    killer: ofSeeds,
  },
  {
    name: 'filters: pruning deletes the backlog of a removed filter',
    find: 'this.everMatching(address).some(',
    replace: 'this.matches(address).some(',
    killer: ofPartition,
  },
  {
    name: "filters: a seek takes the backlog from today's filters",
    find: 'fill === undefined && narrowedAt === undefined && widenedAt === undefined',
    replace: 'fill === undefined',
    killer: ofSeeds,
  },
  {
    name: 'filters: a backfill matches earlier messages by a later filter',
    find: '!matchedAt(state, group, offset, message.address)',
    replace: '!state.subscriptionsOf(message.address).includes(group)',
    killer: ofPartition,
  },
  {
    name: 'filters: a size limit ignores an uncommitted change',
    find: 'this.#nextRoutes.size === 0 ? reached : this.#byNextRoutes(reached, address)',
    replace: 'reached',
    killer: ofPartition,
  },
  {
    name: 'filters: the earlier messages of an added filter are listed as acked',
    find: 'matchedAt(state, group, offset, address) && (group.definition.filterPeriods',
    replace: 'state.subscriptionsOf(address).includes(group) && (group.definition.filterPeriods',
    killer: ofLists,
  },
];
