import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runAllSteps } from '../../../../proto/shared/stepwise-work.ts';
import { findSuspectTraits, isBeyondChance } from './suspect-traits.ts';
import { type MessageTerms, unpackTraits } from './trait-predicates.ts';

const start = Date.parse('2030-01-01');

/** Makes one message for each value of the field, a second apart. */
function messagesWith(field: string, values: readonly string[]): MessageTerms[] {
  return values.map((value, index) =>
    unpackTraits({
      terms: `${field}:*\n${field}:${value}`,
      unread: [],
      sentAt: start + 1_000 * index,
    }),
  );
}

test('a trait is beyond chance only if enough messages have it', () => {
  const isProven = (count: number) => {
    const suspected = messagesWith('json.region', Array(count).fill('north'));
    const others = messagesWith('json.region', Array(count).fill('south'));
    const suspect = { term: 'json.region:north', share: 1, otherShare: 0, tries: 20 };
    return isBeyondChance(suspect, suspected, others);
  };

  assert.equal([isProven(2), isProven(20)], [false, true]);
});

test('a value is no suspect if its field merely grows', () => {
  const suspectsAmong = (batches: string) => {
    const values = [...batches].flatMap((batch) => Array<string>(20).fill(batch));
    const messages = messagesWith('json.batch', values);
    const wanted = { countMin: 5, isStrong: (share: number, other: number) => share - other > 0.9 };
    const suspects = runAllSteps(
      findSuspectTraits(messages.slice(-20), messages.slice(0, -20), wanted),
    );
    return suspects.map(({ term }) => term);
  };

  assert.equal(suspectsAmong('abcdef'), []);
  assert.equal(suspectsAmong('cacacf'), ['json.batch:f']);
});

test('a new customer who floods a quiet queue is a suspect, although its number is the largest', () => {
  const wanted = { countMin: 5, isStrong: (share: number, other: number) => share - other > 0.9 };
  const flood = Array<string>(300).fill('88213');
  const isMissedAfter = (length: number, step: number) => {
    const usual = Array.from({ length }, (_, n) => String((n * step) % 101));
    const messages = messagesWith('json.customer', [...usual, ...flood]);
    const suspects = runAllSteps(
      findSuspectTraits(messages.slice(length), messages.slice(0, length), wanted),
    );
    return suspects[0]?.term !== 'json.customer:88213';
  };

  for (const step of [23, 37, 59, 71]) {
    const missed = [30, 35, 40, 45, 50].filter((length) => isMissedAfter(length, step));
    assert.equal(missed, [], `customers in steps of ${step}`);
  }
});

test('a field that merely grows is no suspect, although most messages have its last value', () => {
  const usual = [...'abcde'].flatMap((hour) => Array<string>(12).fill(hour));
  const messages = messagesWith('json.hour', [...usual, ...Array<string>(300).fill('f')]);
  const wanted = { countMin: 5, isStrong: (share: number, other: number) => share > other };

  assert.equal(
    runAllSteps(findSuspectTraits(messages.slice(60), messages.slice(0, 60), wanted)),
    [],
  );
});

test.run();
