import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { undiciPools } from '../connections/undici-pool.ts';
import { NodeList } from './node-list.ts';

test('a retry goes to a healthy node again, not to an untried node that has failed', async () => {
  const list = new NodeList({
    nodes: ['http://a.invalid', 'http://b.invalid'],
    openPool: undiciPools(),
  });
  const frozen = list.next(new Set());
  const healthy = list.next(new Set());
  frozen.health.failed('does not answer', 3_600_000);
  assert.is(list.next(new Set([healthy])).url, healthy.url);
  healthy.health.failed('connection refused', 3_600_000);
  assert.is(list.next(new Set([healthy])).url, frozen.url);
  await list.close();
});

test('the leaders that a refusing node reports are not believed, even if it reaches all nodes', async () => {
  const urls = ['http://a.invalid', 'http://b.invalid'];
  const list = new NodeList({ nodes: urls, openPool: undiciPools() });
  const members = urls.map((address) => ({ name: address, address, live: true }));
  list.at(urls[0]!)!.health.refused();
  assert.equal(
    urls.map((reporter) => list.learn({ nodes: members }, reporter)),
    [false, true],
  );
  await list.close();
});

test('a dead node is asked at its configured address, and not at a private one that never responded', async () => {
  const advertised = 'http://public.invalid';
  const list = new NodeList({ nodes: [advertised], openPool: undiciPools() });
  const member = { name: 'n1', address: 'http://private.invalid', advertised, live: true };
  list.learn({ nodes: [member] }, advertised);
  list.at(advertised)!.health.failed('connection refused');
  assert.equal([list.count, list.byMember.flat().map(({ url }) => url)], [2, [advertised]]);
  await list.close();
});

test.run();
