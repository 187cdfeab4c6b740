import { resolveImport, type Source } from './check-imports.ts';
import { readImports } from './read-imports.ts';

/** Finds import cycles, as `a → b → a`. Imports of types and dynamic imports count too. */
export function findImportCycles(sources: readonly Source[]): string[] {
  const unvisited = new Map(sources.map(({ path, text }) => [path, text]));
  const cycles = new Set<string>();
  const visit = (path: string, trail: readonly string[]): void => {
    if (trail.includes(path)) {
      cycles.add([...trail.slice(trail.indexOf(path)), path].join(' → '));
    }
    const text = unvisited.get(path);
    if (text === undefined) {
      return;
    }
    unvisited.delete(path);
    for (const { specifier } of readImports(text)) {
      const target = resolveImport(path, specifier);
      if (target !== undefined) {
        visit(target, [...trail, path]);
      }
    }
  };
  for (const { path } of sources) {
    visit(path, []);
  }
  return [...cycles];
}
