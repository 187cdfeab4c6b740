import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { HarmClass } from '../../../proto/shared/diagnosis/cause-harm-ranking.ts';
import { failureRows } from '../../../proto/shared/diagnosis/groups/failure-cause-definitions.ts';
import type { GroupHealth } from '../../../proto/shared/diagnosis/groups/health-facts.ts';
import {
  causes,
  type Reason,
  type Severity,
  troubleScore,
  verdictOf,
} from '../../../proto/shared/diagnosis/groups/verdict.ts';
import type { CurrentIncident } from '../../client/client.ts';
import { incidentStyle, reasonStyle, troublesIn } from './verdict-style.ts';

const reason = (cause: string): Reason => ({
  cause,
  severity: failureRows.some((row) => row.cause === cause) ? 'failure' : 'warning',
  since: null,
  facts: {},
  sentence: '',
});
const now = 10_000_000;
const unattended: GroupHealth = {
  now,
  counts: { ready: 31, dead: 0 },
  rates: { inPerSecond: 0, outPerSecond: 0 },
  options: { leaseMs: 30_000 },
  consumers: 0,
  paused: false,
  symptoms: {},
};
const withDeadLetter = (ageMs: number): GroupHealth => ({
  ...unattended,
  counts: { ready: 31, dead: 1 },
  symptoms: { lastDead: { since: now - ageMs, error: 'declined' } },
});

test('each sign has one colour, and a worse sign comes first', () => {
  const dropping = { ...reason('full'), facts: { overflow: 'drop-oldest' } };
  const troubles = troublesIn([dropping, ...causes.map(reason)]);
  const styles = troubles.map(reasonStyle).map(({ sign, token }) => `${sign} ${token}`);
  const changes = styles.filter((style, index) => style !== styles[index - 1]);
  assert.equal(changes, ['✖ danger', '! warn', '· muted']);
});

test('an incident has the sign of its worst cause, unless that only drops messages', () => {
  const signOf = (harm: HarmClass, ...own: [kind: string, severity: Severity][]) => {
    const incident = { harm, causes: own.map(([kind, severity]) => ({ kind, severity })) };
    return incidentStyle(incident as CurrentIncident).sign;
  };
  assert.is(signOf('late', ['held_too_long', 'warning'], ['error', 'failure']), '✖');
  assert.is(signOf('late', ['paused', 'warning'], ['full', 'failure']), '!');
  assert.is(signOf('lost', ['expiring', 'warning']), '✖');
  assert.is(signOf('dropped', ['full', 'failure']), '·');
});

test('a failing queue sorts above a larger one without consumers', () => {
  const failing = { ...unattended, counts: { ready: 0, dead: 0 }, retrying: 70 };
  assert.ok(troubleScore(failing, 70) > troubleScore(unattended, 1_000_000));
  assert.ok(troubleScore(withDeadLetter(0), 32) > troubleScore(unattended, 1_000_000));
});

test('old dead letters are neither red nor a trouble, also beside a warning', () => {
  const why = verdictOf(withDeadLetter(3_600_000), true);
  assert.equal(
    why.map((each) => reasonStyle(each).token),
    ['warn', 'muted'],
  );
  assert.equal(troublesIn(why), [why[0]]);
});

test('the findings of another release are put in order, with an unknown one last', () => {
  assert.equal(
    troublesIn(['unknown', 'no_consumers', 'failing'].map(reason)).map(({ cause }) => cause),
    ['failing', 'no_consumers', 'unknown'],
  );
});

test.run();
