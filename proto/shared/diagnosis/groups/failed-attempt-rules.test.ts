import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { AttemptStats } from './attempt-stats-types.ts';
import type { GroupHealth } from './health-facts.ts';
import { verdictOf } from './verdict.ts';

const now = 86_400_000;

/** The severity of six late acks in an empty queue, half of whose recent attempts have failed. */
function severityOfLateAcks(tries: Partial<AttemptStats>) {
  const health: GroupHealth = {
    now,
    counts: { ready: 0, dead: 0 },
    rates: { inPerSecond: 0, outPerSecond: 0 },
    options: { leaseMs: 60_000 },
    consumers: 1,
    paused: false,
    symptoms: {
      tries: [
        {
          failed: 5,
          acked: 5,
          recent: { failed: 25, acked: 25, lost: 0 },
          hasAcked: true,
          ackedEver: 25,
          isReturned: false,
          errors: ['lease_expired'],
          ...tries,
        },
      ],
      lateAcks: [{ count: 6, runMs: 240_000, leaseMs: 60_000 }],
    },
  };
  return verdictOf(health, true).find(({ cause }) => cause === 'lease_too_short')?.severity;
}

test('a burst of late acks is a failure for a minute, and then a harmless fact', () => {
  assert.is(severityOfLateAcks({ lateAckAt: now - 59_000 }), 'failure');
  assert.is(severityOfLateAcks({ lateAckAt: now - 60_000 }), 'fine');
});

test('old late acks stay a failure while leases keep running out', () => {
  assert.is(severityOfLateAcks({ lateAckAt: now - 200_000, isReturned: true }), 'failure');
});

test.run();
