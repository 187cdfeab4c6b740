import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, isAbsolute, resolve } from 'node:path';
import { programOf } from './list-test-files.ts';

/**
 * The imports of each file, by its path and time of change. Hundreds of tests import the same
 * files.
 */
const importsByFile = new Map<string, string[]>();

/** An import of types. It loads no file, and a compiled file does not have it. */
const typeImport = /^import type [^;]+;/gm;

/** The packages and the paths of the files that a file imports itself. */
function directImportsOf(file: string): string[] {
  const changedAt = statSync(file, { throwIfNoEntry: false })?.mtimeMs;
  if (changedAt === undefined) {
    return [];
  }

  const key = `${file} ${changedAt}`;
  if (!importsByFile.has(key)) {
    importsByFile.set(key, readImports(file));
  }
  return importsByFile.get(key)!;
}

function readImports(file: string): string[] {
  const code = readFileSync(file, 'utf8').replace(typeImport, '');
  const matches = code.matchAll(/\b(?:from|import)[ (]['"]([^'"]+)['"]/g);
  const isFile = (specifier: string) => /^\..*\.(?:js|tsx?)$/.test(specifier);

  return Array.from(matches, (match) => match[1]!)
    .filter((specifier) => !isAbsolute(specifier))
    .map((specifier) => (isFile(specifier) ? resolve(dirname(file), specifier) : specifier));
}

/** The programs, and all packages and files that they import, themselves or through those files. */
export function importsOf(...programs: readonly string[]): Set<string> {
  const found = new Set(programs.map((program) => resolve(program)));
  for (const name of found) {
    const imports = isAbsolute(name) ? directImportsOf(name) : [];
    for (const imported of imports) {
      found.add(imported);
    }
  }
  return found;
}

export const importsFile = (program: string, source: string): boolean =>
  importsOf(program).has(resolve(programOf(source)));

/** The program itself and all files of the project that it imports. */
export const importedFiles = (program: string): string[] =>
  [...importsOf(program)].filter((file) => isAbsolute(file) && existsSync(file));
