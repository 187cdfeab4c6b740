import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PeerMessage } from '../core/cluster/replica/peer-message.ts';
import { copyOf } from '../test/rig/copy-of.ts';
import { FrameCache } from './frame-cache.ts';
import type { Vitals } from './frame-codec.ts';
import { peerSettings } from './peer-settings.ts';
import { ReplicationStream } from './replication-stream.ts';

const settings = {
  ...peerSettings,
  bufferedBytesMax: 10_000,
  writtenBytesMax: 2_000,
  pieceBytesMax: 1_000,
  partBytesMin: 1_000,
  messageBytesMax: 100_000,
};
const vitals: Vitals = {
  clock: 1,
  machineClock: 3,
  freeBytes: 2,
  reach: { catalogEnd: 4, heard: ['n2', 'n3'], uncallable: ['n3'] },
  health: {
    runningMs: 5,
    problems: [
      { kind: 'link_flaps', peer: 'n3', outages: 3, lostMs: 9, withinMs: 15 },
      { kind: 'store_hung', waitedMs: 7, databaseError: 'db is read-only' },
    ],
  },
};

interface Side {
  readonly stream: ReplicationStream;
  readonly received: unknown[];
  readonly vitals: Vitals[];
  readonly ends: string[];
  /** Bytes that were written and not delivered yet. */
  readonly onTheWay: { readonly bytes: Uint8Array; readonly taken: () => void }[];
  isClosed: boolean;
  /** How often the stream has said that a long frame is on its way. */
  busy: number;
  /** Lets one heartbeat interval pass. */
  beat(): void;
}

function side(changes: Partial<typeof settings> = {}): Side {
  let beat = () => {};
  const state: Omit<Side, 'stream' | 'beat'> = {
    received: [],
    vitals: [],
    ends: [],
    onTheWay: [],
    isClosed: false,
    busy: 0,
  };
  const stream = new ReplicationStream(
    {
      write: (bytes, taken) => state.onTheWay.push({ bytes, taken }),
      close: () => {
        state.isClosed = true;
      },
    },
    {
      receive: (partition, message) => state.received.push([partition, message]),
      receivedHeartbeat: (said) => state.vitals.push(said),
      busy: () => state.busy++,
      over: (end) => state.ends.push(end),
    },
    {
      settings: { ...settings, ...changes },
      frames: new FrameCache(),
      vitals: () => vitals,
      clock: {
        now: () => 0,
        steady: () => 0,
        everyShared: (_intervalMs, callback) => {
          beat = callback;
          return () => {
            beat = () => {};
          };
        },
      },
    },
  );
  return Object.assign(state, { stream, beat: () => beat() });
}

const nextTick = () => new Promise((resolve) => setImmediate(resolve));

/** Delivers written bytes until the sender has no more. */
async function deliver(from: Side, to: Side): Promise<void> {
  await nextTick();
  for (let next = from.onTheWay.shift(); next !== undefined; next = from.onTheWay.shift()) {
    to.stream.take(next.bytes);
    next.taken();
  }
}

function append(bytes: number): PeerMessage {
  const batch = {
    baseOffset: 1,
    leaderEpoch: 1,
    streams: [1],
    entries: [new Uint8Array(bytes).fill(7)],
    crcs: [1],
  };
  return {
    type: 'append',
    append: { leaderEpoch: 1, base: 1, previousEpoch: 0, batches: [batch], highWatermark: 0 },
  };
}

test('each side sends a heartbeat at once', async () => {
  const a = side();
  const b = side();
  await deliver(a, b);
  assert.equal(b.vitals, [vitals]);
});

test('small messages that are sent together travel together, in order', async () => {
  const a = side();
  const b = side();
  await deliver(a, b);
  const sent = Array.from(
    { length: 20 },
    (_, round): PeerMessage => ({ type: 'confirm', leaderEpoch: 1, round }),
  );
  for (const [partition, message] of sent.entries()) {
    a.stream.send(partition, message);
  }
  await nextTick();
  assert.is(a.onTheWay.length, 1);
  await deliver(a, b);
  assert.equal(b.received, [...sent.entries()]);
});

test('a long message is sent in parts and arrives whole, between others', async () => {
  const a = side();
  const b = side();
  const sent = [append(10), append(4_500), append(20), append(2_500), append(30)];
  for (const message of sent) {
    a.stream.send(1, message);
  }
  await nextTick();
  assert.ok(a.onTheWay.every(({ bytes }) => bytes.length < settings.pieceBytesMax + 20));
  await deliver(a, b);
  assert.equal(
    copyOf(b.received),
    sent.map((message) => [1, message]),
  );
  assert.is(a.stream.bufferedBytes, 0);
});

test('parts grow on a link that has just carried much, and shrink again when it has not', async () => {
  const a = side({ partBytesMin: 100 });
  const b = side();
  const largestPart = async (): Promise<number> => {
    a.stream.send(1, append(8_000));
    await nextTick();
    const largest = Math.max(...a.onTheWay.map(({ bytes }) => bytes.length));
    await deliver(a, b);
    return Math.floor(largest / 100) * 100;
  };
  assert.is(await largestPart(), 100);
  a.beat();
  assert.is(await largestPart(), 500);
  await largestPart();
  await largestPart();
  a.beat();
  assert.is(await largestPart(), settings.pieceBytesMax);
  a.beat();
  a.beat();
  assert.is(await largestPart(), 100);
});

test('a link that has not proved fast gets only small writes, whatever the sizes of the messages', async () => {
  const a = side({ partBytesMin: 100 });
  const b = side();
  await deliver(a, b);
  const sent = [900, 30, 30, 30, 30, 30].map(append);

  for (const message of sent) {
    a.stream.send(1, message);
  }
  await nextTick();
  assert.ok(a.onTheWay.every(({ bytes }) => bytes.length < 120));

  await deliver(a, b);
  assert.is(b.received.length, sent.length);
});

test('both sides know while a long message is on its way, and only then', async () => {
  const a = side();
  const b = side();
  a.stream.send(1, append(8_000));
  await nextTick();
  for (const { bytes, taken } of a.onTheWay.splice(0, 2)) {
    b.stream.take(bytes);
    taken();
  }
  b.beat();
  await deliver(b, a);
  assert.equal([a.busy, b.busy], [1, 1]);
  await deliver(a, b);
  b.beat();
  await deliver(b, a);
  assert.equal([a.busy, b.busy], [1, 1]);
});

test('a heartbeat overtakes queued messages', async () => {
  const a = side();
  a.stream.send(1, append(8_000));
  await nextTick();
  const b = side();
  const wasOnTheWay = a.onTheWay.splice(0);
  a.beat();
  for (const { bytes } of wasOnTheWay.slice(0, 2)) {
    b.stream.take(bytes);
  }
  wasOnTheWay[0]!.taken();
  wasOnTheWay[1]!.taken();
  const before = b.vitals.length;
  b.stream.take(a.onTheWay[0]!.bytes);
  assert.is(b.vitals.length, before + 1);
});

test('heartbeats that cannot be sent do not pile up', async () => {
  const a = side();
  a.stream.send(1, append(8_000));
  await nextTick();
  const written = a.onTheWay.length;
  a.stream.take(Buffer.alloc(0));
  for (let round = 0; round < 5; round++) {
    a.beat();
  }
  assert.is(a.onTheWay.length, written);
});

test('both written and queued bytes are limited when the connection is stuck', async () => {
  const a = side();
  let largest = 0;
  for (let round = 0; a.ends.length === 0 && round < 1_000; round++) {
    a.stream.send(1, append(500));
    await nextTick();
    largest = Math.max(largest, a.stream.bufferedBytes);
  }
  assert.equal(a.ends, ['overfull']);
  assert.ok(a.isClosed);
  const written = a.onTheWay.reduce((sum, { bytes }) => sum + bytes.length, 0);
  assert.ok(
    written < settings.writtenBytesMax + settings.pieceBytesMax + 20,
    `${written} bytes written`,
  );
  assert.ok(largest <= settings.bufferedBytesMax + 600, `${largest} bytes buffered`);
});

test('a single message may exceed the buffer limit', async () => {
  const a = side();
  const b = side();
  a.stream.send(1, append(3 * settings.bufferedBytesMax));
  await deliver(a, b);
  assert.is(b.received.length, 1);
  assert.equal(a.ends, []);
});

test('a stream ends after five missed heartbeats, and any data counts as a heartbeat', async () => {
  const a = side();
  const b = side();
  for (let round = 0; round < 5; round++) {
    a.beat();
  }
  b.stream.send(1, { type: 'fenced', leaderEpoch: 1 });
  await deliver(b, a);
  for (let round = 0; round < 5; round++) {
    a.beat();
  }
  assert.equal(a.ends, []);
  a.beat();
  assert.equal(a.ends, ['silent']);
  a.beat();
  a.stream.end('broken');
  assert.equal(a.ends, ['silent']);
});

test('undecodable bytes end the stream, and nothing more is delivered', async () => {
  const a = side();
  const b = side();
  a.stream.take(Buffer.from('nonsense'));
  assert.equal(a.ends, ['malformed']);
  b.stream.send(1, { type: 'fenced', leaderEpoch: 1 });
  await deliver(b, a);
  assert.equal(a.received, []);
});

test('a message in parts without end is malformed', async () => {
  const a = side();
  const b = side();
  a.stream.send(1, append(settings.messageBytesMax + 1));
  await deliver(a, b);
  assert.equal(b.ends, ['malformed']);
});

test.run();
