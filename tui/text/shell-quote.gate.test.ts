import { execFileSync } from 'node:child_process';
import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { quoteCommand } from './shell-quote.ts';

const test = testUnless(missingPackage('zsh', 'fish'));

const signs = ['', '\\', "'", '"', 'n', ' ', '$', '#', '\n'];
const followed = (starts: readonly string[]) =>
  starts.flatMap((start) => signs.map((sign) => start + sign));
const words = [
  ...new Set(followed(followed(followed(signs)))),
  "a\\';echo ran;#",
  '=ls',
  '%self',
  '~',
  '*',
  '{a,b}',
];

for (const [shell, ...flags] of [['sh'], ['bash'], ['zsh', '-f'], ['fish', '--no-config']]) {
  test(`${shell} reads each quoted word as it was`, () => {
    const line = quoteCommand(['printf', '%s|', ...words]);
    assert.equal(execFileSync(shell!, [...flags, '-c', line], { encoding: 'utf8' }).split('|'), [
      ...words,
      '',
    ]);
  });
}

test.run();
