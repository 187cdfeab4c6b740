import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { AffectedGroup, BrokerCause, Reason } from '../../client/client.ts';
import { findCauseInGroup } from './add-findings-to-cause.ts';

const error = { id: 'e', kind: 'error' } as BrokerCause;

function reasonOf(cause: string, count: number): Reason {
  const shared = [{ search: 'json.currency:JPY', sentence: `All ${count} have currency JPY.` }];
  const causes = [{ id: 'e', error: 'bad', count, shared, workers: [] }];
  return { cause, facts: {}, causes } as unknown as Reason;
}

/** The sentences about a queue whose list of causes has counted 15 dead letters. */
function sentencesOf(...verdict: Reason[]): string[] {
  const listed = { kind: 'queue', name: 'q', retrying: 0, dead: 15 } as AffectedGroup;
  const { group, findings } = findCauseInGroup(error, listed, verdict)!;
  return [group.sentence, ...findings];
}

test('messages that have died since the comparison are not counted beside its finding', () => {
  const finding = 'All 12 have currency JPY.';
  assert.equal(sentencesOf(reasonOf('failing', 12)), ['12 waiting for a retry.', finding]);
  assert.equal(sentencesOf(reasonOf('dead_letters', 12)), ['12 dead letters.', finding]);
});

test('each finding about an error with retries and dead letters says which of them it counts', () => {
  assert.equal(sentencesOf(reasonOf('failing', 12), reasonOf('dead_letters', 15)), [
    '12 waiting for a retry, 15 dead letters.',
    'Retries: All 12 have currency JPY.',
    'Dead letters: All 15 have currency JPY.',
  ]);
});

test.run();
