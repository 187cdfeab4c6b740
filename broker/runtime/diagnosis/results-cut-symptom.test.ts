import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupDefinition } from '../../core/groups/group-definition.ts';
import type { ResultsCut } from '../../core/results/result-cuts.ts';
import { resultsCutSymptom } from './results-cut-symptom.ts';

const minute = 60_000;
const cuts: ResultsCut[] = [
  { limit: 'disk', since: 0, at: 0, count: 5, keptMs: 20 * minute },
  { limit: 'queueBytes', since: 0, at: 30 * minute, count: 70, keptMs: 10 * minute },
];

function symptomAt(minutes: number, options: Partial<GroupDefinition> = {}) {
  const queue = { resultCuts: cuts, keptIdsCut: undefined, definition: options as GroupDefinition };
  return resultsCutSymptom({ partition: 1, now: minutes * minute }, queue);
}

test('each limit that has ended results is reported for an hour, the latest first', () => {
  const latest = {
    partition: 1,
    since: 30 * minute,
    keptMs: 10 * minute,
    limit: 'queueBytes',
    count: 70,
  };
  assert.equal(symptomAt(59), { resultsCut: { ...latest, otherLimits: 'disk' } });
  assert.equal(symptomAt(60), { resultsCut: { ...latest, otherLimits: undefined } });
  assert.is(symptomAt(90), undefined);
});

test('a queue with kept ids reports its cuts as those of its ids', () => {
  assert.equal(Object.keys(symptomAt(30, { keepAckedIds: true })!), ['keptIdsCut']);
});

test('the report ends once the owner has chosen a time that fits', () => {
  assert.ok(symptomAt(30, { keepResultsMs: 11 * minute }));
  assert.is(symptomAt(30, { keepResultsMs: 10 * minute }), undefined);
});

test.run();
