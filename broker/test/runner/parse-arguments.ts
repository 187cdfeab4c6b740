import { Command, Option } from 'commander';
import { type TestFile, type Tier, tiers } from './list-test-files.ts';
import { type Subject, subjectOf, subjects } from './subjects.ts';

export interface Request {
  /** A file runs if its path contains one of these fragments. */
  readonly fragments: readonly string[];
  readonly tier?: Tier;
  readonly subject?: Subject;
  readonly watch?: true;
  readonly saveDurations?: true;
}

/** Exits with 2 for invalid arguments. */
export function parseArguments(): Request {
  const subject = new Option('--subject <subject>', 'run the release tests of this subject')
    .choices(subjects)
    .implies({ tier: 'release' });
  const command = new Command('npm test --')
    .description('Runs the quick tests, or the files whose paths contain one of the fragments.')
    .argument('[path-fragment...]')
    .addOption(new Option('--tier <tier>', 'run only the files of this tier').choices(tiers))
    .addOption(subject)
    .option('--watch', 'build and run again whenever a source file changes')
    .option('--save-durations', 'record how long each file took')
    .showHelpAfterError()
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
    .parse();
  return { ...command.opts<Omit<Request, 'fragments'>>(), fragments: command.args };
}

/** Whether the request names no files, and so means the quick tests. */
export const isPlainRun = ({ fragments, tier }: Request): boolean =>
  fragments.length === 0 && tier === undefined;

export function selectFiles(files: readonly TestFile[], request: Request): TestFile[] {
  const { fragments, subject } = request;
  const tier = isPlainRun(request) ? 'quick' : request.tier;
  const isNamed = (source: string) => fragments.some((fragment) => source.includes(fragment));

  return files
    .filter((file) => tier === undefined || file.tier === tier)
    .filter(({ source }) => subject === undefined || subjectOf(source) === subject)
    .filter(({ source }) => fragments.length === 0 || isNamed(source));
}
