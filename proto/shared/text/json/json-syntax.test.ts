import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { jsonProblem } from './json-syntax.ts';

function assertAgreesWithParse(bytes: Buffer): void {
  const text = bytes.toString('latin1');
  let expected: 'syntax' | undefined;
  try {
    JSON.parse(text);
  } catch {
    expected = 'syntax';
  }
  assert.is(jsonProblem(bytes, 1_000), expected, JSON.stringify(text));
}

test('every sequence of up to five tokens gets the verdict of JSON.parse', () => {
  const tokens = ['[', ']', '{', '}', ',', ':', '"a"', '1'];
  let texts = [''];
  for (let length = 0; length <= 5; length++) {
    for (const text of texts) {
      assertAgreesWithParse(Buffer.from(text));
    }
    texts = texts.flatMap((text) => tokens.map((token) => text + token));
  }
});

test('a text with any byte at any position, or cut off there, gets the verdict of JSON.parse', () => {
  const valid = Buffer.from(' {"é\\u00aF\\n":[-0.5e+1,10E2,true,false,null,{}],"b":"abcdefg"}');
  for (let at = 0; at <= valid.length; at++) {
    assertAgreesWithParse(valid.subarray(0, at));
    for (let byte = 0; byte < 256; byte++) {
      assertAgreesWithParse(Buffer.from([...valid].toSpliced(at, 1, byte)));
    }
  }
});

test('a long string with a special byte at any position gets the verdict of JSON.parse', () => {
  const valid = Buffer.from(`"${'né'.repeat(70)}"`);
  for (let at = 0; at <= valid.length; at++) {
    assertAgreesWithParse(valid.subarray(0, at));
    for (const inserted of ['"', '\\', '\\"', '\0', '\x1f', ' ']) {
      assertAgreesWithParse(Buffer.from([...valid].toSpliced(at, 0, ...Buffer.from(inserted))));
    }
  }
});

test('random JSON, whole or damaged, gets the verdict of JSON.parse', async () =>
  await fc.assert(
    fc.property(
      fc.json({ stringUnit: 'binary' }),
      fc.nat(),
      fc.nat(2),
      fc.string({ unit: fc.constantFrom(...'"\\,:[]{}0.e-u \n'), maxLength: 2 }),
      (text, position, removed, inserted) => {
        const at = position % text.length;
        assertAgreesWithParse(Buffer.from(text));
        assertAgreesWithParse(Buffer.from(text.slice(0, at) + inserted + text.slice(at + removed)));
      },
    ),
    { numRuns: 2_000 },
  ));

test('lists and objects may be nested up to the limit, and brackets in strings do not count', () => {
  const json = Buffer.from('[[],{"a":["[["]},[]]');
  assert.is(jsonProblem(json, 3), undefined);
  assert.is(jsonProblem(json, 2), 'depth');
});

test.run();
