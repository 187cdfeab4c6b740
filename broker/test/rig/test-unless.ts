import { test } from 'uvu';
import { installCommands, isThere, systemPackages } from '../install-system-packages.ts';

type TestBody = () => Promise<void> | void;

export interface SkippableTest {
  (name: string, body: TestBody): void;
  after(hook: TestBody): void;
  run(): void;
}

/**
 * Returns uvu's `test`. Given a reason, it returns one that skips every test with that reason. With
 * `CI=true` the runner counts skips as failures.
 */
export function testUnless(reason: string | undefined): SkippableTest {
  if (reason === undefined) {
    return Object.assign((name: string, body: TestBody) => test(name, body), {
      after: test.after,
      run: test.run,
    });
  }
  let count = 0;
  const skip = () => {
    count += 1;
  };
  const run = () => {
    console.log(`SKIPPED ${count} (${reason})`);
    test.run();
  };
  return Object.assign(skip, { after: () => {}, run });
}

/**
 * Returns a reason to skip tests on other systems than Linux. `feature` is the part of Linux that
 * they use.
 */
export const lacksLinux = (feature: string): string | undefined =>
  process.platform === 'linux' ? undefined : `needs Linux, for ${feature}`;

/** Returns a reason to skip tests if one of these packages is missing. */
export function missingPackage(...names: readonly string[]): string | undefined {
  const missing = systemPackages.filter(
    (entry) => names.includes(entry.package) && !isThere(entry),
  );
  if (missing.length === 0) {
    return undefined;
  }
  const wanted = missing.map((entry) => entry.package).join(' ');
  return `not installed: ${wanted}; on Debian: ${installCommands(missing).join('; ')}`;
}
