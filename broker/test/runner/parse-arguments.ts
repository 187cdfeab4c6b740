import type { TestFile } from './list-test-files.ts';

export interface Selection {
  /** A file runs if its path contains one of these fragments. An empty list selects all files. */
  readonly fragments: readonly string[];
  readonly ordinary: boolean;
  /** Whether long and serial files run. */
  readonly long: boolean;
}

export const usage = 'npm test -- [PATH-FRAGMENT …] [--long-only | --no-long]';

/** Returns undefined for invalid arguments. */
export function parseArguments(args: readonly string[]): Selection | undefined {
  const options = args.filter((arg) => arg.startsWith('-'));
  if (options.some((option) => option !== '--long-only' && option !== '--no-long')) return undefined;
  const selection = {
    fragments: args.filter((arg) => !arg.startsWith('-')),
    ordinary: !options.includes('--long-only'),
    long: !options.includes('--no-long'),
  };
  return selection.ordinary || selection.long ? selection : undefined;
}

export function selectFiles(files: readonly TestFile[], selection: Selection): TestFile[] {
  const { fragments } = selection;
  return files
    .filter((file) => (file.kind === 'ordinary' ? selection.ordinary : selection.long))
    .filter((file) => fragments.length === 0 || fragments.some((fragment) => file.source.includes(fragment)));
}
