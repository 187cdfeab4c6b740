import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { mergeLimits } from './delivery-limits.ts';
import type { GroupHealth, Symptoms } from './health-facts.ts';
import { messageCountOf, verdictOf } from './verdict.ts';

/**
 * Returns the causes of a queue that has consumers, and gets messages faster than they ack them.
 */
function causesWith(symptoms: Symptoms): string[] {
  const rates = { inPerSecond: 40, outPerSecond: 4 };
  const queue = {
    counts: { ready: 200, dead: 0 },
    options: { leaseMs: 30_000 },
    consumers: 1,
    paused: false,
  };
  return verdictOf({ ...queue, now: 0, rates, symptoms }, true).map(({ cause }) => cause);
}

test('a backlog that more consumers would not shrink does not count as falling behind', () => {
  const blocking = (blocks: number) => ({ blocked: { message: '1-1', attempts: 1, blocks } });
  assert.equal(causesWith(blocking(5)), ['falling_behind', 'blocked_key']);
  assert.equal(causesWith(blocking(197)), ['blocked_key']);
  assert.equal(causesWith({ webhookDown: { host: 'shop.example', error: 'HTTP 503', since: 0 } }), [
    'webhook_down',
  ]);
});

test('a hot key limits a subscription only while no other partition has a backlog', () => {
  const beside = (ready: number) =>
    mergeLimits([
      { counts: { ready }, symptoms: { limit: 'workers' } },
      { counts: { ready: 4_000 }, symptoms: { limit: 'keyOrder' } },
    ]);

  assert.is(beside(2), 'keyOrder');
  assert.is(beside(100), 'workers');
});

test('an unhealthy node replaces the findings that may follow from it, and leaves the others', () => {
  const held = { consumer: 'ana', message: '1-1', since: -100_000 };
  const failing = (error: string) => ({
    tries: [
      {
        failed: 5,
        acked: 5,
        recent: { failed: 25, acked: 25, lost: 0 },
        hasAcked: true,
        ackedEver: 25,
        isReturned: true,
        errors: [error],
      },
    ],
  });
  const slow = { kind: 'store_slow', node: 'n3' };
  const hung = { kind: 'store_hung', node: 'n3' };
  assert.equal(causesWith({ held, ...failing('lease_expired') }), [
    'failing',
    'held_too_long',
    'falling_behind',
  ]);
  assert.equal(causesWith({ held, ...failing('lease_expired'), sickness: hung }), ['sick_node']);
  assert.equal(causesWith({ held, ...failing('lease_expired'), sickness: slow }), [
    'sick_node',
    'held_too_long',
  ]);
  assert.equal(causesWith({ ...failing('no such order'), sickness: hung }), [
    'failing',
    'sick_node',
  ]);
});

/** The worst finding about a queue that has only runnable messages, and no consumers. */
function worstWithRunnable(given: Partial<GroupHealth>) {
  const queue = {
    counts: { ready: 0, dead: 0 },
    runnable: 3,
    rates: { inPerSecond: 0, outPerSecond: 0 },
    options: { leaseMs: 30_000 },
    consumers: 0,
    paused: false,
  };
  return verdictOf({ ...queue, now: 60_000, symptoms: {}, ...given }, true)[0]!;
}

test('each finding that explains why nothing is delivered counts the runnable messages', () => {
  const cases: Record<string, Partial<GroupHealth>> = {
    no_consumers: {},
    paused: { paused: true, consumers: 1 },
    dead_letters_wait: { symptoms: { holdsDeadLetters: true } },
    webhook_waiting: { symptoms: { webhookWaiting: { node: 'n1', max: 1 } } },
    webhook_down: { symptoms: { webhookDown: { host: 'shop.example', error: '503', since: 0 } } },
  };
  for (const [cause, given] of Object.entries(cases)) {
    const reason = worstWithRunnable(given);
    assert.equal([reason.cause, messageCountOf(reason)], [cause, 3]);
    assert.match(reason.sentence, '3 waiting (3 postponed)');
  }
});

test('runnable messages are calm between the empty polls of a worker', () => {
  const contact = { since: 59_000, silentMs: 30_000, longestRunMs: 0 };
  assert.is(worstWithRunnable({ symptoms: { contact } }).cause, 'keeping_up');
});

test.run();
