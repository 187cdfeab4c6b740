import { Command, Option } from 'commander';
import type { TestFile } from './list-test-files.ts';

export interface Request {
  /** A file runs if its path contains one of these fragments. */
  readonly fragments: readonly string[];
  readonly full?: true;
  readonly longOnly?: true;
  /** False with `--no-long`. */
  readonly long: boolean;
  readonly watch?: true;
  readonly saveDurations?: true;
}

/** Exits with 2 for invalid arguments. */
export function parseArguments(): Request {
  const command = new Command('npm test --')
    .description(
      'Runs the quick test files, or all files whose paths contain one of the fragments.',
    )
    .argument('[path-fragment...]')
    .option('--full', 'add the long files, which need system packages or much time')
    .option('--long-only', 'run only long files')
    .addOption(
      new Option('--no-long', 'leave out long files, even if a fragment matches').conflicts(
        'longOnly',
      ),
    )
    .option('--watch', 'build and run again whenever a source file changes')
    .option('--save-durations', 'record which files are slow, so that later runs start them first')
    .showHelpAfterError()
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
    .parse();
  return { ...command.opts<Omit<Request, 'fragments'>>(), fragments: command.args };
}

/** Whether the request is for the quick files, all of them. */
export const isPlainRun = ({ fragments, full, longOnly }: Request): boolean =>
  fragments.length === 0 && !full && !longOnly;

export function selectFiles(
  files: readonly TestFile[],
  { fragments, full, longOnly, long }: Request,
): TestFile[] {
  const withLong = long && (full || longOnly || fragments.length > 0);
  return files
    .filter(({ isLong }) => (isLong ? withLong : !longOnly))
    .filter(
      ({ source }) =>
        fragments.length === 0 || fragments.some((fragment) => source.includes(fragment)),
    );
}
