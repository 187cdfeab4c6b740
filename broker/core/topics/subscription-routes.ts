import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { GroupDefinition } from '../groups/group-definition.ts';
import { FilterTrie } from '../routing/filter-trie.ts';

const routesOf = ({ routes, filter }: GroupDefinition) => routes ?? [filter];

/** The subscriptions of a partition, by the addresses that they get. */
export class SubscriptionRoutes {
  readonly #trie = new FilterTrie<DeliveryGroup>();
  /** The `$share` groups that have routes. Several routes of one group may match an address. */
  readonly #routed = new Set<DeliveryGroup>();
  /**
   * The `$share` groups that have lost a route. They may hold older messages that match none of
   * their routes.
   */
  readonly #narrowed = new Set<DeliveryGroup>();

  get isEmpty(): boolean {
    return this.#trie.size === 0;
  }

  add(group: DeliveryGroup): void {
    if (!group.isSubscription) {
      return;
    }
    for (const route of routesOf(group.definition)) {
      this.#trie.add(route.split('/'), group);
    }
    if (group.definition.routes) {
      this.#routed.add(group);
    }
    if (group.definition.narrowedAt) {
      this.#narrowed.add(group);
    }
  }

  remove(group: DeliveryGroup): void {
    if (!group.isSubscription) {
      return;
    }
    for (const route of routesOf(group.definition)) {
      this.#trie.remove(route.split('/'), group);
    }
    this.#routed.delete(group);
    this.#narrowed.delete(group);
  }

  /** Gives a group the definition of the log entry at `offset`. */
  redefine(group: DeliveryGroup, definition: GroupDefinition, offset: number): void {
    const routes = new Set(routesOf(definition));
    const narrowedAt = routesOf(group.definition).every((one) => routes.has(one))
      ? group.definition.narrowedAt
      : offset;
    this.remove(group);
    group.define({ ...definition, ...(narrowedAt && { narrowedAt }) });
    this.add(group);
  }

  matches(address: string): DeliveryGroup[] {
    if (this.isEmpty) {
      return [];
    }
    const groups = this.#trie.matches(address.split('/'));
    return groups.length > 1 && this.#routed.size > 0 ? [...new Set(groups)] : groups;
  }

  /** Whether a subscription may still need the message at this offset and address. */
  retains(offset: number, address: string): boolean {
    for (const group of this.#narrowed) {
      if (offset < group.definition.narrowedAt! && group.isRetained(offset)) {
        return true;
      }
    }
    return this.matches(address).some((group) => group.isRetained(offset));
  }
}
