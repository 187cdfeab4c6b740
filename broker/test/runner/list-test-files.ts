import { globSync } from 'node:fs';

/**
 * The tiers of tests, the cheapest first. CONTRIBUTING.md says what each one holds.
 * - `quick`: `NAME.test.ts` needs only Node.
 * - `gate`: `NAME.gate.test.ts` must pass before a change lands.
 * - `release`: `NAME.release.test.ts` must pass before a release.
 */
export const tiers = ['quick', 'gate', 'release'] as const;
export type Tier = (typeof tiers)[number];

export const tierOf = (path: string): Tier =>
  tiers.find((tier) => path.includes(`.${tier}.test.`)) ?? 'quick';

export interface TestFile {
  /** The path relative to the repository, with `/` as separator. */
  readonly source: string;
  /** The file that Node runs: the source itself, or its compiled form. */
  readonly program: string;
  readonly tier: Tier;
}

export const sourceDirectories = [
  'tui',
  'broker',
  'storage-adapters',
  'proto',
  'migrations',
  'examples',
  'docs/tools',
  'deploy/provision',
] as const;

/** Whether the runner itself runs from the source. The tests then do so too. */
export const isFromSource = import.meta.filename.endsWith('.ts');

/** The file that Node runs for a source file. */
export const programOf = (source: string): string =>
  isFromSource ? source : `dist/${source.replace(/\.tsx?$/, '.js')}`;

/** Lists test files by their sources, because `dist/` may still contain deleted tests. */
export function listTestFiles(root: string): TestFile[] {
  const patterns = sourceDirectories.map((directory) => `${directory}/**/*.test.{ts,tsx}`);
  return globSync(patterns, { cwd: root, exclude: ['**/node_modules'] })
    .map((path) => path.replaceAll('\\', '/'))
    .sort((a, b) => (a < b ? -1 : 1))
    .map((source) => ({
      source,
      program: programOf(source),
      tier: tierOf(source),
    }));
}
