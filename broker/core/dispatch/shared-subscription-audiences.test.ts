import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { defaultGroupOptions } from '../groups/group-options.ts';
import { applyOne, TestLeader } from '../partition/test/test-leader.ts';

const group = 2;
const named = { name: 't', owner: 'o', createdAt: 1 };
const retention = { retentionMs: 1_000_000, retentionBytes: 1_000_000, ttlMs: 0 };

/** A leader with a `$share` group that has the routes `t/secret` and `t/open`. */
function sharedGroup(): TestLeader {
  const leader = new TestLeader({});
  const topic = { ...named, ...retention, id: 1, partitions: 1, catalogOffset: 1 };
  leader.request(applyOne({ type: 'defineTopic', definition: topic }));

  const routing = { filter: 't/#', routes: ['t/secret', 't/open'], fill: undefined };
  const definition = { ...named, ...routing, ...defaultGroupOptions, id: group, catalogOffset: 2 };
  leader.request(applyOne({ type: 'define', definition }));
  return leader;
}

test('a member gets the postponed messages that it may read, and leaves the others', () => {
  for (const lane of [0, 5]) {
    const leader = sharedGroup();
    const messages = ['t/secret', 't/secret', 't/open'].map((address) => {
      return { message: { stream: 1, address, lane, publishedBy: 'flood' }, sequence: 0 };
    });
    leader.request({ type: 'publish', messages, producer: undefined });
    const rule = { search: 'sender:flood', rate: '', partitions: 1, forMs: 60_000, by: 'ana' };
    leader.request({ type: 'postpone', group, whenIdle: true, ...rule });

    const addresses = ['t/secret', 't/secret', undefined, undefined].map((hiddenRoutes) => {
      const poll = { max: 1, waitMs: 0, leaseMs: undefined, consumer: 'c', user: 'u' };
      const reply = leader.ask({ type: 'receive', group, hiddenRoutes, ...poll });
      return reply.type === 'received' && reply.grants[0]?.message.address;
    });
    assert.equal(addresses, ['t/open', undefined, 't/secret', 't/secret']);
  }
});

test.run();
