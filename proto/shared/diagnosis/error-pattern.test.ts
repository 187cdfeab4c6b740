import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { causeIdOf, commonestError, errorLine, isRemoteError } from './error-pattern.ts';

test('errors of one pattern count together, and have # only where they differ', () => {
  const hosts = [2, 4, 2].map((host) => `no route to 10.0.3.${host}:5432 for order #7`);
  assert.is(
    commonestError(['timeout', 'timeout', ...hosts]),
    'no route to 10.0.3.#:5432 for order #7',
  );
  assert.is(commonestError(['HTTP 500', 'HTTP 503', 'HTTP 503']), 'HTTP 503');
  assert.is(
    commonestError(['ENOTFOUND hooks.a.test', 'ENOTFOUND hooks.b.test']),
    'ENOTFOUND hooks.#.test',
  );
  assert.is(commonestError([]), undefined);
});

test('errors that differ only in ids, numbers or addresses have one cause', () => {
  const tail =
    'could not be stored, because the table of the orders is locked by another transaction of the shop';
  for (const [one, other] of [
    ['order 421 not found', 'order 550 not found'],
    ['amount 12.50 is not valid', 'amount -1,200 is not valid'],
    ['amount 417 is not valid', 'amount 503 is not valid'],
    ['answered 404 ms late', 'answered 503 ms late'],
    ['import failed with 123 errors', 'import failed with 124 errors'],
    ['timeout: 500 ms', 'timeout: 450 ms'],
    ['550 no such user ann@example.test', '550 no such user bob.b+x@mail.example.org'],
    ['GET https://a.test/x?y=z failed', 'GET http://b.test/ failed'],
    ['connect ECONNREFUSED 10.0.0.7:5432', 'connect ECONNREFUSED db.example.test:5432'],
    ['getaddrinfo ENOTFOUND hooks.acme.test', 'getaddrinfo ENOTFOUND hooks.globex.test'],
    ['curl: (6) Could not resolve host: acme.shop', 'curl: (6) Could not resolve host: globex.de'],
    ["Pool(host='acme.pe', port=443): no answer", "Pool(host='globex.eu', port=443): no answer"],
    ['dial tcp: lookup a.svc: no such host', 'dial tcp: lookup b.svc: no such host'],
    ['certificate of acme.com has expired.', 'certificate of www.globex.org has expired.'],
    ['job 7f3a9c2e-1b4d-4e8a-9c3f-aa12bc34de56 failed\n at a()', 'job 17 failed\n at b()'],
    [`order 7 ${tail}`, `order 7000000 ${tail}`],
  ] as const) {
    assert.is(causeIdOf(one), causeIdOf(other), one);
  }
});

test('status codes and words keep causes apart', () => {
  for (const [one, other] of [
    ['smtp 421 failed', 'smtp 550 failed'],
    ['421 4.7.0 failed', '550 5.1.1 failed'],
    ['Message failed: 421 refused', 'Message failed: 550 refused'],
    ['Request failed with status code 404', 'Request failed with status code 503'],
    ['upstream answered 404', 'upstream answered 503'],
    ['upstream replied with 404', 'upstream replied with 503'],
    ['GET /a failed with 404', 'GET /a failed with 503'],
    ['{"statusCode":429}', '{"statusCode":500}'],
    ['HTTP 500 errors', 'HTTP 503 errors'],
    ['too many 500 error responses', 'too many 503 error responses'],
    ['billing.charge is not registered', 'billing.refund is not registered'],
    ['java.net.SocketException', 'java.io.SocketException'],
    ['user.company is required', 'user.network is required'],
    ['items.0.price is required', 'items.0.name is required'],
  ] as const) {
    assert.is.not(causeIdOf(one), causeIdOf(other), one);
  }
});

const traceback = (exception: string, call = 'charge') =>
  `Traceback (most recent call last):\n  File "shop.py", line 7, in ${call}\n    run()\n${exception}\n`;

test('the last exception of a Python traceback decides its cause', () => {
  assert.is(causeIdOf(traceback('KeyError: 7')), causeIdOf(traceback('KeyError: 8', 'refund')));
  assert.is.not(causeIdOf(traceback('KeyError: 7')), causeIdOf(traceback('ConnectionError')));
  assert.is(
    errorLine(traceback('DataError: too long\n(See the manual)').replaceAll('\n', '\r\n')),
    'DataError: too long',
  );
  const chain = `${traceback('KeyError: 7')}\nAnother exception occurred:\n\n${traceback('NoSuchOrder')}`;
  assert.is(errorLine(chain), 'NoSuchOrder');
  assert.is(errorLine(chain.slice(0, -20)), 'KeyError: 7');
});

test('a traceback whose exception was cut off has the cause of its last whole frame', () => {
  const deep = traceback(
    `${'  File "db.py", line 31, in connect\n    retry()\n'.repeat(30)}TimeoutError`,
  );
  for (let length = 980; length <= 1_024; length++) {
    assert.is(
      errorLine(deep.slice(0, length)),
      'Traceback, cut off after File "db.py", line 31, in connect',
    );
  }
  assert.is(
    errorLine('Traceback (most recent call last):\n  Fi'),
    'Traceback (most recent call last):',
  );
});

test('an error with a status, a URL or a network failure comes from another service', () => {
  const remote = [
    'HTTP 404',
    'Request failed with status code 404',
    '404 Client Error: Not Found',
    'cannot fetch https://shop.example/#',
    'getaddrinfo ENOTFOUND shop',
  ];
  const own = ['exit code 1', 'unknown currency JPY', 'took 450 ms', 'amount 1.404 is not valid'];
  assert.equal([...remote, ...own].filter(isRemoteError), remote);
});

test.run();
