// Errors that differ only in numbers and ids have one cause. HTTP statuses stay apart.

const statusOrId = /(?:HTTP|status|code) \d{3}\b|([\w-]*\d[\w-]*|#)/g;

/** An error with `#` for each number and id. It is equal for errors of one cause. */
export const errorPattern = (error: string): string => error.replace(statusOrId, (all, id) => (id ? '#' : all));

/** One text for two errors of the same pattern. It has `#` where they differ: `no route to 10.0.3.#`. */
export function mergeErrors(one: string, other: string): string {
  const others = other.matchAll(statusOrId);
  return one.replace(statusOrId, (part) => (others.next().value?.[0] === part ? part : '#'));
}

/** The commonest cause among errors, merged into one text. */
export function commonestError(errors: readonly string[]): string | undefined {
  const byPattern = new Map<string, string[]>();
  for (const error of errors)
    byPattern.set(errorPattern(error), [...(byPattern.get(errorPattern(error)) ?? []), error]);
  return [...byPattern.values()].sort((a, b) => b.length - a.length)[0]?.reduce(mergeErrors);
}
