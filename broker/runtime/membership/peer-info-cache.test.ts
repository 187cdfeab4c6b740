import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { PeerInfoCache } from './peer-info-cache.ts';

test('a new peer is asked until it has an address, and the address outlasts the connection', async () => {
  const addresses = ['', 'http://n2:7470', 'never asked for'];
  const advertised = 'http://n2.example.com';
  const about = {
    advertised,
    version: '1',
    startedAt: 0,
    freeBytes: undefined,
    led: [],
    catchUps: new Map(),
  };
  const cache = new PeerInfoCache({
    describe: async () => ({ address: addresses.shift()!, ...about }),
  });
  cache.connected('n2');
  for (const now of [0, 10, 1_000, 2_000]) {
    cache.tick(now);
    await new Promise(setImmediate);
  }
  cache.disconnected('n2');
  assert.equal([...cache.addresses], [['n2', { address: 'http://n2:7470', advertised }]]);
});

test('a peer that connects again no longer counts as stopped', () => {
  const cache = new PeerInfoCache({ describe: async () => undefined });
  cache.stopped.add('n2');
  cache.connected('n2');
  assert.is(cache.stopped.size, 0);
});

test.run();
