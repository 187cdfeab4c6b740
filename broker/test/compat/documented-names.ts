import { globSync, readFileSync } from 'node:fs';

/** The texts from which users learn the package's names. */
const documentation = ['README.md', 'docs/**/*.md', 'examples/**/*.{md,ts}'];
const forContributors = ['docs/internals/**', 'examples/test/**', '**/*.test.ts'];

function documentedWords(): Set<string> {
  const files = globSync(documentation, { exclude: forContributors });
  return new Set(files.flatMap((file) => readFileSync(file, 'utf8').match(/\w+/g) ?? []));
}

/**
 * Reduces the result of `readExports` to the members that the documentation names. An export stays
 * if the documentation names it or one of its members.
 */
export function onlyDocumented(
  entries: Record<string, unknown>,
  words: ReadonlySet<string> = documentedWords(),
): Record<string, unknown> {
  // The syntax of the language, such as `await using`, calls the members whose key is a symbol.
  const isDocumented = (name: string) => words.has(name) || name.startsWith('Symbol.');

  const reduce = (value: unknown): unknown => {
    if (Array.isArray(value)) {
      return value.filter(isDocumented);
    }
    const fields = Object.entries(value as object).map(([key, field]) => [key, reduce(field)]);
    return Object.fromEntries(fields);
  };
  const reduceEntry = (exported: unknown) =>
    Object.fromEntries(
      Object.entries(reduce(exported) as Record<string, object>).filter(
        ([name, members]) => isDocumented(name) || Object.values(members).flat().length > 0,
      ),
    );

  return Object.fromEntries(
    Object.entries(entries).map(([entry, exported]) => [entry, reduceEntry(exported)]),
  );
}
