import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { type IInboxChange, type IMessage, PartState } from '../../../proto/log/protobuf-types.ts';
import { PrunableEntries } from '../log/prunable-entries.ts';
import { Inboxes, incomingOf, qos0Rules } from './inboxes.ts';

const half = limits.inboxBytesMax / 2;

/** The inboxes of one partition. Messages get the offsets from 0 on. */
class Partition {
  readonly garbage = new PrunableEntries();
  readonly dirty = new Set<number>();
  readonly inboxes = new Inboxes(this.garbage, this.dirty);
  #offset = 0;
  #sequence = 0;

  /** Creates the sessions 1, 2 and so on, each with its filters. */
  constructor(...sessions: string[][]) {
    for (const [index, added] of sessions.entries()) {
      this.inboxes.define({ session: index + 1, version: 1, added });
    }
  }

  publish(count = 1, message: IMessage = {}, size = 10): void {
    for (let sent = 0; sent < count; sent++) {
      this.inboxes.accept(this.#offset++, { address: 't/a', ...message }, size);
    }
  }

  /** Applies an update. By default it is the next one of session 1 in epoch 5. */
  change(change: IInboxChange): void {
    this.inboxes.change({
      changes: [{ session: 1, epoch: 5, sequence: ++this.#sequence, ...change }],
    });
  }

  inbox(session = 1) {
    return this.inboxes.bySession.get(session)!;
  }

  offsets(session = 1): number[] {
    return Array.from(this.inbox(session).list(), ({ offset }) => offset);
  }

  /** The offsets of the messages that must not be deleted. */
  get held(): number[] {
    return [...Array(this.#offset).keys()].filter((offset) => this.inboxes.holds(offset));
  }

  /** A replica that starts from a checkpoint of this one. */
  restored(): Partition {
    const copy = new Partition();
    copy.#offset = this.#offset;
    copy.inboxes.qos0Rule = this.inboxes.qos0Rule;
    copy.#sequence = this.#sequence;
    for (const [session, inbox] of this.inboxes.bySession) {
      const stored = PartState.encode({ inbox: inbox.encode() }).finish();
      copy.inboxes.restore(session, PartState.decode(stored).inbox!);
    }
    return copy;
  }
}

/** A partition in which session 1 has `count` waiting messages. */
function withWaiting(count: number, size?: number): Partition {
  const partition = new Partition(['t/#']);
  partition.publish(count, {}, size);
  return partition;
}

const sent = (offset: number, qos: number) => ({ offset, packetId: 100 + offset, qos });
const qos2Publish = { session: 1, sessionEpoch: 5, packetId: 7 };

test('an inbox gets each matching message once and in order, however many of its filters match', () => {
  const partition = new Partition(['t/#', 't/*', 't/a'], ['t/b']);
  for (const address of ['t/a', 'other', 't/b']) {
    partition.publish(1, { address });
  }
  assert.equal([partition.offsets(1), partition.offsets(2), partition.held], [[0, 2], [2], [0, 2]]);
});

test('only the sessions that got the latest message count as reached', () => {
  const partition = new Partition(['t/a'], ['t/b']);
  partition.publish();
  assert.equal(partition.inboxes.reached, [partition.inbox(1)]);
  partition.publish(1, { address: 'other' });
  assert.equal(partition.inboxes.reached, []);
});

test('a changed filter applies to later messages, and the stored ones stay', () => {
  const partition = withWaiting(1);
  partition.publish(1, { address: 'new' });
  partition.inboxes.define({ session: 1, version: 2, added: ['new'], removed: ['t/#'] });
  for (const replica of [partition.restored(), partition]) {
    for (const address of ['t/a', 'new']) {
      replica.publish(1, { address });
    }
    assert.equal(replica.offsets(), [0, 3]);
  }
});

test('a message is kept until all its sessions have acknowledged it', () => {
  const partition = new Partition(['t/#'], ['t/#']);
  Object.assign(partition.garbage, { floor: 10, sharedEnded: 0 });
  partition.publish(2);
  partition.change({ acked: [0, 0] });
  partition.change({ acked: [0] });
  assert.equal(
    [partition.held, partition.garbage.sharedEnded, partition.inbox().counts.acked],
    [[0, 1], 0, 1],
  );
  partition.change({ session: 2, acked: [0] });
  assert.equal([partition.held, partition.garbage.sharedEnded], [[1], 1]);
});

test('an ended session releases its waiting and in-flight messages, and a late update does not revive it', () => {
  const partition = withWaiting(2);
  partition.change({ sent: [sent(0, 1)] });
  partition.inboxes.define({ session: 1, version: 2, hasEnded: true });
  partition.change({ acked: [1] });
  partition.publish();
  assert.equal([partition.held, partition.inboxes.bySession.size], [[], 0]);
});

test('a reader gets waiting and in-flight messages in order, from its offset on', () => {
  const partition = withWaiting(6);
  partition.change({ sent: [sent(3, 1), sent(0, 1), sent(1, 1)], acked: [4] });
  const read = (from: number, max: number) =>
    Array.from(partition.inbox().list(from, max), ({ offset }) => offset);
  assert.equal(
    [read(0, 9), read(1, 2), read(4, 9), read(6, 9)],
    [[0, 1, 2, 3, 5], [1, 2], [5], []],
  );
});

test('an inbox ignores the acks of an older epoch', () => {
  const partition = withWaiting(2);
  partition.change({ epoch: 6, sequence: 1 });
  partition.change({ epoch: 5, sequence: 2, acked: [0], leaves: true });
  assert.equal([partition.offsets(), partition.inbox().isConnected], [[0, 1], true]);
});

test('a new connection counts its updates from 1 again', () => {
  const partition = withWaiting(2);
  partition.change({ epoch: 5, sequence: 9 });
  partition.change({ epoch: 6, sequence: 1, acked: [0] });
  assert.equal(partition.offsets(), [1]);
});

test('an update that is logged twice does not release a packet id that is in use again', () => {
  const partition = new Partition([]);
  partition.publish(1, qos2Publish);
  partition.change({ sequence: 1, released: [7] });
  partition.publish(1, qos2Publish);
  for (const replica of [partition.restored(), partition]) {
    replica.change({ sequence: 1, released: [7] });
    assert.is(replica.inbox().incoming.get(7)?.offset, 1);
  }
});

test('an outgoing message keeps its packet id until its ack, and with QoS 2 until PUBCOMP', () => {
  const partition = withWaiting(2);
  const { sent: inFlight, releasing } = partition.inbox();
  const packetIds = () => [
    Array.from(inFlight.values(), ({ packetId }) => packetId),
    [...releasing],
  ];
  partition.change({ sent: [sent(0, 1), sent(1, 2)] });
  assert.equal(packetIds(), [[100, 101], []]);
  partition.change({ acked: [0, 1] });
  assert.equal(packetIds(), [[], [101]]);
  partition.change({ completed: [101] });
  assert.equal(packetIds(), [[], []]);
});

test('a QoS 2 message that was dropped on its way to the client still gets its PUBREL', () => {
  const partition = withWaiting(4, half);
  partition.change({ sent: [sent(0, 1), sent(1, 2)] });
  assert.equal([[...partition.inbox().releasing], partition.inbox().sent.size], [[101], 0]);
});

test('an incoming QoS 2 message is remembered until its release, and its epoch fences older connections', () => {
  const partition = new Partition([]);
  partition.publish(1, qos2Publish);
  partition.change({ epoch: 4, released: [7] });
  assert.equal([...partition.inbox().incoming.keys()], [7]);
  partition.change({ released: [7] });
  assert.is(partition.inbox().incoming.size, 0);
});

test('an incoming message equals an earlier one only if its topic and payload do', () => {
  const of = (address: string, byte: number, offset = 0) =>
    incomingOf(offset, { packetId: 7, address, payload: Uint8Array.of(byte) }).fingerprint;
  assert.is(of('t/a', 1), of('t/a', 1, 9));
  assert.is(new Set([of('t/a', 1), of('t/a', 2), of('t/b', 1)]).size, 3);
});

test('a session that is known only from a QoS 2 publish is listed for cleanup until it is defined', () => {
  const partition = new Partition();
  partition.publish(1, qos2Publish);
  for (const { inboxes } of [partition, partition.restored()]) {
    assert.equal([...inboxes.publishers], [1]);
  }
  partition.inboxes.define({ session: 1, version: 3 });
  for (const { inboxes } of [partition, partition.restored()]) {
    assert.is(inboxes.publishers.size, 0);
  }
});

test('a full inbox drops its oldest message for each new one, and counts it', () => {
  const partition = withWaiting(limits.inboxMessagesMax);
  assert.equal([partition.offsets()[0], partition.inboxes.displaced], [0, 0]);
  partition.publish(2);
  assert.equal([partition.offsets()[0], partition.held[0], partition.inboxes.displaced], [2, 2, 1]);
  assert.is(partition.inbox().counts.dropped, 2);
});

test('the inbox of a connected client holds more, and stops growing when the client leaves', () => {
  const partition = withWaiting(0);
  partition.change({});
  partition.publish(limits.inboxMessagesMax + 5);
  partition.change({ leaves: true });
  partition.publish();
  const { waiting, dropped } = partition.inbox().counts;
  assert.equal([waiting, dropped], [limits.inboxMessagesMax + 5, 1]);
});

/** The log stores the QoS plus 1. */
const qos0 = { qos: 1 };
const qos1 = { qos: 2 };

test('a full inbox drops QoS 0 first, also after a restart, but only once the log has said so', () => {
  const firstLeft = [qos0Rules.keep, qos0Rules.dropFirst].map((qos0Rule) => {
    const partition = withWaiting(0);
    if (qos0Rule) {
      partition.inboxes.define({ qos0Rule });
    }
    partition.publish(1, qos1);
    partition.publish(limits.inboxMessagesMax - 1, qos0);
    partition.change({ acked: [1], sent: [sent(2, 1)], leaves: true });
    const restored = partition.restored();
    for (const replica of [partition, restored]) {
      replica.publish(4, qos1);
    }
    assert.equal(restored.inbox().encode(), partition.inbox().encode());
    return restored.offsets().slice(0, 3);
  });
  assert.equal(firstLeft, [
    [2, 4, 5],
    [0, 2, 5],
  ]);
});

test('under the rule for absent clients, QoS 0 waits only while its client is connected', () => {
  const partition = withWaiting(0);
  const publishBoth = () => [qos0, qos1].map((message) => partition.publish(1, message));
  partition.inboxes.define({ qos0Rule: qos0Rules.dropFirst });
  publishBoth();
  partition.inboxes.define({ qos0Rule: qos0Rules.dropIfAbsent });
  publishBoth();
  assert.equal(partition.offsets(), [1, 3]);
  partition.change({});
  partition.inboxes.define({ session: 1, version: 1, epoch: 4, isConnected: false });
  publishBoth();
  assert.equal(partition.offsets(), [1, 3, 4, 5], 'the end of an older connection changes nothing');
  partition.inboxes.define({ session: 1, version: 1, epoch: 5, isConnected: false });
  assert.equal(
    [partition.offsets(), partition.held, partition.inbox().waiting.bytes],
    [[1, 3, 5], [1, 3, 5], 30],
  );
  assert.equal(partition.inbox().counts, {
    accepted: 5,
    waiting: 3,
    inFlight: 0,
    acked: 0,
    dropped: 2,
  });
});

test('the inbox of a connected client has a limit too', () => {
  const partition = withWaiting(0);
  partition.change({});
  partition.publish(limits.connectedInboxMessagesMax + 1);
  assert.is(partition.inbox().counts.dropped, 1);
});

test('a large message drops as many old ones as its bytes need, but none that is in flight', () => {
  const partition = withWaiting(4, half / 2);
  partition.change({ sent: [sent(0, 1)] });
  partition.publish(1, {}, half * 1.5);
  assert.equal(
    [partition.offsets(), partition.held, partition.inboxes.displaced],
    [[0, 3, 4], [0, 3, 4], 2],
  );
});

test('in a full partition no session grows past an equal share, and a smaller one still grows', () => {
  const large = limits.partitionInboxMessagesMax / 5_000;
  const partition = new Partition(['small'], ...Array.from({ length: large }, () => ['t/#']));
  partition.publish(5_001);
  partition.publish(2, { address: 'small' });
  const counts = [1, 2, large + 1].map((session) => partition.inbox(session).counts);
  assert.equal(
    counts.map(({ waiting, dropped }) => `${waiting} waiting, ${dropped} dropped`),
    ['2 waiting, 0 dropped', '5000 waiting, 1 dropped', '5000 waiting, 1 dropped'],
  );
});

test('every accepted message is waiting, in flight, acked or dropped', () => {
  const partition = withWaiting(3, half);
  partition.change({ sent: [sent(1, 1), sent(2, 1)], acked: [0, 1] });
  partition.publish();
  for (const replica of [partition, partition.restored()]) {
    assert.equal(replica.inbox().counts, {
      accepted: 4,
      waiting: 1,
      inFlight: 1,
      acked: 1,
      dropped: 1,
    });
  }
});

test('a checkpoint keeps the messages, the packet ids and the connection of an inbox', () => {
  const partition = withWaiting(4);
  partition.change({ sent: [sent(0, 2), sent(1, 2)], acked: [0] });
  partition.publish(1, qos2Publish, 20);
  const stateOf = (replica: Partition) => {
    const { epoch, version, isConnected, releasing, incoming, waiting } = replica.inbox();
    const messages = { list: replica.inbox().list(), bytes: waiting.bytes, held: replica.held };
    return { epoch, version, isConnected, releasing, incoming, ...messages };
  };
  assert.equal(stateOf(partition.restored()), stateOf(partition));
});

test('each changed inbox is marked for the next checkpoint, and no other', () => {
  const partition = new Partition(['t/a'], ['t/b'], [], [], []);
  partition.dirty.clear();
  partition.publish(1, { ...qos2Publish, session: 3 });
  partition.change({ session: 4 });
  partition.inboxes.define({ session: 5, version: 2, hasEnded: true });
  assert.equal([...partition.dirty].sort(), [1, 3, 4, 5]);
});

test.run();
