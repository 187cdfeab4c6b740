import { filtersOf } from '../../../proto/shared/text/topics/subscription-filters.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { GroupDefinition } from '../groups/group-definition.ts';
import { FilterTrie } from '../routing/filter-trie.ts';
import { hasEnded, mayNeed, neededPeriods, periodsAfterChange } from './filter-periods.ts';

/** The filters by which a subscription gets new messages. */
export const routesOf = (definition: GroupDefinition): readonly string[] =>
  definition.routes ?? filtersOf(definition);

const removedFiltersOf = ({ filterPeriods = [] }: GroupDefinition): string[] =>
  filterPeriods.filter(hasEnded).map(({ filter }) => filter);

const hasSeveral = ({ definition: { routes, filters } }: DeliveryGroup): boolean =>
  routes !== undefined || filters !== undefined;

/** The subscriptions of a partition, by the addresses that they get. */
export class SubscriptionRoutes {
  /**
   * The subscriptions by their filters. Their order numbers the blocks of their order indexes, so
   * it must be the same after a change as after a restart.
   */
  readonly #trie = new FilterTrie<DeliveryGroup>((a, b) => a.id - b.id);
  /** The subscriptions by their removed filters. They may hold messages that only these match. */
  readonly #removed = new FilterTrie<DeliveryGroup>();
  /** The subscriptions with several filters or routes. More than one may match an address. */
  readonly #several = new Set<DeliveryGroup>();
  /** The subscriptions that have periods of filters (filter-periods.ts). */
  readonly #changed = new Set<DeliveryGroup>();
  /**
   * The `$share` groups that have lost a route. They may hold older messages that match none of
   * their routes.
   */
  readonly #narrowed = new Set<DeliveryGroup>();

  get isEmpty(): boolean {
    return this.#trie.size === 0;
  }

  add(group: DeliveryGroup): void {
    const { definition } = group;
    for (const route of routesOf(definition)) {
      this.#trie.add(route.split('/'), group);
    }
    for (const filter of removedFiltersOf(definition)) {
      this.#removed.add(filter.split('/'), group);
    }
    if (hasSeveral(group)) {
      this.#several.add(group);
    }
    if (definition.filterPeriods) {
      this.#changed.add(group);
    }
    if (definition.routes && definition.narrowedAt) {
      this.#narrowed.add(group);
    }
  }

  remove(group: DeliveryGroup): void {
    for (const route of routesOf(group.definition)) {
      this.#trie.remove(route.split('/'), group);
    }
    for (const filter of removedFiltersOf(group.definition)) {
      this.#removed.remove(filter.split('/'), group);
    }
    this.#several.delete(group);
    this.#changed.delete(group);
    this.#narrowed.delete(group);
  }

  /** Gives a group the definition of the log entry at `offset`. */
  redefine(group: DeliveryGroup, definition: GroupDefinition, offset: number): void {
    const before = new Set(routesOf(group.definition));
    const after = new Set(routesOf(definition));
    const narrowedAt = before.isSubsetOf(after) ? group.definition.narrowedAt : offset;
    // The routes of a `$share` group have no periods, because it has no seek and no backfill.
    const isShared = definition.routes !== undefined;
    const widenedAt = isShared || after.isSubsetOf(before) ? group.definition.widenedAt : offset;
    const periods = isShared ? [] : periodsAfterChange(group, filtersOf(definition), offset);
    this.#replace(group, {
      ...definition,
      ...(narrowedAt && { narrowedAt }),
      ...(widenedAt && { widenedAt }),
      ...(periods.length > 0 && { filterPeriods: periods }),
    });
  }

  /** Forgets the periods that a trim has made needless. Returns the subscriptions that had any. */
  trim(below: number): DeliveryGroup[] {
    const trimmed: DeliveryGroup[] = [];
    for (const group of [...this.#changed]) {
      const { filterPeriods, ...definition } = group.definition;
      const needed = neededPeriods(group, below);
      if (needed.length < filterPeriods!.length) {
        this.#replace(group, {
          ...definition,
          ...(needed.length > 0 && { filterPeriods: needed }),
        });
        trimmed.push(group);
      }
    }
    return trimmed;
  }

  #replace(group: DeliveryGroup, definition: GroupDefinition): void {
    this.remove(group);
    group.define(definition);
    this.add(group);
  }

  /** The subscriptions that get a new message with this address, each once. */
  matches(address: string): DeliveryGroup[] {
    if (this.isEmpty) {
      return [];
    }
    const groups = this.#trie.matches(address.split('/'));
    const mayRepeat = groups.length > 1 && this.#several.size > 0 && groups.some(hasSeveral);
    return mayRepeat ? [...new Set(groups)] : groups;
  }

  /** The subscriptions with a present or a removed filter that matches the address, each once. */
  everMatching(address: string): DeliveryGroup[] {
    const present = this.matches(address);
    if (this.#removed.size === 0) {
      return present;
    }
    return [...new Set([...present, ...this.#removed.matches(address.split('/'))])];
  }

  /** Whether a subscription may still need the message at this offset and address. */
  retains(offset: number, address: string): boolean {
    for (const group of this.#narrowed) {
      if (offset < group.definition.narrowedAt! && group.isRetained(offset)) {
        return true;
      }
    }
    return this.everMatching(address).some((group) => mayNeed(group, offset, address));
  }
}
