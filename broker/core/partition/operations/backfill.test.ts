import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry } from '../../../../proto/log/protobuf-types.ts';
import { CatalogState } from '../../catalog/catalog-state.ts';
import type { GroupDefinition } from '../../groups/group-definition.ts';
import { defaultGroupOptions } from '../../groups/group-options.ts';
import { applyOne, TestLeader } from '../test/test-leader.ts';

const topic = {
  id: 1,
  name: 't',
  owner: 'o',
  partitions: 1,
  createdAt: 1,
  catalogOffset: 1,
  retentionMs: 1_000,
  ttlMs: 0,
  retentionBytes: 1_000_000,
};
const subscription: GroupDefinition = {
  id: 2,
  name: 's',
  owner: 'o',
  createdAt: 1,
  catalogOffset: 2,
  ...defaultGroupOptions,
  filter: 't/#',
  fill: { from: 0, time: 0 },
};

const groupOf = (leader: TestLeader) => leader.state.groups.get(subscription.id);

function publish(leader: TestLeader): void {
  const message = { stream: topic.id, address: 't/x', payload: new Uint8Array(1) };
  leader.request({ type: 'publish', messages: [{ message, sequence: 0 }], producer: undefined });
}

function withTopic(messages: number): TestLeader {
  const leader = new TestLeader({ isManual: true });
  leader.request(applyOne({ type: 'defineTopic', definition: topic }));
  leader.store();
  for (let count = 0; count < messages; count++) {
    publish(leader);
  }
  leader.store();
  return leader;
}

test('many parallel fills all finish, even if a slice has fewer rows than there are fills', () => {
  const leader = withTopic(20);
  const ids = [11, 12, 13, 14, 15];
  for (const id of ids) {
    leader.request(applyOne({ type: 'define', definition: { ...subscription, id } }));
  }
  leader.store();
  for (let round = 0; leader.reads.length > 0 && round < 100; round++) {
    leader.read(3);
    leader.store();
  }
  const { groups, filling } = leader.state;
  assert.is(filling.size, 0);
  assert.equal(
    ids.map((id) => groups.get(id)?.live),
    ids.map(() => 20),
  );
});

test('a slice that the store refused is retried later, and its messages are added once', () => {
  const leader = withTopic(3);
  leader.request(applyOne({ type: 'define', definition: subscription }));
  leader.store();
  leader.read();
  leader.refuse();
  assert.equal(leader.reads, [], 'not at once: the disk is as full as before');
  assert.is(groupOf(leader)?.live, 0);
  leader.now += 1_000;
  assert.ok(leader.partition.nextDeadline <= leader.now);
  leader.input({ type: 'tick' });
  leader.read();
  leader.store();
  assert.equal([groupOf(leader)?.accepted, groupOf(leader)?.fillFrom], [3, undefined]);
});

test('a fill includes messages published during its read, and later ones arrive directly', () => {
  const leader = withTopic(2);
  leader.request(applyOne({ type: 'define', definition: subscription }));
  leader.store();
  publish(leader);
  leader.read();
  publish(leader);
  leader.store();
  assert.is(groupOf(leader)?.accepted, 4);
});

test('a fill skips messages that an uncommitted trim removes', () => {
  const leader = withTopic(2);
  leader.request(applyOne({ type: 'define', definition: subscription }));
  leader.now += 2_000;
  leader.input({ type: 'tick' });
  // The definition is on the disk and the trim after it is not.
  leader.storeOne();
  leader.read();
  leader.store();
  assert.equal([groupOf(leader)?.accepted, groupOf(leader)?.fillFrom], [0, undefined]);
});

test('a topic is not trimmed while a subscription of its partition is filled', () => {
  const leader = withTopic(2);
  leader.request(applyOne({ type: 'define', definition: subscription }));
  leader.store();
  leader.now += 5_000;
  leader.input({ type: 'tick' });
  leader.store();
  const trims = () => leader.rows.filter((bytes) => Entry.decode(bytes).topicTrimmed).length;
  assert.is(trims(), 0);
  leader.read();
  leader.store();
  leader.now += 5_000;
  leader.input({ type: 'tick' });
  leader.store();
  assert.equal([groupOf(leader)?.accepted, trims()], [2, 1]);
});

/** Purges the topic. `count` is set when the purge is done. */
function purge(leader: TestLeader): { count?: number } {
  const result = {};
  leader.request({ type: 'purgeTopic', topic: topic.id, by: 'o' }, (value) =>
    Object.assign(result, value),
  );
  return result;
}
const kept = (leader: TestLeader) => leader.state.topics.get(topic.id)?.kept;

test('a topic purge includes uncommitted messages, and keeps later ones', () => {
  const leader = withTopic(2);
  publish(leader);
  const first = purge(leader);
  publish(leader);
  assert.not.ok('count' in first, 'it is not on the disk');
  leader.store();
  assert.equal([first.count, kept(leader)], [3, 1]);
});

test('a topic purge waits for the previous one, and reports its own count', () => {
  const leader = withTopic(2);
  const first = purge(leader);
  publish(leader);
  const second = purge(leader);
  leader.store();
  leader.store();
  const third = purge(leader);
  assert.equal([first.count, second.count, third.count, kept(leader)], [2, 1, 0, 0]);
});

test('a topic purge fails on a full disk, and the next one works', () => {
  const leader = withTopic(2);
  const first = purge(leader);
  leader.refuse();
  assert.equal(['count' in first, kept(leader)], [false, 2]);
  const second = purge(leader);
  leader.store();
  assert.equal([second.count, kept(leader)], [2, 0]);
});

test('a topic purge waits for a running fill, and a later subscription gets nothing', () => {
  const leader = withTopic(4);
  leader.request(applyOne({ type: 'define', definition: subscription }));
  leader.store();
  leader.read(2);
  const first = purge(leader);
  leader.store();
  assert.is(kept(leader), 4);
  while (leader.reads.length > 0) {
    leader.read();
    leader.store();
  }
  leader.store();
  assert.equal(
    [groupOf(leader)?.accepted, groupOf(leader)?.fillFrom, first.count],
    [4, undefined, 4],
  );
  assert.is(kept(leader), 0);
  leader.request(applyOne({ type: 'define', definition: { ...subscription, id: 3 } }));
  leader.store();
  leader.read();
  leader.store();
  assert.is(leader.state.groups.get(3)?.accepted, 0);
});

test('a fill and a seek wait until the catalog shows whether a topic was adopted as private', () => {
  const catalog = { state: new CatalogState(), highWatermark: topic.catalogOffset };
  const leader = new TestLeader({ catalog: () => catalog });
  leader.request(applyOne({ type: 'defineTopic', definition: { ...topic, retentionMs: 60_000 } }));
  publish(leader);
  leader.request(applyOne({ type: 'define', definition: { ...subscription, filter: '#' } }));
  assert.is(leader.state.filling.size, 1);

  catalog.state.apply(topic.id, { topicDefined: { name: 't', options: { private: true } } });
  catalog.highWatermark += 1;
  leader.tick(1_000);
  assert.equal([leader.state.filling.size, groupOf(leader)!.accepted], [0, 0]);

  catalog.highWatermark -= 1;
  leader.request({ type: 'seek', group: subscription.id, from: 0, time: 0, by: 'o' });
  assert.is(leader.state.seeking.size, 1);
  catalog.highWatermark += 1;
  leader.tick(1_000);
  assert.equal([leader.state.seeking.size, groupOf(leader)!.accepted], [0, 0]);
});

test.run();
