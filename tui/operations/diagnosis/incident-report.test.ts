import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { FailureCause } from '../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { effectOf } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { withTotals } from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import {
  incidentGroupsOf,
  incidentsOf,
} from '../../../proto/shared/diagnosis/incidents/current-incidents.ts';
import type { AffectedGroup, Reason } from '../../client/client.ts';
import { buildIncidentReport } from './incident-report.ts';

const error = { id: 'e1', kind: 'error', title: 'bad amount', advice: 'Fix it.', facts: {} };

const queue = (name: string, retrying: number, dead: number): AffectedGroup => ({
  kind: 'queue',
  name,
  problem: dead ? 'dead_letters' : 'failing',
  severity: 'failure',
  sentence: '',
  messages: retrying + dead,
  retrying,
  dead,
  paused: false,
  mayChange: true,
});

/** A verdict whose comparison has seen `count` dead letters. */
function compared(count: number, sentence: string, more: Partial<FailureCause> = {}): Reason[] {
  const failure = {
    id: error.id,
    error: error.title,
    count,
    isEstimate: false,
    sentence: '',
    compared: { failed: count, acked: 40, isSample: false },
    shared: [{ search: 'json.currency:JPY', failed: count, acked: 0, sentence }],
    workers: [],
    ...more,
  };
  const facts = { dead: count };
  return [
    {
      cause: 'dead_letters',
      severity: 'failure',
      since: null,
      sentence: '',
      facts,
      causes: [failure],
    },
  ];
}

function report(groups: AffectedGroup[], verdict: Reason[]) {
  const [incident] = incidentsOf([withTotals(error, groups)], ({ problem }) => ({
    effect: effectOf({ cause: problem, facts: {} }),
    summary: error.title,
  }));
  const { fact, culprits, advice, evidence } = buildIncidentReport(
    incident!,
    incidentGroupsOf(incident!)[0],
    verdict,
  );
  return { fact, culprit: culprits[0]?.sentence, advice: advice[0]!, evidence };
}

test('the fact and the action count the live dead letters, and an older culprit counts none', () => {
  const verdict = compared(12, 'All 12 have currency JPY.');
  assert.is(report([queue('pay', 0, 12)], verdict).culprit, 'All 12 have currency JPY.');

  const { fact, culprit, advice } = report([queue('pay', 0, 15)], verdict);
  assert.equal(
    [fact, culprit, advice.key],
    [
      '15 dead letters.',
      'All sampled failures have currency JPY.',
      ['redriveAll', 'redrives the 15 dead letters'],
    ],
  );
});

test('a culprit of one message keeps its grammar without its count', () => {
  const { culprit } = report([queue('pay', 0, 3)], compared(1, '1 of 1 has currency JPY.'));
  assert.is(culprit, 'All sampled failures have currency JPY.');
});

test('a culprit is one sentence, even if its value has a full stop, and the rest is evidence', () => {
  const sentence = 'All 12 have shop "St. Moritz". They also share zone 3.';
  const { culprit, evidence } = report([queue('pay', 0, 12)], compared(12, sentence));
  assert.equal(
    [culprit, evidence],
    ['All 12 have shop "St. Moritz".', ['They also share zone 3.']],
  );
});

test('the dead letters of an error go before its retries, which come by themselves', () => {
  assert.is(report([queue('pay', 3, 0)], []).advice.key![1], 'retries the 3 failed messages');
  assert.is(report([queue('pay', 3, 1)], []).advice.key![1], 'redrives the dead letter');
});

test('the action of an error counts all its queues, and one success makes it safe in only one', () => {
  const verdict = compared(12, 'All 12 have currency JPY.', { succeedsAgain: true });
  assert.ok(report([queue('eu', 0, 12)], verdict).advice.repair!.isSafe);

  const { culprit, advice } = report([queue('eu', 0, 12), queue('us', 0, 5)], verdict);
  assert.is(culprit, 'Queue eu: All 12 have currency JPY.');
  assert.is(advice.key![1], 'redrives the 17 dead letters');
  assert.equal(advice.repair, { command: ['cause', 'redrive', 'e1'], isSafe: false });
});

test.run();
