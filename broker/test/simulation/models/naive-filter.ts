/** A simple filter match. It is the reference for the broker's trie. */
export function matchesNaively(filter: string, address: string): boolean {
  return fits(filter.split('/'), address.split('/'));
}

function fits(filter: readonly string[], levels: readonly string[]): boolean {
  const [first, ...others] = filter;
  if (first === undefined) {
    return levels.length === 0;
  }
  if (first === '#') {
    return fits(others, levels) || (levels.length > 0 && fits(filter, levels.slice(1)));
  }
  const isMatch = first === '*' || first === '+' || first === levels[0];
  return levels.length > 0 && isMatch && fits(others, levels.slice(1));
}

/** Whether a subscription gets a message. A private topic reaches only filters that name it. */
export function reachesNaively(
  filter: string,
  { address, isPrivate }: { readonly address: string; readonly isPrivate: boolean },
): boolean {
  return !(isPrivate && /^[*+#]/.test(filter)) && matchesNaively(filter, address);
}
