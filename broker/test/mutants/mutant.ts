import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { gateColumns } from '../failure-matrix/test-columns.ts';
import { ships } from '../lint/house-rules.ts';
import type { ReplicaProfileName } from '../replication/replica-profile.ts';
import type { TestFile } from '../runner/list-test-files.ts';

/** A deliberate bug, and the check that must detect it. */
export interface Mutant {
  readonly name: string;
  /**
   * Code that occurs exactly once in the sources. White space, comments and trailing commas are
   * ignored.
   */
  readonly find: string;
  /** Part of the file's path. Needed only if several files contain the code. */
  readonly file?: string;
  readonly replace: string;
  readonly killer: Killer;
}

export interface SimulatorRun {
  readonly simulator: 'standalone' | 'cluster' | 'replicas';
  readonly seeds?: number;
  readonly profile?: ReplicaProfileName;
}

/**
 * A simulator, the test files whose paths contain `test`, or a column of the failure matrix. The
 * gate must run it, so that no change with this bug can land.
 */
export type Killer =
  | SimulatorRun
  | { readonly test: string }
  | { readonly matrixColumn: (typeof gateColumns)[number] };

/** Path → source text. */
export type Sources = ReadonlyMap<string, string>;

/** Reads the code that mutants may change. */
export function readMutableSources(root: string): Sources {
  const pattern = '{broker,storage-adapters,proto,tui/client,tui/commands/queues}/**/*.ts';
  const paths = globSync(pattern, { cwd: root }).filter(ships);
  return new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]));
}

/** Returns the test files that a killer runs. A simulator has none. */
export function filesOf(killer: Killer, files: readonly TestFile[]): TestFile[] {
  if ('simulator' in killer) {
    return [];
  }
  const fragment = 'test' in killer ? killer.test : 'failure-matrix/failure-matrix.gate';
  return files.filter(({ source }) => source.includes(fragment));
}

const gap = String.raw`(?:\s|//.*\n|/\*(?:[^*]|\*(?!/))*\*/)*`;

function patternOf(code: string): RegExp {
  const tokens = code.replace(/,(?=\s*[)\]}])/g, '').match(/\w+|\S/g) ?? [];
  const parts = tokens.map((token) => {
    if (/\w/.test(token)) {
      return `\\b${token}\\b`;
    }
    return ')]}'.includes(token) ? `(?:,${gap})?\\${token}` : `\\${token}`;
  });
  return new RegExp(parts.join(gap), 'g');
}

/** Returns the path of each occurrence of the mutant's code. */
export function findMutant({ find, file = '' }: Mutant, sources: Sources): string[] {
  const pattern = patternOf(find);
  return [...sources]
    .filter(([path]) => path.includes(file))
    .flatMap(([path, text]) => (text.match(pattern) ?? []).map(() => path));
}

/** Returns the mutated file. Throws unless the code occurs exactly once. */
export function applyMutant(
  mutant: Mutant,
  sources: Sources,
): { readonly path: string; readonly text: string } {
  const paths = findMutant(mutant, sources);
  const [path] = paths;
  if (path === undefined) {
    throw new Error('No source contains its code. Update `find` in the table.');
  }
  if (paths.length > 1) {
    throw new Error(`Its code occurs in ${paths.join(' and ')}. Extend \`find\` or set \`file\`.`);
  }
  return { path, text: sources.get(path)!.replace(patternOf(mutant.find), () => mutant.replace) };
}
