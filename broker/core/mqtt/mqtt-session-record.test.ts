import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry, type IEntry } from '../../../proto/log/protobuf-types.ts';
import {
  afterConnect,
  afterDisconnect,
  changedFilters,
  clientState,
  filterOf,
  hasExpired,
  type MqttSessionRecord,
  mqttSessionRecordOf,
  owesWill,
} from './mqtt-session-record.ts';

type Connection = NonNullable<IEntry['clientAttached']>;

const connection = {
  user: 'ana',
  client: 'lamp',
  node: 'n1',
  process: 'p1',
  serial: 1,
  expiryMs: 1_000,
};
const will = { name: 'lamp/state', payload: Uint8Array.of(7), qos: 1 };
const filter = (text: string, qos = 1) => filterOf({ filter: text, qos, routes: [text] });

/** A session with one filter. Its client connected at offset 10 and time 0. */
function online(changes: Connection = {}): MqttSessionRecord {
  const record = afterConnect(undefined, { ...connection, ...changes }, 10, 0);
  return { ...record, filters: [filter('t/#')], version: 11, partitions: [3] };
}

/** The same session after its connection broke at time 100. */
const offline = (changes: Connection = {}) => afterDisconnect(online(changes), {}, 100)!;

/** Connects through another node, at offset 20. */
const reconnect = (known: MqttSessionRecord, now: number, changes: Connection = {}) =>
  afterConnect(known, { ...connection, node: 'n2', process: 'p2', ...changes }, 20, now);

const stateOf = ({ id, epoch, isConnected, isWillDue }: MqttSessionRecord) => ({
  id,
  epoch,
  isConnected,
  isWillDue,
});
const resumed = { id: 10, epoch: 20, isConnected: true, isWillDue: false };
const renewed = { ...resumed, id: 20 };
const waitsForWill = { id: 10, epoch: 10, isConnected: false, isWillDue: true };

test('a session belongs to a user and a client id, and the offset of its first connect is its id and epoch', () => {
  const record = afterConnect(undefined, connection, 10, 0);
  assert.equal([record.name, stateOf(record)], ['ana/lamp', { ...resumed, epoch: 10 }]);
});

test('a client continues on any node with its filters and partitions, and a higher epoch', () => {
  for (const known of [online(), offline()]) {
    const record = reconnect(known, 200);
    assert.equal(stateOf(record), resumed);
    assert.equal(
      [record.node, record.filters, record.version, record.partitions],
      ['n2', known.filters, 11, [3]],
    );
  }
});

test('a clean start begins a new session without filters', () => {
  const record = reconnect(offline(), 200, { cleanStart: true });
  assert.equal([stateOf(record), record.filters, record.partitions], [renewed, [], []]);
});

test('a connect that is logged twice, or after a newer one of its process, changes nothing', () => {
  const known = online({ serial: 5 });
  for (const serial of [4, 5]) {
    assert.is(reconnect(known, 200, { process: 'p1', serial, cleanStart: true }), known);
  }
  assert.equal(stateOf(reconnect(known, 200, { process: 'p1', serial: 6 })), resumed);
});

test('the expiry of a session counts from the disconnect', () => {
  assert.equal([hasExpired(offline(), 1_099), hasExpired(offline(), 1_100)], [false, true]);
  assert.not.ok(hasExpired(online(), 5_000));
  assert.equal(stateOf(reconnect(online(), 5_000)), resumed);
});

test('a client that returns after the expiry gets a new session', () => {
  assert.equal(
    [stateOf(reconnect(offline(), 1_099)), stateOf(reconnect(offline(), 1_100))],
    [resumed, renewed],
  );
});

test('a session without an expiry ends with its connection', () => {
  assert.is(afterDisconnect(online({ expiryMs: 0 }), {}, 100), undefined);
  assert.is(afterDisconnect(online(), { setsExpiry: true, expiryMs: 0 }, 100), undefined);
});

test('a disconnect may lengthen the expiry, and a late one may only shorten it', () => {
  const expiryAfter = (known: MqttSessionRecord, expiryMs: number) =>
    afterDisconnect(known, { setsExpiry: true, expiryMs }, 200)?.expiryMs;
  assert.is(expiryAfter(online(), 9_000), 9_000);
  assert.equal([expiryAfter(offline(), 9_000), expiryAfter(offline(), 500)], [1_000, 500]);
});

test('a disconnect that is logged again keeps its time, and ends the session once it has expired', () => {
  assert.equal(afterDisconnect(offline(), {}, 1_099), offline());
  assert.is(afterDisconnect(offline(), {}, 1_100), undefined);
});

test('a broken connection makes its will due, and an orderly disconnect drops it', () => {
  assert.not.ok(owesWill(online({ will }), 100));
  assert.equal(stateOf(offline({ will })), waitsForWill);
  const left = afterDisconnect(online({ will }), { dropsWill: true }, 100)!;
  assert.equal([left.will, left.isWillDue], [undefined, false]);
});

test('a delayed will is due when its delay has passed or its session has expired, whichever comes first', () => {
  const isDue = (delayMs: number, now: number) =>
    afterDisconnect(offline({ will: { ...will, delayMs } }), {}, now)?.isWillDue;
  assert.equal([isDue(500, 599), isDue(500, 600)], [false, true]);
  assert.equal([isDue(9_000, 1_099), isDue(9_000, 1_100)], [false, true]);
});

test('an expired session is kept until its will is published', () => {
  const expired = offline({ will, expiryMs: 0 });
  assert.equal(stateOf(expired), waitsForWill);
  assert.is(afterDisconnect(expired, { dropsWill: true }, 200), undefined);
});

test('a reconnect within the delay cancels the will, but a clean start makes it due', () => {
  const known = offline({ will: { ...will, delayMs: 500 } });
  const record = reconnect(known, 599);
  assert.equal([stateOf(record), record.will], [resumed, undefined]);
  assert.equal(stateOf(reconnect(known, 599, { cleanStart: true })), waitsForWill);
});

test('a session with a due will accepts no connection until the will of its last connection is published', () => {
  for (const known of [online({ will }), offline({ will })]) {
    assert.equal(stateOf(reconnect(known, 200)), waitsForWill);
    assert.equal(stateOf(reconnect(known, 200, { willSent: 9 })), waitsForWill);
    assert.equal(stateOf(reconnect(known, 200, { willSent: 10 })), resumed);
  }
});

test('a due will cannot be cancelled, even before its delay has passed', () => {
  const due = reconnect(offline({ will: { ...will, delayMs: 500 } }), 200, { cleanStart: true });
  assert.equal(stateOf(reconnect(due, 300)), waitsForWill);
});

test('a new filter replaces an equal one, and an unsubscription removes only its own', () => {
  const filters = changedFilters(
    [filter('a'), filter('b')],
    [filter('a', 2), filter('c')],
    ['b', 'unknown'],
  );
  assert.equal(filters, [filter('a', 2), filter('c')]);
});

test('a checkpoint keeps a session with its filters and its will', () => {
  const headers = [{ name: 'a', value: 'b' }];
  const full = {
    ...will,
    retain: true,
    contentType: 'text/plain',
    headers,
    ttlMs: 5,
    delayMs: 6,
    token: 't',
  };
  for (const record of [
    online({ from: '127.0.0.1:9', will: full }),
    offline(),
    offline({ will }),
  ]) {
    const stored = Entry.decode(Entry.encode({ clientState: clientState(record) }).finish());
    assert.equal(mqttSessionRecordOf(stored.clientState!, record.id), record);
  }
});

test.run();
