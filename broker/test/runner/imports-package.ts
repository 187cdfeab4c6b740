import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { programOf } from './list-test-files.ts';

/**
 * The imports of each file, by its path and time of change. Hundreds of tests import the same
 * files.
 */
const specifiersByFile = new Map<string, string[]>();

/** An import of types. It loads no file, and a compiled file does not have it. */
const typeImport = /^import type [^;]+;/gm;

function specifiersOf(file: string): string[] {
  const changedAt = statSync(file, { throwIfNoEntry: false })?.mtimeMs;
  if (changedAt === undefined) {
    return [];
  }
  const key = `${file} ${changedAt}`;
  if (!specifiersByFile.has(key)) {
    const code = readFileSync(file, 'utf8').replace(typeImport, '');
    const imports = code.matchAll(/\b(?:from|import)[ (]['"]([^'"]+)['"]/g);
    specifiersByFile.set(
      key,
      Array.from(imports, (match) => match[1]!),
    );
  }
  return specifiersByFile.get(key)!;
}

/**
 * The packages and the paths of the files that a program imports, itself or through those files.
 */
function importsOf(program: string): Set<string> {
  const found = new Set([resolve(program)]);
  for (const file of found) {
    if (!isAbsolute(file)) {
      continue;
    }
    for (const specifier of specifiersOf(file)) {
      if (/^\..*\.(?:js|tsx?)$/.test(specifier)) {
        found.add(resolve(dirname(file), specifier));
      } else if (!isAbsolute(specifier)) {
        found.add(specifier);
      }
    }
  }
  return found;
}

export const importsPackage = (program: string, name: string): boolean =>
  importsOf(program).has(name);

export const importsFile = (program: string, source: string): boolean =>
  importsOf(program).has(resolve(programOf(source)));

/** The program itself and all files of the project that it imports. */
export const importedFiles = (program: string): string[] =>
  [...importsOf(program)].filter((file) => isAbsolute(file) && existsSync(file));
