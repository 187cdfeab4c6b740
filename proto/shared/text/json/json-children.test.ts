import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runAllSteps } from '../../stepwise-work.ts';
import { childrenOf } from './json-children.ts';
import { stepBytes } from './json-reader.ts';

const parsedChildren = (text: string, max: number) =>
  runAllSteps(childrenOf(Buffer.from(text), max)).map(([name, value]) => [
    name,
    JSON.parse(`${Buffer.from(value)}`),
  ]);

test('the children are the first fields or items that JSON.parse finds', async () => {
  const parent = fc.oneof(fc.array(fc.jsonValue()), fc.dictionary(fc.string(), fc.jsonValue()));
  await fc.assert(
    fc.property(parent, fc.nat(2), fc.nat(6), (value, indent, max) => {
      const text = JSON.stringify(value, undefined, indent);
      const entries = Object.entries(JSON.parse(text)).slice(0, max);
      const expected = entries.map(([name, child]) => [Array.isArray(value) ? '*' : name, child]);
      assert.is(JSON.stringify(parsedChildren(text, max)), JSON.stringify(expected));
    }),
  );
});

test('a step may end anywhere, also inside an escape', () => {
  for (let length = stepBytes - 20; length < stepBytes; length++) {
    const fields = { a: `${'x'.repeat(length)}\\",`, b: [{ c: ']' }] };
    assert.equal(parsedChildren(JSON.stringify(fields), 9), Object.entries(fields));
  }
});

test.run();
