import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { causeIdOf, commonestError } from './error-pattern.ts';

test('errors of one pattern count together, and have # only where they differ', () => {
  const hosts = [2, 4, 2].map((host) => `no route to 10.0.3.${host}:5432 for order #7`);
  assert.is(commonestError(['timeout', 'timeout', ...hosts]), 'no route to 10.0.3.#:5432 for order #7');
  assert.is(commonestError(['HTTP 500', 'HTTP 503', 'HTTP 503']), 'HTTP 503');
  assert.is(commonestError([]), undefined);
});

test('errors that differ only in ids, numbers or addresses have one cause', () => {
  const tail = 'could not be stored, because the table of the orders is locked by another transaction of the shop';
  for (const [one, other] of [
    ['order 421 not found', 'order 550 not found'],
    ['amount 12.50 is not valid', 'amount -1,200 is not valid'],
    ['timeout: 500 ms', 'timeout: 450 ms'],
    ['550 no such user ann@example.test', '550 no such user bob.b+x@mail.example.org'],
    ['GET https://a.test/x?y=z failed', 'GET http://b.test/ failed'],
    ['connect ECONNREFUSED 10.0.0.7:5432', 'connect ECONNREFUSED db.example.test:5432'],
    ['job 7f3a9c2e-1b4d-4e8a-9c3f-aa12bc34de56 failed\n at a()', 'job 17 failed\n at b()'],
    [`order 7 ${tail}`, `order 7000000 ${tail}`],
  ] as const)
    assert.is(causeIdOf(one), causeIdOf(other), one);
});

test('status codes and words keep causes apart', () => {
  for (const [one, other] of [
    ['smtp 421 failed', 'smtp 550 failed'],
    ['421 4.7.0 failed', '550 5.1.1 failed'],
    ['Message failed: 421 refused', 'Message failed: 550 refused'],
    ['Request failed with status code 404', 'Request failed with status code 503'],
    ['{"statusCode":429}', '{"statusCode":500}'],
    ['items.0.price is required', 'items.0.name is required'],
  ] as const)
    assert.is.not(causeIdOf(one), causeIdOf(other), one);
});

test.run();
