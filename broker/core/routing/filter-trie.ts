import { anyLevels, type Levels, oneLevel, withoutMark } from './filter.ts';

interface TrieNode<Value> {
  readonly literals: Map<string, TrieNode<Value>>;
  one: TrieNode<Value> | undefined;
  any: TrieNode<Value> | undefined;
  /** Whether this trie node stands for the `#` wildcard, so that it also matches all further topic levels. */
  readonly isAny: boolean;
  /** The values, such as subscriptions, whose topic filter ends at this trie node. */
  readonly values: Set<Value>;
}

/**
 * Finds the filters that match an address. All paths through the trie advance together, level by level. A lookup costs
 * at most levels × reached nodes, however many `#` a hostile filter has.
 */
export class FilterTrie<Value> {
  readonly #root = newNode<Value>(false);
  size = 0;

  add(filter: Levels, value: Value): void {
    let node = this.#root;
    for (const level of filter) node = childOf(node, level) ?? addChild(node, level);
    if (node.values.has(value)) return;
    node.values.add(value);
    this.size += 1;
  }

  remove(filter: Levels, value: Value): void {
    const way: TrieNode<Value>[] = [this.#root];
    for (const level of filter) {
      const next = childOf(way.at(-1)!, level);
      if (next === undefined) return;
      way.push(next);
    }
    if (!way.at(-1)!.values.delete(value)) return;
    this.size -= 1;
    for (let depth = filter.length; depth > 0 && isEmpty(way[depth]!); depth--) {
      removeChild(way[depth - 1]!, filter[depth - 1]!);
    }
  }

  /** The values, such as subscriptions, of all topic filters that match the address: once per filter, unordered. */
  matches(address: Levels): Value[] {
    let reached = new Set<TrieNode<Value>>();
    const [first = ''] = address;
    const topic = withoutMark(first);
    const isPrivate = topic !== first;
    reach(reached, isPrivate ? this.#root.literals.get(topic) : this.#root);
    for (const level of isPrivate ? address.slice(1) : address) {
      const next = new Set<TrieNode<Value>>();
      for (const node of reached) {
        if (node.isAny) reach(next, node);
        reach(next, node.literals.get(level));
        reach(next, node.one);
      }
      if (next.size === 0) return [];
      reached = next;
    }
    const values: Value[] = [];
    // No spread: there may be more subscriptions than a call can take arguments.
    for (const node of reached) for (const value of node.values) values.push(value);
    return values;
  }
}

/** Marks a trie node as reached, and its `#` child too, because that wildcard also matches zero topic levels. */
function reach<Value>(reached: Set<TrieNode<Value>>, node: TrieNode<Value> | undefined): void {
  for (let next = node; next !== undefined; next = next.any) reached.add(next);
}

function newNode<Value>(isAny: boolean): TrieNode<Value> {
  return { literals: new Map(), one: undefined, any: undefined, isAny, values: new Set() };
}

function childOf<Value>(node: TrieNode<Value>, level: string): TrieNode<Value> | undefined {
  if (level === oneLevel) return node.one;
  return level === anyLevels ? node.any : node.literals.get(level);
}

function addChild<Value>(node: TrieNode<Value>, level: string): TrieNode<Value> {
  const child = newNode<Value>(level === anyLevels);
  if (level === oneLevel) node.one = child;
  else if (level === anyLevels) node.any = child;
  else node.literals.set(level, child);
  return child;
}

function removeChild<Value>(node: TrieNode<Value>, level: string): void {
  if (level === oneLevel) node.one = undefined;
  else if (level === anyLevels) node.any = undefined;
  else node.literals.delete(level);
}

function isEmpty<Value>({ literals, one, any, values }: TrieNode<Value>): boolean {
  return literals.size === 0 && one === undefined && any === undefined && values.size === 0;
}
