import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { parseYaml } from './parse-yaml.ts';

const refuses = (text: string, expected: RegExp) =>
  assert.throws(() => parseYaml('f', text), expected);
const lines = (count: number, lineOf: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => lineOf(index)).join('\n');

test('aliases and merges give the same value as in the library', () => {
  const text = `
- &a { x: 1, y: &n 2 }
- &b { <<: *a, y: 3, z: [*n, *a] }
- { <<: [*b, { w: &n 4 }], *n : *n }
- &a [*b]
- *a`;
  assert.equal(parseYaml('f', text).value, parse(text, { merge: true }));
});

test('deep nesting is refused with its line, in each style and through aliases', () => {
  const tooDeep = (line: number) => new RegExp(`f:${line}: .* nested more than 200 levels`);
  refuses(`\n${'['.repeat(1_000_000)}`, tooDeep(2));
  refuses(`\n${'{"a":'.repeat(10_000)}1${'}'.repeat(10_000)}`, tooDeep(2));
  refuses(`${'- '.repeat(10_000)}1`, tooDeep(1));
  refuses(
    lines(2_000, (index) => `${' '.repeat(index)}a:`),
    /f:20\d: .* nested more/,
  );
  refuses(`- &a0 1\n${lines(999, (index) => `- &a${index + 1} [*a${index}]`)}`, tooDeep(201));
  assert.ok(parseYaml('f', `${'['.repeat(200)}1${']'.repeat(200)}`).value);
});

test('aliases that multiply, or that cannot be resolved, are refused with their line', () => {
  const doubling = lines(60, (index) => `- &a${index + 1} [*a${index}, *a${index}]`);
  refuses(`- &a0 1\n${doubling}`, /f:2\d: The aliases stand for more than 64/);
  refuses('a: &a\n  - *a', /f:2: \*a is inside of its own anchor/);
  refuses('a: &a 1\nb:\n  <<: *a', /f:3: << needs a mapping/);
});

test('an alias or a key costs about as much CPU time as any other value', () => {
  const cpuTimeOf = (text: string) => {
    const before = process.threadCpuUsage();
    parseYaml('f', text);
    return process.threadCpuUsage(before).user;
  };
  const count = 10_000;
  const plain = cpuTimeOf(lines(count, () => '- { <<: { x: 1 } }'));
  const aliases = cpuTimeOf(`- &a { x: 1 }\n${lines(count, () => '- { <<: *a }')}`);
  const keys = cpuTimeOf(lines(count, (index) => `key${index}: 1`));
  assert.ok(Math.max(aliases, keys) < 2 * plain, `${aliases} and ${keys} against ${plain}`);
});

test.run();
