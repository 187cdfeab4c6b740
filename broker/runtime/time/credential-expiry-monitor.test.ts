import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { EventLog } from '../events/event-log.ts';
import { CredentialExpiryMonitor } from './credential-expiry-monitor.ts';

const dayMs = 24 * 3_600_000;
const endsAt = Date.UTC(2030, 0, 31);

/**
 * Creates a watch, and a function that runs its timer some days before `endsAt` and returns the new
 * events.
 */
function createWatch() {
  let now = 0;
  let check = () => {};
  const every = (_ms: number, callback: () => void) => {
    check = callback;
    return () => {};
  };
  const clock = { now: () => now, every };
  const texts: string[] = [];
  const watch = new CredentialExpiryMonitor(
    clock,
    new EventLog('n1', clock, ({ text }) => texts.push(text)),
  );
  const eventsAt = (daysBefore: number) => {
    now = endsAt - daysBefore * dayMs;
    check();
    return texts.splice(0);
  };
  return { watch, eventsAt };
}

test('an end is reported once at 30 days, 7 days and one day before it, and when it has come', () => {
  const { watch, eventsAt } = createWatch();
  watch.certificates = () => [{ use: 'tls-cert', file: 'node.pem', subject: 'CN=n1', endsAt }];
  const days = [31, 30, 29, 8, 7, 2, 1, 0.5];
  assert.equal(
    days.filter((day) => eventsAt(day).length > 0),
    [30, 7, 1],
  );
  assert.match(
    eventsAt(0).join(),
    'The certificate CN=n1 in node.pem is valid only until 2030-01-31T00:00:00.000Z.',
  );
  assert.equal(eventsAt(-1), []);
});

test('many tokens give one series for each use, and their events come a few at a time', () => {
  const { watch, eventsAt } = createWatch();
  const token = (number: number, use: string) => {
    const named = { name: `t${number}`, user: 'ann' };
    return {
      id: `${number}`,
      use,
      named,
      dependent: use,
      lifetimeMs: 90 * dayMs,
      endsAt: endsAt + number * 1_000,
    };
  };
  watch.tokens = () =>
    Array.from({ length: 15 }, (_, at) => [token(at, 'webhook'), token(at, 'client')]).flat();
  assert.equal([eventsAt(20).length, eventsAt(19).length, eventsAt(18).length], [10, 5, 0]);
  assert.equal(watch.earliestEnds.tokens, { webhook: endsAt / 1_000, client: endsAt / 1_000 });
});

test('a token for 7 or 30 days is not reported while it is new', () => {
  for (const [lifetime, reported] of [
    [7, [1]],
    [30, [7, 1]],
  ] as const) {
    const { watch, eventsAt } = createWatch();
    const named = { name: 't', user: 'ann' };
    watch.tokens = () => [
      {
        id: '1',
        use: 'client',
        named,
        dependent: 'a client',
        endsAt,
        lifetimeMs: lifetime * dayMs,
      },
    ];
    assert.equal([eventsAt(lifetime), watch.expiringTokens], [[], { client: 0 }]);
    assert.equal(watch.near, []);
    assert.equal(
      [7, 2, 1].filter((day) => eventsAt(day).length > 0),
      reported,
    );
    assert.equal(watch.expiringTokens, { client: 1 });
    assert.equal(watch.near, [
      { kind: 'token', usedBy: 'a client', ...named, validTo: '2030-01-31T00:00:00.000Z' },
    ]);
  }
});

test.run();
