import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isSafeLearnedAddress, parseNodeAddress } from './node-address.ts';

const address = (text: string) => parseNodeAddress(text)!;

/** Whether `learned` is used when the first node of `given` reports it. */
const isUsed = (learned: string, ...given: string[]): boolean => {
  const addresses = given.map(address);
  return isSafeLearnedAddress(address(learned), addresses[0]!, addresses);
};

test('addresses are normalised', () => {
  assert.is(address('HTTP://Node-1:80/').url, 'http://node-1');
  assert.equal(address('https://proxy/chasqui/'), {
    url: 'https://proxy/chasqui',
    origin: 'https://proxy',
    prefix: '/chasqui',
  });
});

test('a URL that cannot belong to a node is refused', () => {
  for (const text of [
    '',
    'localhost:7470',
    'ftp://x',
    'http://u:p@x',
    'http://:p@x',
    'http://x?y',
    'http://x#y',
  ]) {
    assert.is(parseNodeAddress(text), undefined, text);
  }
});

test('from https no http is learned, not even on this machine', () => {
  assert.ok(isUsed('https://b', 'https://a'));
  assert.not.ok(isUsed('http://b', 'https://a'));
  assert.not.ok(isUsed('http://127.0.0.1:1', 'https://localhost:1'));
  assert.not.ok(isUsed('http://c', 'http://a', 'https://b'), 'one that was given asks for it');
});

test('from this machine no plain address of the network is learned, unless the user gave one', () => {
  assert.ok(isUsed('http://127.0.0.1:2', 'http://127.0.0.1:1'));
  assert.ok(isUsed('http://[::1]:2', 'http://localhost:1'));
  assert.ok(isUsed('https://10.0.0.2', 'http://127.0.0.1:1'));
  assert.not.ok(isUsed('http://10.0.0.2', 'http://127.0.0.1:1'));
  assert.not.ok(isUsed('http://127.0.0.1.evil.example', 'http://127.0.0.1:1'));
  assert.ok(isUsed('http://10.0.0.2', 'http://127.0.0.1:1', 'http://10.0.0.1'));
});

test('from another machine its own loopback address is not learned: here it is another machine', () => {
  assert.not.ok(isUsed('http://127.0.0.1:7470', 'http://10.0.0.1:7470'));
  assert.not.ok(isUsed('https://localhost:7470', 'https://a'));
  assert.ok(isUsed('http://10.0.0.2', 'http://10.0.0.1'));
});

test('a wildcard address is not learned', () => {
  for (const everywhere of ['http://0.0.0.0:7470', 'http://[::]:7470']) {
    assert.not.ok(isUsed(everywhere, 'http://a'));
  }
});

test.run();
