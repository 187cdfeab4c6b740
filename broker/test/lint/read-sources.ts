import { globSync, readFileSync } from 'node:fs';
import { sourceDirectories } from '../runner/list-test-files.ts';
import type { Source } from './check-imports.ts';

/** Reads the repository's TypeScript files, except generated code. */
export function readSources(root: string): Source[] {
  return globSync(
    sourceDirectories.map((directory) => `${directory}/**/*.{ts,tsx}`),
    { cwd: root, exclude: ['**/node_modules'] },
  )
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => !path.includes('/generated/'))
    .sort((a, b) => (a < b ? -1 : 1))
    .map((path) => ({ path, text: readFileSync(`${root}/${path}`, 'utf8') }));
}
