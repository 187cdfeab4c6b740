import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Health } from '../../../proto/diagnosis/health.ts';
import { causes, type Reason, troubleScore, verdict } from '../../../proto/diagnosis/verdict.ts';
import { lookOf, troublesIn } from './verdict.ts';

const reason = (cause: string): Reason => ({ cause, since: null, facts: {}, sentence: '' });
const now = 10_000_000;
const unattended: Health = {
  now,
  counts: { ready: 31, dead: 0 },
  rates: { inPerSecond: 0, outPerSecond: 0 },
  options: { leaseMs: 30_000 },
  consumers: 0,
  paused: false,
  symptoms: {},
};
const withDeadLetter = (ageMs: number): Health => ({
  ...unattended,
  counts: { ready: 31, dead: 1 },
  symptoms: { lastDead: { since: now - ageMs, error: 'declined' } },
});

test('only outages and lost or refused messages are red, and they come first', () => {
  const red = causes.filter((cause) => lookOf(reason(cause)).token === 'danger');
  assert.equal(red, [
    'no_leader',
    'not_enough_copies',
    'full',
    'quota_full',
    'sick_node',
    'expiring',
  ]);

  const dropping = { ...reason('full'), facts: { overflow: 'drop-oldest' } };
  const troubles = troublesIn([dropping, ...['failing', 'paused', 'expiring'].map(reason)]);
  assert.equal(
    troubles.map(lookOf).map(({ sign, token }) => `${sign} ${token}`),
    ['✖ danger', '✖ warn', '! warn', '· muted'],
  );
});

test('a failing queue sorts above a larger one without consumers', () => {
  const failing = { ...unattended, counts: { ready: 0, dead: 0 }, retrying: 70 };
  assert.ok(troubleScore(failing, 70) > troubleScore(unattended, 1_000_000));
  assert.ok(troubleScore(withDeadLetter(0), 32) > troubleScore(unattended, 1_000_000));
});

test('old dead letters are neither red nor a trouble, also beside a warning', () => {
  const why = verdict(withDeadLetter(3_600_000), true);
  assert.equal(
    why.map((each) => lookOf(each).token),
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
