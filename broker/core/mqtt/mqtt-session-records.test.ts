import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { partitionOfTopicMessage } from '../../../proto/log/partition-hash.ts';
import { filterOf, type MqttSessionRecord, mqttSessionRecordOf } from './mqtt-session-record.ts';
import {
  collectsFrom,
  MqttSessionRecords,
  partitionsOfRoute,
  withNeededPartitions,
} from './mqtt-session-records.ts';

const filters = (...routes: string[]) =>
  routes.map((route) => filterOf({ filter: route, qos: 1, routes: [route] }));
const atQos0 = [filterOf({ filter: '#' })];
const topology = { cluster: { partitions: 8 }, topics: new Map([['wide', { partitions: 3 }]]) };

function session(client: string, ...routes: string[]): MqttSessionRecord {
  return mqttSessionRecordOf(
    { connection: { user: 'ana', client }, filters: filters(...routes) },
    1,
  );
}

function withWildcardSessions(count: number): MqttSessionRecords {
  const records = new MqttSessionRecords();
  for (let client = 0; client < count; client++) {
    records.set(session(`${client}`, '#', '*/a'));
  }
  return records;
}

const refusesWildcard = (records: MqttSessionRecords) =>
  records.exceedsWildcards([], filters('*/a'));

test('a filter with a leading wildcard is refused once the limit of such sessions is reached', () => {
  const records = withWildcardSessions(limits.wildcardSessionsMax - 1);
  records.set(session('0', '#'));
  records.set(session('narrow', 't/#'));
  assert.not.ok(refusesWildcard(records));
  records.set(session('last', '#'));
  assert.ok(refusesWildcard(records));
});

test('the wildcard limit does not apply to one topic, to QoS 0, or to a session that counts already', () => {
  const records = withWildcardSessions(limits.wildcardSessionsMax);
  assert.not.ok(records.exceedsWildcards([], filters('t/#')));
  assert.not.ok(records.exceedsWildcards([], atQos0));
  assert.not.ok(records.exceedsWildcards(filters('#'), filters('#', '*/b')));
});

test('a wildcard session that unsubscribes or ends frees capacity for another', () => {
  const changes: ((records: MqttSessionRecords) => void)[] = [
    (records) => records.set(session('0', 't/#')),
    (records) => records.delete(session('0')),
    (records) => records.clear(),
  ];
  for (const change of changes) {
    const records = withWildcardSessions(limits.wildcardSessionsMax);
    change(records);
    assert.not.ok(refusesWildcard(records));
  }
});

test('a session collects from a topic only through a filter that begins with its name', () => {
  const collects = ['t', 't/#', 'other/t', '#'].map((route) => collectsFrom(filters(route), 't'));
  assert.equal(collects, [true, true, false, false]);
});

test('a filter covers every partition that a message of its topic can reach', () => {
  const reached = Array.from({ length: 100 }, (_, key) =>
    partitionOfTopicMessage('wide', 3, `${key}`, 8),
  );
  assert.equal(partitionsOfRoute(topology, 'wide/*').sort(), [...new Set(reached)].sort());
});

test('a filter for a topic that does not exist yet covers its future first partition', () => {
  assert.equal(partitionsOfRoute(topology, 'later/#'), [
    partitionOfTopicMessage('later', 1, '', 8),
  ]);
});

test('a filter with a leading wildcard covers all partitions', () => {
  assert.equal(partitionsOfRoute(topology, '*/a').sort(), [1, 2, 3, 4, 5, 6, 7, 8]);
});

test('a session lists each partition once, and keeps it after an unsubscription', () => {
  const subscribed = withNeededPartitions(
    topology,
    session('lamp'),
    filters('wide/a', 'wide/b'),
    5,
  );
  assert.equal(
    [subscribed.version, subscribed.partitions],
    [5, partitionsOfRoute(topology, 'wide')],
  );
  assert.equal(withNeededPartitions(topology, subscribed, atQos0, 6), {
    ...subscribed,
    version: 6,
  });
});

test.run();
