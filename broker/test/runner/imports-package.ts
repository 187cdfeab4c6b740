import { readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** The imports of each file, by its path and time of change. Hundreds of tests import the same files. */
const specifiersByFile = new Map<string, string[]>();

function specifiersOf(file: string): string[] {
  const changedAt = statSync(file, { throwIfNoEntry: false })?.mtimeMs;
  if (changedAt === undefined) return [];
  const key = `${file} ${changedAt}`;
  if (!specifiersByFile.has(key)) {
    const imports = readFileSync(file, 'utf8').matchAll(/\b(?:from|import)[ (]['"]([^'"]+)['"]/g);
    specifiersByFile.set(
      key,
      Array.from(imports, (match) => match[1]!),
    );
  }
  return specifiersByFile.get(key)!;
}

/** Whether a compiled file imports a package, itself or through the files that it imports. */
export function importsPackage(program: string, name: string): boolean {
  const files = new Set([resolve(program)]);
  for (const file of files) {
    for (const specifier of specifiersOf(file)) {
      if (specifier === name) return true;
      if (/^\..*\.js$/.test(specifier)) files.add(resolve(dirname(file), specifier));
    }
  }
  return false;
}
