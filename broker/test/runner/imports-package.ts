import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** Whether a compiled file imports a package, itself or through the files that it imports. */
export function importsPackage(program: string, name: string): boolean {
  const files = new Set([resolve(program)]);
  for (const file of files) {
    if (!existsSync(file)) continue;
    for (const [, specifier] of readFileSync(file, 'utf8').matchAll(/\b(?:from|import)[ (]['"]([^'"]+)['"]/g)) {
      if (specifier === name) return true;
      if (/^\..*\.js$/.test(specifier!)) files.add(resolve(dirname(file), specifier!));
    }
  }
  return false;
}
