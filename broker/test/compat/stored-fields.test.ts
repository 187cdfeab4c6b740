// Needs its own process: a release's log.js replaces the message types that protobufjs keeps for
// everybody.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { previousRelease, unpackRelease } from './releases.ts';
import {
  fieldsOfOptions,
  fieldsOfProto,
  formatViolations,
  loadOptionTables,
  type StoredField,
} from './stored-fields.ts';

const released: Record<string, string[]> = JSON.parse(
  readFileSync('broker/test/compat/released-levels.json', 'utf8'),
);

test('every stored field and option is in a released feature level, or is assigned to the unreleased one', async () => {
  const fields = [
    ...fieldsOfProto(readFileSync('proto/log.proto', 'utf8')),
    ...fieldsOfOptions(await loadOptionTables('dist')),
  ];
  const page = readFileSync('docs/internals/format.md', 'utf8');
  const violations = formatViolations({
    fields,
    released,
    supportedLevel: supportedFeatureLevel,
    page,
  });
  assert.is(violations.length, 0, violations.join('\n'));
});

/**
 * Lists the fields and enum values that a release's compiled log.proto has, as `Message.keyHash`.
 */
async function compiledFields(dist: string): Promise<string[]> {
  const { chasqui } = await import(pathToFileURL(join(dist, 'proto/generated/log.js')).href);
  return Object.entries<{ prototype?: object }>(chasqui.v1).flatMap(([type, compiled]) =>
    Object.entries(Object.getOwnPropertyDescriptors(compiled.prototype ?? compiled))
      .filter(([, { enumerable, value }]) => enumerable && typeof value !== 'function')
      .map(([name]) => `${type}.${name}`),
  );
}

test("the list of the released levels has exactly what the previous release's package knows", async () => {
  const { dist, featureLevel } = unpackRelease();
  const options = fieldsOfOptions(await loadOptionTables(dist)).map(({ id }) => id);
  const asCompiled = (id: string) =>
    id.replace(/ = .*/, '').replace(/_([a-z])/g, (_, letter) => letter.toUpperCase());
  const known = [...(await compiledFields(dist)), ...options];
  const listed = Object.values(released).flat().map(asCompiled);
  const advice = `released-levels.json must list what ${previousRelease.version} stores. It changes only at a release.`;
  assert.equal(listed.toSorted().join('\n'), known.toSorted().join('\n'), advice);
  assert.is(Object.keys(released).length, featureLevel, advice);
});

/** Checks a small format whose level 1 is released. */
function violationsOf(fields: readonly StoredField[], page = '', supportedLevel = 2): string {
  const first = ['A.old = 1: string', 'Kind.PLAIN = 0: enum value'];
  return formatViolations({ fields, released: { 1: first }, supportedLevel, page }).join('\n');
}

const proto = (field = '', value = '') =>
  fieldsOfProto(
    `syntax = "proto3";\nmessage A {\nstring old = 1;\n${field}\n}\nenum Kind {\nPLAIN = 0;\n${value}\n}`,
  );

test('a new field or enum value needs the comment of the unreleased level, and a row in its section of the page', () => {
  const marked = proto('bool fresh = 2; // feature level 2');
  assert.is(violationsOf(marked, '## Feature level 2\n`fresh`'), '');
  assert.match(
    violationsOf(marked, '## Feature level 1\n`fresh`'),
    'Describe it under "Feature level 2"',
  );
  assert.match(
    violationsOf(marked, '## Feature level 2\n`fresh`', 1),
    'Raise supportedFeatureLevel to 2.',
  );
  for (const fields of [
    proto('bool fresh = 2; // feature level 1'),
    proto('bool fresh = 2;'),
    proto('', 'FRESH = 1;'),
  ]) {
    assert.match(
      violationsOf(fields),
      /fresh.* is new\. Levels up to 1 are released.*the comment "feature level 2"/i,
    );
  }
});

test('a new option needs the unreleased level in its row, and a new choice a row in the page', () => {
  const withOption = (level: number) => [
    ...proto(),
    ...fieldsOfOptions({
      group: { mode: { type: 'choice', choices: ['fast'], summary: '', level } },
    }),
  ];
  assert.is(violationsOf(withOption(2), '## Feature level 2\n`mode` may be `fast`'), '');
  assert.match(violationsOf(withOption(1)), /group option mode is new.* Give its row `level: 2`/);
  assert.match(
    violationsOf(withOption(2), '## Feature level 2\n`mode`'),
    /^group option mode: fast is new/,
  );
});

test('a released field cannot be removed, renumbered or given another type', () => {
  for (const field of ['', 'string old = 2;', 'bytes old = 1;']) {
    const fields = fieldsOfProto(`syntax = "proto3";\nmessage A { ${field} }`);
    assert.match(violationsOf(fields), 'A.old = 1: string is released');
  }
});

test.run();
