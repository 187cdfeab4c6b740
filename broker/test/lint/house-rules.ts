import { basename } from 'node:path';
import { tierOf } from '../runner/list-test-files.ts';
import type { Source } from './check-imports.ts';
import { withoutComments } from './read-imports.ts';

interface HouseRule {
  readonly name: string;
  readonly appliesTo: (path: string) => boolean;
  /**
   * The pattern that source files must not contain. Comments are searched only if `inComments` is
   * set.
   */
  readonly forbids: RegExp;
  readonly inComments?: boolean;
}

export const isTest = (path: string): boolean => /\.test\.tsx?$/.test(path);
/**
 * Whether a file is production code. Tests, benchmarks and examples may use any package and throw
 * plain errors.
 */
export const ships = (path: string): boolean =>
  !isTest(path) &&
  !/(?:^|\/)(?:test|bench|conformance)\//.test(path) &&
  !path.startsWith('examples/');

const isOwnChecker = (path: string): boolean => path.startsWith('broker/test/lint');

const houseRules: readonly HouseRule[] = [
  {
    name: 'an error has a code: BrokerError, StorageError or assert, never a bare Error',
    appliesTo: (path) => /^(broker|proto|storage-adapters)\//.test(path) && ships(path),
    forbids: /\bthrow new (?:Type|Range|Syntax)?Error\(/,
  },
  {
    name: 'a span is measured by a steady clock, and dates come from the clock of the node: runtime/time/clock.ts',
    appliesTo: (path) =>
      path.startsWith('broker/') && ships(path) && path !== 'broker/runtime/time/clock.ts',
    forbids: /\bDate\.now\(\)|\bnew Date\(\)/,
  },
  {
    name: 'a test waits on a condition or ticks a clock; it does not sleep',
    appliesTo: (path) => isTest(path) && !isOwnChecker(path),
    forbids: /\bsetTimeout\(|\bsleep\(|timers\/promises/,
  },
  {
    name: 'no test is left out or singled out in the code',
    appliesTo: (path) =>
      isTest(path) && !isOwnChecker(path) && !path.startsWith('broker/test/runner/'),
    forbids: /\btest\.(?:only|skip)\(/,
  },
  {
    name: 'a quick test needs only Node and is never skipped on Linux: give the file another tier',
    appliesTo: (path) =>
      isTest(path) &&
      !isOwnChecker(path) &&
      tierOf(path) === 'quick' &&
      !path.includes('test-unless'),
    forbids: /\btestUnless\((?!lacksLinux\()|\bif \(!isOnPath\(/,
  },
  {
    name: 'only the release tier runs at full size: move the test there',
    appliesTo: (path) => isTest(path) && !isOwnChecker(path) && tierOf(path) !== 'release',
    forbids: /\bisFullMatrix\b/,
  },
  {
    name: 'uvu lets a throw in before pass: set up with withX(async (x) => …)',
    appliesTo: (path) =>
      isTest(path) && !isOwnChecker(path) && !path.startsWith('broker/test/runner/'),
    forbids: /\btest\.before(?:\.each)?\(/,
  },
  {
    name: 'a property is awaited, or its test passes before it has run',
    appliesTo: (path) => !isOwnChecker(path),
    forbids: /(?<!await )\bfc\.assert\(/,
  },
  {
    name: 'no path of one machine',
    appliesTo: (path) => !isOwnChecker(path),
    forbids: /["'`\s(](?:\/work\/|\/farm\/|\/home\/[a-z]|\/Users\/[A-Za-z]|\/root\/)/,
    inComments: true,
  },
];

/** File names that are forbidden because they do not describe the content. */
const emptyNames = /^(?:.*-)?(?:utils?|helpers?|manager|common|misc|shared-code)$|^index$/;

export function findBrokenRules(source: Source): string[] {
  const { path, text } = source;
  const code = withoutComments(text);
  const broken = houseRules
    .filter((rule) => rule.appliesTo(path) && rule.forbids.test(rule.inComments ? text : code))
    .map((rule) => `${path}: ${rule.name}`);
  const stem = basename(path).replace(/(?:\.gate|\.release)?(?:\.test|\.bench)?\.tsx?$/, '');
  if (emptyNames.test(stem)) {
    broken.push(`${path}: the name says nothing of what is inside`);
  }
  if (isTest(path) && !/\.run\(\)/.test(code)) {
    broken.push(`${path}: a test file ends with test.run()`);
  }
  return broken;
}
