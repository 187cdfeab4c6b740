import { packageOf, resolveImport, type Source } from './check-imports.ts';
import { readImports } from './read-imports.ts';

/** The imports that a file loads at once. Dynamic and type imports are left out. */
const loadedBy = (text = ''): string[] =>
  readImports(text).flatMap(({ specifier, kind }) => (kind === 'value' ? specifier : []));

/** Our files that `entry` loads at once, directly or not, each with its text. */
export function reachableFiles(
  sources: readonly Source[],
  entry: string,
): Map<string, string | undefined> {
  const texts = new Map(sources.map(({ path, text }) => [path, text]));
  const files = new Map([[entry, texts.get(entry)]]);
  for (const [path, text] of files) {
    for (const target of loadedBy(text).flatMap(
      (specifier) => resolveImport(path, specifier) ?? [],
    )) {
      files.set(target, texts.get(target));
    }
  }
  return files;
}

/** The npm packages that `entry` loads at once, directly or through our files. */
export function reachablePackages(sources: readonly Source[], entry: string): Set<string> {
  const specifiers = [...reachableFiles(sources, entry).values()].flatMap((text) => loadedBy(text));
  return new Set(specifiers.flatMap((specifier) => packageOf(specifier) ?? []));
}
