import {
  anyLevels,
  evenPrivate,
  type Levels,
  oneLevel,
  withoutPrivatePrefix,
} from './topic-filter.ts';

/** The heap that a filter takes in a trie, roughly: its text, and a node for each level. */
export const filterBytes = (filter: string): number =>
  200 + 4 * filter.length + 80 * filter.split('/').length;

type Order<Value> = (a: Value, b: Value) => number;

/**
 * One level of a filter. Most nodes have one child or one value, so the map and the set are created
 * on demand.
 */
class TrieNode<Value> {
  readonly level: string;
  /**
   * The number of the last lookup step that visited this trie node, so that no step visits it
   * twice.
   */
  reachedAt = 0;
  #children: TrieNode<Value> | Map<string, TrieNode<Value>> | undefined;
  #value: Value | undefined;
  #moreValues: Set<Value> | undefined;

  constructor(level: string) {
    this.level = level;
  }

  get isEmpty(): boolean {
    return this.#children === undefined && this.#value === undefined && !this.#moreValues?.size;
  }

  child(level: string): TrieNode<Value> | undefined {
    const children = this.#children;
    if (children instanceof Map) {
      return children.get(level);
    }
    return children?.level === level ? children : undefined;
  }

  addChild(level: string): TrieNode<Value> {
    const child = new TrieNode<Value>(level);
    if (this.#children instanceof TrieNode) {
      this.#children = new Map([[this.#children.level, this.#children]]);
    }
    this.#children = this.#children?.set(level, child) ?? child;
    return child;
  }

  removeChild(level: string): void {
    if (this.#children instanceof Map && this.#children.size > 1) {
      this.#children.delete(level);
    } else {
      this.#children = undefined;
    }
  }

  /**
   * Adds a value, such as a subscription, whose topic filter ends at this trie node. False if it is
   * there already.
   */
  addValue(value: Value): boolean {
    if (this.#value === value || this.#moreValues?.has(value)) {
      return false;
    }
    if (this.#value === undefined) {
      this.#value = value;
    } else {
      this.#moreValues = (this.#moreValues ?? new Set()).add(value);
    }
    return true;
  }

  removeValue(value: Value): boolean {
    if (this.#value !== value) {
      return this.#moreValues?.delete(value) ?? false;
    }
    this.#value = undefined;
    return true;
  }

  get hasSeveralValues(): boolean {
    return (this.#moreValues?.size ?? 0) + (this.#value === undefined ? 0 : 1) > 1;
  }

  sortValues(order: Order<Value>): void {
    const values: Value[] = [];
    this.copyValuesTo(values);
    this.#value = values.sort(order).shift();
    this.#moreValues = new Set(values);
  }

  copyValuesTo(values: Value[]): void {
    if (this.#value !== undefined) {
      values.push(this.#value);
    }
    // No spread: there may be more subscriptions than a call can take arguments.
    if (this.#moreValues !== undefined) {
      for (const value of this.#moreValues) {
        values.push(value);
      }
    }
  }
}

/**
 * Finds the filters that match an address. All paths through the trie advance together, level by
 * level. A lookup costs at most levels × reached nodes, however many `#` a hostile filter has.
 */
export class FilterTrie<Value> {
  readonly #root = new TrieNode<Value>('');
  /**
   * A counter that rises with each topic level looked up. Trie nodes are stamped with it, to avoid
   * double visits.
   */
  #step = 0;
  /** The lengths of the prefixes of topic names that filters have had. */
  readonly #prefixLengths = new Set<number>();
  readonly #order: Order<Value> | undefined;
  /** The trie nodes whose values the next lookup must sort. */
  readonly #unsorted: Set<TrieNode<Value>> | undefined;
  size = 0;

  /** The values of one filter match in the given `order`, whenever they were added. */
  constructor(order?: Order<Value>) {
    this.#order = order;
    this.#unsorted = order && new Set();
  }

  add(filter: Levels, value: Value): void {
    let node = this.#root;
    for (const level of filter) {
      node = node.child(level) ?? node.addChild(level);
    }
    if (node.addValue(value)) {
      this.size += 1;
    }
    if (node.hasSeveralValues) {
      this.#unsorted?.add(node);
    }
    const [first, name = ''] = filter;
    if (first === evenPrivate && name !== oneLevel && name.endsWith(oneLevel)) {
      this.#prefixLengths.add(name.length - 1);
    }
  }

  remove(filter: Levels, value: Value): void {
    const path = [this.#root];
    for (const level of filter) {
      const next = path.at(-1)!.child(level);
      if (next === undefined) {
        return;
      }
      path.push(next);
    }
    if (!path.at(-1)!.removeValue(value)) {
      return;
    }
    this.size -= 1;
    if (!path.at(-1)!.hasSeveralValues) {
      this.#unsorted?.delete(path.at(-1)!);
    }
    for (let depth = filter.length; depth > 0 && path[depth]!.isEmpty; depth--) {
      path[depth - 1]!.removeChild(filter[depth - 1]!);
    }
  }

  /**
   * The values, such as subscriptions, of all topic filters that match the address: once per
   * filter.
   */
  matches(address: Levels): Value[] {
    let reached: TrieNode<Value>[] = [];
    const [first = ''] = address;
    const topic = withoutPrivatePrefix(first);
    const isPrivate = topic !== first;
    this.#step += 1;
    if (!isPrivate) {
      this.#reach(reached, this.#root);
    }
    this.#reach(reached, this.#root.child(evenPrivate));
    for (let depth = 0; depth === 0 || (depth < address.length && reached.length > 0); depth++) {
      const next: TrieNode<Value>[] = [];
      const level = depth === 0 ? topic : address[depth]!;
      this.#step += 1;
      if (depth === 0 && isPrivate) {
        this.#reachPrivate(next, topic);
      }
      for (const node of reached) {
        if (node.level === anyLevels) {
          this.#reach(next, node);
        }
        this.#reach(next, node.child(level));
        this.#reach(next, node.child(oneLevel));
      }
      reached = next;
    }
    return this.#valuesOf(reached);
  }

  #valuesOf(nodes: readonly TrieNode<Value>[]): Value[] {
    const values: Value[] = [];
    for (const node of nodes) {
      if (this.#unsorted?.size && this.#unsorted.delete(node)) {
        node.sortValues(this.#order!);
      }
      node.copyValuesTo(values);
    }
    return values;
  }

  /** Adds the trie nodes that name a private topic, or a prefix of its name. */
  #reachPrivate(reached: TrieNode<Value>[], topic: string): void {
    this.#reach(reached, this.#root.child(topic));
    for (const length of this.#prefixLengths) {
      this.#reach(reached, this.#root.child(evenPrivate)?.child(topic.slice(0, length) + oneLevel));
    }
  }

  /**
   * Adds a trie node to `reached`, and its `#` child too, because that wildcard also matches zero
   * topic levels.
   */
  #reach(reached: TrieNode<Value>[], node: TrieNode<Value> | undefined): void {
    for (
      let next = node;
      next !== undefined && next.reachedAt !== this.#step;
      next = next.child(anyLevels)
    ) {
      next.reachedAt = this.#step;
      reached.push(next);
    }
  }
}

const triesOfRoutes = new WeakMap<readonly string[], FilterTrie<string>>();

function buildTrie(routes: readonly string[]): FilterTrie<string> {
  const trie = new FilterTrie<string>();
  for (const route of routes) {
    trie.add(route.split('/'), route);
  }
  return trie;
}

/** Selects the routes that match an address. The trie is kept for as long as the list of routes. */
export function routesMatching(routes: readonly string[], address: string): string[] {
  return triesOfRoutes.getOrInsertComputed(routes, buildTrie).matches(address.split('/'));
}
