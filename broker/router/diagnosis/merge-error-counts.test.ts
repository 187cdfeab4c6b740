import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupPart } from '../../runtime/queries/partition-query-types.ts';
import { errorsOfGroup } from './merge-error-counts.ts';

const now = 86_400_000;

/**
 * The severities of errors whose newest dead letters have these dates, in a queue that has a recent
 * dead letter.
 */
function severitiesOf(...dates: (number | undefined)[]): string[] {
  const counts = dates.map((lastDeadAt, n) => ({
    id: `${n}`,
    error: '',
    retrying: 0,
    dead: 1,
    lastDeadAt,
  }));
  const parts = [{ errors: { counts, isSampled: true } }] as unknown as GroupPart[];
  const reason = {
    cause: 'dead_letters',
    severity: 'failure',
    since: null,
    facts: {},
    sentence: '',
  } as const;
  return errorsOfGroup(parts, [reason], now).map(({ effect }) => effect.severity);
}

test('an error without a date has the severity of its queue', () => {
  assert.equal(severitiesOf(0, now, undefined), ['fine', 'failure', 'failure']);
});

test('a queue stays a failure if the sample has missed its recent dead letters', () => {
  assert.equal(severitiesOf(0, 0), ['failure', 'failure']);
});

test.run();
