import type { ReplicaProfileName } from '../replication/replica-profile.ts';
import type { ColumnName } from '../seams/columns.ts';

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

/** A simulator, the test files whose paths contain `test`, or a column of the table of seams. */
export type Killer = SimulatorRun | { readonly test: string } | { readonly seams: ColumnName };

/** Path → source text. */
export type Sources = ReadonlyMap<string, string>;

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
