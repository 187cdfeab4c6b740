import { builtinModules } from 'node:module';
import { posix } from 'node:path';
import { type Layer, layers } from './import-rules.ts';
import { type Import, readImports } from './read-imports.ts';

export interface Source {
  /** The file's path relative to the repository root, with `/` as separator. */
  readonly path: string;
  readonly text: string;
}

/** Lists a file's imports that break the import rules of its directory, as `file: problem`. */
export function findForbiddenImports({ path, text }: Source): string[] {
  if (/\.test\.tsx?$|\/test\//.test(path)) {
    return [];
  }
  const layer = layerOf(path);
  if (layer === undefined) {
    return [`${path}: belongs to no layer of broker/test/lint/import-rules.ts`];
  }
  return readImports(text)
    .filter((found) => !mayImport(layer, path, found))
    .map((found) => `${path}: ${layer.at[0]} may not import ${found.specifier} (${found.kind})`);
}

function layerOf(path: string): Layer | undefined {
  return layers.find(({ at }) => at.some((entry) => isWithin(path, entry)));
}

/** Resolves a relative import to a path from the repository root. Undefined for packages. */
export function resolveImport(path: string, specifier: string): string | undefined {
  return specifier.startsWith('.') ? posix.join(posix.dirname(path), specifier) : undefined;
}

/**
 * The npm package of an import: `@fastify/swagger/x` → `@fastify/swagger`. Undefined if built-in or
 * relative.
 */
export function packageOf(specifier: string): string | undefined {
  if (specifier.startsWith('.') || isNodeModule(specifier) || specifier === '(computed)') {
    return undefined;
  }
  return specifier
    .split('/')
    .slice(0, specifier.startsWith('@') ? 2 : 1)
    .join('/');
}

function mayImport(layer: Layer, path: string, found: Import): boolean {
  const { specifier } = found;
  if (specifier === '(computed)') {
    return layer.packages.includes(specifier);
  }
  if (isNodeModule(specifier)) {
    return typeof layer.node === 'boolean' ? layer.node : layer.node.includes(specifier);
  }
  const target = resolveImport(path, specifier);
  if (target === undefined) {
    return isAllowed(layer.packages, found.kind, (entry) => entry === packageOf(specifier));
  }
  if (/\.test\.tsx?$/.test(target)) {
    return false;
  }
  return (
    layer.at.some((entry) => isWithin(target, entry)) ||
    isAllowed(layer.ours, found.kind, (entry) => isWithin(target, entry))
  );
}

function isAllowed(
  list: readonly string[],
  kind: Import['kind'],
  fits: (entry: string) => boolean,
): boolean {
  return list.some((item) => {
    const [, only, entry] = /^(?:(type|dynamic):)?(.*)$/.exec(item)!;
    return fits(entry!) && (only === undefined || only === kind);
  });
}

function isWithin(path: string, entry: string): boolean {
  return entry.endsWith('/') ? path.startsWith(entry) : path === entry;
}

function isNodeModule(specifier: string): boolean {
  return specifier.startsWith('node:') || builtinModules.includes(specifier);
}
