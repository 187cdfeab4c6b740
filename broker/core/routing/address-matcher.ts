import { FilterTrie } from './filter-trie.ts';
import { parseFilter, withoutPrivatePrefix } from './topic-filter.ts';

/**
 * Compiles a topic filter into a predicate on addresses, or returns undefined if it is invalid.
 * Private topics match too: the caller checks permissions.
 */
export function addressMatcher(filter: string): ((address: string) => boolean) | undefined {
  const levels = parseFilter(filter);
  if (levels === undefined) {
    return undefined;
  }
  const trie = new FilterTrie<true>();
  trie.add(levels, true);
  return (address) => trie.matches(withoutPrivatePrefix(address).split('/')).length > 0;
}
