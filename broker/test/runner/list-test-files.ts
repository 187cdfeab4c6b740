import { globSync } from 'node:fs';

export interface TestFile {
  /** The path relative to the repository, with `/` as separator. */
  readonly source: string;
  readonly program: string;
  readonly kind: TestKind;
}

/**
 * `long` files start processes or run many seeds, and may take minutes. `serial` files measure speed, so each runs
 * alone.
 */
export type TestKind = 'ordinary' | 'long' | 'serial';

export const sourceFolders = ['tui', 'broker', 'storage-adapters', 'proto', 'migrations', 'examples'] as const;

/** Lists test files by their sources, because `dist/` may still contain deleted tests. */
export function listTestFiles(root: string): TestFile[] {
  const patterns = sourceFolders.map((folder) => `${folder}/**/*.test.{ts,tsx}`);
  return globSync(patterns, { cwd: root })
    .map((path) => path.replaceAll('\\', '/'))
    .sort((a, b) => (a < b ? -1 : 1))
    .map((source) => ({
      source,
      program: `dist/${source.replace(/\.tsx?$/, '.js')}`,
      kind: kindOf(source),
    }));
}

function kindOf(source: string): TestKind {
  const [, kind = 'ordinary'] = /\.(long|serial)\.test\.tsx?$/.exec(source) ?? [];
  return kind as TestKind;
}
