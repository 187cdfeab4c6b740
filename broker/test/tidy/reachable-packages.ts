import { packageOf, resolveImport, type Source } from './check-imports.ts';
import { readImports } from './read-imports.ts';

/** The npm packages that `entry` imports, directly or through our files. Ignores dynamic and type imports. */
export function reachablePackages(sources: readonly Source[], entry: string): Set<string> {
  const byPath = new Map(sources.map((source) => [source.path, source]));
  const packages = new Set<string>();
  const seen = new Set<string>();
  const waiting = [entry];
  for (let path = waiting.pop(); path !== undefined; path = waiting.pop()) {
    if (seen.has(path)) continue;
    seen.add(path);
    for (const { specifier, kind } of readImports(byPath.get(path)?.text ?? '')) {
      if (kind !== 'value') continue;
      const target = resolveImport(path, specifier);
      const external = packageOf(specifier);
      if (target !== undefined) waiting.push(target);
      if (external !== undefined) packages.add(external);
    }
  }
  return packages;
}
