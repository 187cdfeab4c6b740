import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { findForbiddenImports, packageOf, type Source } from './lint/check-imports.ts';
import { countedLines } from './lint/counted-lines.ts';
import { findBrokenRules, isTest, ships } from './lint/house-rules.ts';
import { findImportCycles } from './lint/import-cycles.ts';
import { layers } from './lint/import-rules.ts';
import { findLongFunctions } from './lint/long-functions.ts';
import { findPackedLines } from './lint/packed-lines.ts';
import { reachableFiles, reachablePackages } from './lint/reachable-packages.ts';
import { readImports } from './lint/read-imports.ts';
import { readSources } from './lint/read-sources.ts';

const sources = readSources('.');
const linesMax = 90;

function expectNone(findings: readonly string[]): void {
  assert.ok(findings.length === 0, `${findings.length} found:\n    ${findings.join('\n    ')}`);
}

const importsOf = (path: string, text: string) => findForbiddenImports({ path, text });

test('every import is one that the table of layers allows', () => {
  assert.ok(sources.length > 20, 'the sources were found');
  expectNone(sources.flatMap(findForbiddenImports));
});

test('an import that crosses a wall is found, in whatever form it is written', () => {
  for (const line of [
    `import { x } from '../../runtime/journal.ts';`,
    `import {\n  a,\n  type B,\n} from '../../runtime/journal.ts';`,
    `import type { x } from '../../runtime/journal.ts';`,
    `import * as x from '../../runtime/journal.ts';`,
    `import x, { y } from '../../runtime/journal.ts';`,
    `import '../../runtime/journal.ts';`,
    `export { x } from '../../runtime/journal.ts';`,
    `export * from '../../runtime/journal.ts';`,
    `const x = await import('../../runtime/journal.ts');`,
    `type X = typeof import('../../runtime/journal.ts');`,
    `const x = await import(name);`,
    `const x = require('knex');`,
    `import knex from 'knex';`,
    `import { readFileSync } from 'node:fs';`,
    `import { readFileSync } from 'fs';`,
    `import { x } from './interval-set.test.ts';`,
  ]) {
    assert.is(importsOf('broker/core/groups/group.ts', line).length, 1, line);
  }
});

test('an import that the table allows is not found', () => {
  assert.equal(
    importsOf('broker/core/groups/group.ts', `import { limits } from '../../../proto/limits.ts';`),
    [],
  );
  assert.equal(
    importsOf(
      'broker/core/groups/group.ts',
      `// import knex from 'knex';\n/** like import('knex') */`,
    ),
    [],
  );
  assert.equal(
    importsOf('tui/commands/serve/serve.ts', `await import('../../../broker/main.ts');`),
    [],
  );
  assert.equal(
    importsOf(
      'broker/listeners/http/app.ts',
      `import type { Router } from '../../router/router-interface.ts';`,
    ),
    [],
  );
});

test('the way of an import matters: dynamic or erased only where the table says so', () => {
  assert.is(
    importsOf('tui/commands/serve/serve.ts', `import { startNode } from '../../../broker/main.ts';`)
      .length,
    1,
  );
  assert.is(
    importsOf('tui/commands/queues/send.ts', `await import('../../../broker/main.ts');`).length,
    1,
  );
  assert.is(
    importsOf(
      'broker/listeners/http/app.ts',
      `import { Router } from '../../router/router-interface.ts';`,
    ).length,
    1,
  );
  assert.is(importsOf('somewhere/else.ts', '').length, 1);
});

/** The packages that an entry loads. The builds inline the one function of `@exodus/bytes`. */
const packagesLoadedBy = (entry: string): string[] =>
  [...reachablePackages(sources, entry)].filter((name) => name !== '@exodus/bytes');

test('the SDK loads no package but undici', () => {
  const entry = 'tui/client/client.ts';
  if (!existsSync(entry)) {
    return;
  }
  expectNone(packagesLoadedBy(entry).filter((name) => name !== 'undici'));
});

test('the command line loads no part of the SDK before it runs a command', () => {
  const files = [...reachableFiles(sources, 'tui/run-cli.ts').keys()];
  assert.ok(files.includes('tui/commands/print/describe-error.ts'), 'imports are followed');
  expectNone(files.filter((path) => path.startsWith('tui/client/')));
});

test('the internal entry of the SDK loads no package', () => {
  expectNone(packagesLoadedBy('tui/client/internal.ts'));
});

test('commands and screen reach the SDK only through its entries, and the screen reaches commands only as verbs', () => {
  const refused = (path: string, target: string) =>
    importsOf(path, `import { x } from '../../${target}';`).length;
  for (const path of [
    'tui/commands/queues/x.ts',
    'tui/screen/lists/x.ts',
    'tui/operations/demo/x.ts',
  ]) {
    assert.is(refused(path, 'client/client.ts') + refused(path, 'client/internal.ts'), 0, path);
    assert.is(refused(path, 'client/transport/timers.ts'), 1, path);
    assert.is(importsOf(path, `await import('../../client/worker/worker.ts');`).length, 1, path);
  }
  assert.is(refused('tui/screen/lists/x.ts', 'commands/command-form-registry.ts'), 0);
  assert.is(refused('tui/screen/lists/x.ts', 'commands/queues/queue-commands.ts'), 1);
  assert.is(refused('tui/operations/demo/x.ts', 'commands/command-form-registry.ts'), 1);
});

test('the command line loads neither React nor Ink before a screen is wanted', () => {
  const commands = sources.filter(
    ({ path }) => /^tui\/(commands\/|main\.ts|run-cli\.ts)/.test(path) && !isTest(path),
  );
  expectNone(
    commands.flatMap(({ path }) =>
      [...reachablePackages(sources, path)]
        .filter((name) => name === 'react' || name === 'ink')
        .map((name) => `${path} loads ${name}`),
    ),
  );
});

test('what a file loads is followed through our own files', () => {
  const tree: Source[] = [
    {
      path: 'tui/a.ts',
      text: `import { b } from './b.ts';\nimport type { z } from './erased.ts';`,
    },
    {
      path: 'tui/b.ts',
      text: `import './a.ts';\nimport { c } from './deep/c.ts';\nawait import('./later.ts');`,
    },
    { path: 'tui/deep/c.ts', text: `import { x } from '@scope/package/part';` },
    { path: 'tui/later.ts', text: `import 'ink';` },
    { path: 'tui/erased.ts', text: `import 'react';` },
  ];
  assert.equal([...reachablePackages(tree, 'tui/a.ts')], ['@scope/package']);
});

test('run-time code uses nothing that is only there for development', () => {
  const read = (file: string): Record<'dependencies' | 'devDependencies', Record<string, string>> =>
    JSON.parse(readFileSync(file, 'utf8'));
  const root = read('package.json');
  const nestjs = read('examples/nestjs/package.json');
  const packageFor = (path: string) => (path.startsWith('examples/nestjs/') ? nestjs : root);
  const findings: string[] = [];
  for (const { path, text } of sources) {
    const { dependencies, devDependencies } = packageFor(path);
    for (const { specifier, kind } of readImports(text)) {
      const name = packageOf(specifier);
      if (name === undefined || name === 'chasqui' || name === 'chasqui-client') {
        continue;
      }
      if (ships(path) && kind !== 'type' && devDependencies[name] !== undefined) {
        findings.push(`${path}: ${name} is for development`);
      }
      if (dependencies[name] === undefined && devDependencies[name] === undefined) {
        findings.push(`${path}: ${name} is not in package.json`);
      }
    }
  }
  expectNone(findings);
});

test('the sources keep the rules of the house', () => {
  expectNone(sources.flatMap(findBrokenRules));
});

test('a source that breaks a rule of the house is found', () => {
  const broken: readonly Source[] = [
    { path: 'broker/router/x.ts', text: `throw new Error('no code');` },
    { path: 'storage-adapters/x.ts', text: `throw new TypeError('no code');` },
    { path: 'broker/auth/tests.ts', text: `throw new Error('no code');` },
    { path: 'broker/router/x.ts', text: 'const until = Date.now() + 10;' },
    {
      path: 'tui/x.test.ts',
      text: 'await new Promise((done) => setTimeout(done, 10));\ntest.run();',
    },
    {
      path: 'tui/x.test.ts',
      text: `import { setTimeout as pause } from 'node:timers/promises';\ntest.run();`,
    },
    { path: 'tui/x.test.ts', text: `test.only('a', () => {});\ntest.run();` },
    {
      path: 'tui/x.test.ts',
      text: `const test = testUnless(missingPackage('tmux'));\ntest.run();`,
    },
    { path: 'tui/x.gate.test.ts', text: 'if (isFullMatrix) {}\ntest.run();' },
    { path: 'tui/x.test.ts', text: `test.before(() => {});\ntest.run();` },
    { path: 'tui/x.test.ts', text: `test('a', () => {});` },
    { path: 'tui/x.ts', text: '// see /home/someone/notes' },
    { path: 'tui/client/helpers.ts', text: '' },
    { path: 'tui/client/text-utils.ts', text: '' },
    { path: 'tui/client/index.ts', text: '' },
    { path: 'broker/lease-manager.test.ts', text: 'test.run();' },
  ];
  for (const source of broken) {
    assert.is(findBrokenRules(source).length, 1, `${source.path}: ${source.text}`);
  }
  assert.equal(
    findBrokenRules({
      path: 'broker/x.ts',
      text: `// never throw new Error('x')\nthrow new BrokerError('x');`,
    }),
    [],
  );
});

test('no files import each other in a cycle', () => {
  expectNone(findImportCycles(sources));
});

test('a cycle is found even if it passes through an import of types', () => {
  const cycle = [
    { path: 'a.ts', text: `import { b } from './b.ts';` },
    { path: 'b.ts', text: `import type { A } from './a.ts';` },
  ];
  assert.equal(findImportCycles(cycle), ['a.ts → b.ts → a.ts']);
});

test('no file has more than 500 lines of code, apart from tables', () => {
  expectNone(sources.filter(({ text }) => countedLines(text) > 500).map(({ path }) => path));
});

test('comments, tables, blank lines and brackets do not count as lines of a file', () => {
  const comments = '/**\n * A comment.\n */\n// Another.\n';
  const tables = `export const rows: Row[] = [\n  { a: 1 },\n];\nconst words = {\n  a: 'b',\n} as const;\n`;
  const code =
    'const f = () => {\n  // Why.\n  work();\n};\nclass A {\n  rows = [\n    1,\n  ];\n}\n';
  assert.is(countedLines(`${comments}\n${tables}\n${code}`), 5);
});

test('every path that ARCHITECTURE.md or the import rules name exists', () => {
  const described = readFileSync('ARCHITECTURE.md', 'utf8').match(/(?<=`)[\w-]+\/[\w/.-]*(?=`)/g)!;
  const ruled = layers
    .flatMap(({ at, ours }) => [...at, ...ours])
    .map((path) => path.replace(/^\w+:/, ''));
  expectNone([...described, ...ruled].filter((path) => !existsSync(path)));
});

test(`no function is longer than ${linesMax} lines`, () => {
  expectNone(sources.flatMap((source) => findLongFunctions(source, linesMax)));
});

test('a long function is found in each form it can be written', () => {
  const body = (indent: string) => `${indent}  work();\n`.repeat(5);
  for (const text of [
    `export async function f(): Promise<void> {\n${body('')}}\n`,
    `function f(\n  a: string,\n  b: string,\n): void {\n${body('')}}\n`,
    `const f = async (a: string) => {\n${body('')}};\n`,
    `class A {\n  private async *f<T>(a: T): Gen {\n${body('  ')}  }\n}\n`,
    `class A {\n  get f() {\n${body('  ')}  }\n}\n`,
    `test('a', () =>\n  withX(async (x) => {\n${body('  ')}  }));\n`,
  ]) {
    assert.is(findLongFunctions({ path: 'x.ts', text }, 5).length, 1, text);
    assert.is(findLongFunctions({ path: 'x.ts', text }, 10).length, 0, text);
  }
  assert.equal(
    findLongFunctions({ path: 'x.ts', text: `if (\n  a &&\n  b\n) {\n${body('')}}\n` }, 3),
    [],
  );
  assert.equal(findLongFunctions({ path: 'x.ts', text: `interface A {\n${body('')}}\n` }, 3), []);
});

test('no line is packed', () => {
  expectNone(sources.flatMap(findPackedLines));
});

test('a literal that is spread in place is found, and so are assignments that share a line', () => {
  for (const text of [
    'const all = { ...{ a, b }, c };',
    'const all = {\n  ...{\n    a: f(1),\n  },\n};',
    `run(...['--name', ']']);`,
    'const [a, b] = [f(1, 2), 2];',
    'let [a = 0, { b }] = [\n  x,\n  y,\n];',
    'const [a, b]: string[][] = [[], []];',
    'for (let [at, size] = [0, 0]; at < end; at += size) {}',
    'if (isNew) [this.#a, b] = [this.#a + 1, other.b];',
  ]) {
    assert.is(findPackedLines({ path: 'x.ts', text }).length, 1, text);
  }
});

test('a swap, a conditional spread and a computed list are not packed lines', () => {
  for (const text of [
    '[a, b] = [b, a];',
    '[list[i], list[j]] = [list[j]!, list[i]!];',
    'const all = { ...(a && { a }), ...(b ? [b] : []) };',
    'const all = [...[1, 2].map(f)];',
    'const [a, b] = [1, 2].map(f);',
    'const [program, ...rest] = [...prefix, name];',
    'const f = (...[a, b]: Parameters<F>) => a;',
    `const text = '...{ a, b },'; // const [a, b] = [x, y];`,
  ]) {
    assert.equal(findPackedLines({ path: 'x.ts', text }), [], text);
  }
});

test('the repository has the agreed top-level directories and no others', () => {
  const agreed = [
    'tui',
    'broker',
    'storage-adapters',
    'proto',
    'migrations',
    'examples',
    'deploy',
    'docs',
    '.ci',
    '.github',
  ];
  const listed = execFileSync('git', ['ls-files', '-z'], { encoding: 'utf8' }).split('\0');
  const directories = new Set(
    listed.filter((path) => path.includes('/')).map((path) => path.split('/')[0]!),
  );
  assert.ok(directories.has('broker'), 'git lists the files');
  expectNone([...directories].filter((directory) => !agreed.includes(directory)));
});

test.run();
