import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { passwordAttempts } from './accounts.ts';
import { KeyedRateLimiter, networkOf } from './keyed-rate-limiter.ts';
import { refusal } from './test/with-auth.ts';

function throttleAt(time: number) {
  const clock = { time, now: () => clock.time };
  const throttle = new KeyedRateLimiter(clock, passwordAttempts);
  const fail = (name: string, times: number) => {
    for (let count = 0; count < times; count++) {
      throttle.count(name);
    }
  };
  return { clock, throttle, fail };
}

test('after ten wrong passwords the next try waits, and one try comes back every six seconds', async () => {
  const { clock, throttle, fail } = throttleAt(1_000_000);
  fail('ada', 9);
  throttle.check('ada');
  fail('ada', 1);
  const refused = await refusal(() => throttle.check('ada'));
  assert.is(refused.code, 'too_many_requests');
  assert.is(refused.retryAfterMs, 6000);
  throttle.check('bob');
  clock.time += 5999;
  assert.is((await refusal(() => throttle.check('ada'))).retryAfterMs, 1);
  clock.time += 1;
  throttle.check('ada');
  fail('ada', 1);
  assert.is((await refusal(() => throttle.check('ada'))).retryAfterMs, 6000);
  clock.time += 60_000;
  fail('ada', 9);
  throttle.check('ada');
});

test('a correct password resets the count', async () => {
  const { throttle, fail } = throttleAt(0);
  fail('ada', 10);
  throttle.forget('ada');
  fail('ada', 9);
  throttle.check('ada');
});

test('only 10,000 names are remembered: those touched longest ago are forgotten', async () => {
  const { throttle, fail } = throttleAt(0);
  fail('first', 10);
  fail('second', 10);
  for (let count = 0; count < 9_998; count++) {
    throttle.count(`name-${count}`);
  }
  throttle.count('first');
  throttle.count('one more');
  assert.is((await refusal(() => throttle.check('first'))).code, 'too_many_requests');
  throttle.check('second');
});

test('IPv6 addresses of one /64 are one network, however they are written', () => {
  for (const address of [
    '2001:db8::1',
    '2001:db8::ffff:2',
    '2001:0DB8:0:0:1:2:3:4',
    '2001:db8:0:0::',
  ]) {
    assert.is(networkOf(address), '2001:db8:0:0', address);
  }
  assert.is(networkOf('2001:db8:0:1::1'), '2001:db8:0:1');
  assert.is(networkOf('fe80::1%eth0'), 'fe80:0:0:0');
  assert.is(networkOf('::1'), '0:0:0:0');
});

test('an IPv4 address stands for itself, also where IPv6 listens', () => {
  assert.is(networkOf('192.0.2.7'), '192.0.2.7');
  assert.is(networkOf('::ffff:192.0.2.7'), '192.0.2.7');
  assert.is(networkOf(''), '');
});

test.run();
