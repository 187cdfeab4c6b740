import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { jsonText } from '../../../../broker/test/rig/samples/json-text-arbitrary.ts';
import { runAllSteps } from '../../stepwise-work.ts';
import { isJsonInSteps, stepBytes } from './json-reader.ts';

function check(text: string): void {
  const bytes = Buffer.from(text);
  let isParsed = true;
  try {
    JSON.parse(bytes.toString());
  } catch {
    isParsed = false;
  }
  assert.is(runAllSteps(isJsonInSteps(bytes)), isParsed, JSON.stringify(text));
}

test('the reader accepts the texts that JSON.parse accepts, and no others', async () => {
  const part = fc.constantFrom(
    ...'[]{},:"\\ \n\u0001-+.eE01u',
    '"a"',
    'true',
    'nul',
    '\\u00e9',
    '',
  );
  const damaged = fc.tuple(jsonText, fc.nat(), part).map(([text, position, other]) => {
    const at = position % text.length;
    return text.slice(0, at) + other + text.slice(at + 1);
  });
  const texts = fc.oneof(jsonText, damaged, fc.string({ unit: part, maxLength: 6 }));
  await fc.assert(fc.property(texts, check), {
    seed: Number(process.env.SEED ?? 1),
    numRuns: 3_000,
  });
  for (const text of ['[1,]', '{"a":1,}', '[1}', '01', '1.', '1e', '1 2', '[]]', '\ufeff1']) {
    check(text);
  }
  for (let length = stepBytes - 12; length <= stepBytes; length++) {
    check(`{"${'a'.repeat(length)}\\u00e9":"\\""}`);
    check(`["${'a'.repeat(length)}\\u00e",1]`);
  }
  check(`${'['.repeat(100)}${']'.repeat(100)}`);
});

test.run();
