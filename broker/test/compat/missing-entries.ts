/**
 * Where `current` lacks something that `frozen` has, as paths. Added fields and list items do not
 * count, nor does the order of a list or the nesting of unions.
 */
export function missingEntries(frozen: unknown, current: unknown, path = ''): string[] {
  if (Array.isArray(frozen)) {
    const items: readonly unknown[] = Array.isArray(current) ? current.flatMap(membersOf) : [];
    return frozen
      .flatMap(membersOf)
      .filter((wanted) => !items.some((item) => missingEntries(wanted, item).length === 0))
      .map((wanted) => `${path}: ${JSON.stringify(wanted)}`);
  }
  if (typeof frozen === 'object' && frozen !== null) {
    const fields = (typeof current === 'object' && current !== null ? current : {}) as Record<
      string,
      unknown
    >;
    return Object.entries(frozen).flatMap(([key, value]) =>
      key in fields ? missingEntries(value, fields[key], `${path}/${key}`) : [`${path}/${key}`],
    );
  }
  // An argument that has become optional takes every command line that it took before.
  const isNowOptional =
    (frozen === 'many' && current === 'any') || (frozen === 'one' && current === 'optional');
  if (path.endsWith('/arity') && isNowOptional) {
    return [];
  }
  return frozen === current
    ? []
    : [`${path}: ${JSON.stringify(frozen)} is now ${JSON.stringify(current)}`];
}

/** The members of a union, or else the item alone. */
const membersOf = (item: unknown): unknown[] =>
  typeof item === 'object' && item !== null && 'anyOf' in item
    ? (item.anyOf as unknown[]).flatMap(membersOf)
    : [item];
