import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { anyCharacter } from '../../../../broker/test/rig/samples/any-character.ts';
import { findValues, isNestedDeeper } from './json-scan.ts';

const depthOf = (value: unknown): number =>
  typeof value === 'object' && value !== null
    ? 1 + Math.max(0, ...Object.values(value).map(depthOf))
    : 0;

/** Text that looks like JSON, or like the end of a string. */
const trickyText = fc.oneof(
  fc.constantFrom('[[[', '"', '\\', '\\"[', ']]]}', '"'.repeat(40), 'payload', '"payload":'),
  fc.string({ maxLength: 60, unit: anyCharacter }),
);
const values = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 5 },
    trickyText,
    fc.double({ noNaN: true }),
    fc.constantFrom(null, true, false),
    fc.array(tie('value')),
    fc.dictionary(trickyText, tie('value')),
  ),
})).value;

test('lists and objects count as depth, brackets and quotes in strings do not', async () => {
  const depthMax = 20;
  await fc.assert(
    fc.property(values, fc.integer({ min: depthMax - 5, max: depthMax }), (value, around) => {
      const json = `${'['.repeat(around)}${JSON.stringify(value)}${']'.repeat(around)}`;
      assert.is(
        isNestedDeeper(Buffer.from(json), depthMax),
        around + depthOf(value) > depthMax,
        json,
      );
    }),
  );
});

/** Puts white space between the parts of JSON text. */
const spaced = (json: string, space: string): string =>
  json.replace(/"(?:[^"\\]|\\.)*"|[^\s"]/gsu, (part) =>
    /^[{}[\]:,]$/.test(part) ? `${space}${part}${space}` : part,
  );

const payloadsIn = (json: string) =>
  findValues(Buffer.from(json), ['messages', '*', 'payload'])?.map(
    (span) => span && Buffer.from(json).toString('utf8', span.start, span.end),
  );

test('every value at a path is found with its own text, whatever stands around it', async () => {
  const message = fc.record(
    { before: values, payload: values, after: values },
    { requiredKeys: [] },
  );
  const space = fc.constantFrom('', ' ', '\r\n\t');
  await fc.assert(
    fc.property(fc.array(message, { maxLength: 4 }), values, space, (messages, other, gap) => {
      const texts = messages.map(({ payload }) =>
        payload === undefined ? undefined : JSON.stringify(payload),
      );
      const found = payloadsIn(spaced(JSON.stringify({ other, messages, last: other }), gap));
      assert.equal(
        found,
        texts.map((text) => text && spaced(text, gap).trim()),
      );
    }),
  );
});

test('of repeated names the last one counts, as for the parser, and names may be written with escapes', () => {
  assert.equal(payloadsIn('{"messages":[{"payload":1,"p\\u0061yload":1.10}]}'), ['1.10']);
  assert.equal(payloadsIn('{"messages":[{"payload":1}],"messages":[{},{"payload":2}]}'), [
    undefined,
    '2',
  ]);
  assert.equal(payloadsIn('{"messages":[{"payload":1}],"messages":7}'), []);
  assert.equal(payloadsIn('[{"messages":[{"payload":1}]}]'), []);
  assert.equal(payloadsIn('{"messages":[{"payload2":1,"payloa":2,"\\":3}]}'), [undefined]);
});

test('bytes that are no JSON are read to their end', () => {
  const halves = [
    '{"messages"',
    '{"messages":[{"payload"',
    '{"messages":[{"payload":"',
    '{"messages":[{]}',
    '{"messages":[,,]}',
  ];
  for (const text of [
    '',
    '"',
    '"\\',
    ']'.repeat(5000),
    `"${'x'.repeat(5000)}`,
    `"${'\\'.repeat(5000)}`,
    ...halves,
  ]) {
    assert.is(isNestedDeeper(Buffer.from(text), 1000), false, text);
    assert.ok(payloadsIn(text) !== undefined, text);
  }
});

test.run();
