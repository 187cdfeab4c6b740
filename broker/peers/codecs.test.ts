import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry } from '../../proto/log/protobuf-types.ts';
import { BrokerError } from '../core/broker-error.ts';
import { copyOf } from '../test/rig/copy-of.ts';
import { decodeCall, encodeCall } from './call-codec.ts';
import { Malformed } from './decode-checks.ts';
import { decodeFrame, encodeMessage } from './frame-codec.ts';
import { Frame } from './peer-messages.ts';
import { decodePlain, encodePlain } from './plain-data-codec.ts';
import { decodeResponse, encodeError, encodeResponse } from './response-codec.ts';
import { ChunkDecoder, encodeChunk, encodeSnapshotError } from './snapshot-codec.ts';
import { peerCall, peerMessage, plain, reply, snapshotChunk } from './test/peer-arbitraries.ts';

/** Compares by content only, because decoded bytes are `Buffer` views. */
const same = (actual: unknown, expected: unknown) => assert.equal(copyOf(actual), copyOf(expected));

const isMalformed = (error: unknown) => error instanceof Malformed;
const runs = { numRuns: 500 };

test('replication messages arrive unchanged and in order', async () => {
  const messages = fc.array(fc.tuple(fc.nat(1_000), peerMessage), { maxLength: 5 });
  await fc.assert(
    fc.property(messages, (sent) => {
      const bytes = Buffer.concat(
        sent.map(([partition, message]) => encodeMessage(partition, message)),
      );
      const received = decodeFrame(bytes).messages.map(({ partition, message }) => [
        partition,
        message,
      ]);
      same(received, sent);
    }),
    runs,
  );
});

test('the bytes of entries are not copied when they are decoded', () => {
  const entries = [new Uint8Array([1, 2]), new Uint8Array([3])];
  const batch = { baseOffset: 1, leaderEpoch: 1, streams: [0, 0], entries, crcs: [1, 2] };
  const append = { leaderEpoch: 1, base: 1, previousEpoch: 1, batches: [batch], highWatermark: 1 };
  const bytes = Buffer.from(encodeMessage(3, { type: 'append', append }));
  const [decoded] = decodeFrame(bytes).messages;
  if (decoded?.message.type !== 'append') {
    return assert.unreachable();
  }
  for (const entry of decoded.message.append.batches[0]!.entries) {
    assert.is(entry.buffer, bytes.buffer);
  }
});

test('plain data arrives unchanged, including undefined, maps and sets', async () => {
  await fc.assert(
    fc.property(plain, (value) => same(decodePlain(encodePlain(value)), value)),
    runs,
  );
  for (const number of [
    -0,
    0,
    -1,
    2 ** 53,
    Number.NaN,
    Number.POSITIVE_INFINITY,
    Number.MIN_VALUE,
  ]) {
    assert.ok(Object.is(decodePlain(encodePlain(number)), number), String(number));
  }
  assert.ok(Object.hasOwn(decodePlain(encodePlain({ absent: undefined })) as object, 'absent'));
});

test('the sender refuses values that are not plain data', () => {
  for (const value of [() => {}, Symbol('x'), 1n, new Date(0), new BrokerError('internal')]) {
    assert.throws(() => encodePlain({ value }), /cannot travel/);
  }
  let deep: unknown = 0;
  for (let level = 0; level < 40; level++) {
    deep = [deep];
  }
  assert.throws(() => encodePlain(deep), /cannot travel/);
});

test('no field can reach the prototype of an object', () => {
  const bytes = encodePlain({ ab: { isAdmin: true } });
  const forged = Buffer.from(bytes);
  assert.ok(forged.includes('ab'));
  const long = Buffer.from(encodePlain({ aaaaaaaaa: 1 }));
  long.write('__proto__', long.indexOf('aaaaaaaaa'));
  assert.throws(() => decodePlain(long), isMalformed);
});

test('every call arrives as it was', async () => {
  await fc.assert(
    fc.property(peerCall, (call) => same(decodeCall(encodeCall(call)), call)),
    runs,
  );
  const entry = Entry.decode(
    Entry.encode({ timestamp: 7, sessionRemoved: { id: 'gone' } }).finish(),
  );
  same(decodeCall(encodeCall({ type: 'appendToCatalog', entry })), {
    type: 'appendToCatalog',
    entry,
  });
});

test('every response arrives as it was', async () => {
  await fc.assert(
    fc.property(reply, (value) => same(decodeResponse(encodeResponse(value, true)), { value })),
    runs,
  );
  await fc.assert(
    fc.property(plain, (value) =>
      same(decodeResponse(encodeResponse(value as object, false)), { value }),
    ),
    runs,
  );
});

test('an error arrives with its code, detail and retry time', () => {
  for (const options of [
    {},
    { detail: 'Föö.' },
    { retryAfterMs: 12.5 },
    { detail: '', retryAfterMs: 0 },
  ]) {
    const response = decodeResponse(encodeError(new BrokerError('queue_full', options)));
    if (!('error' in response)) {
      return assert.unreachable();
    }
    const { code, detail, retryAfterMs } = response.error;
    assert.equal(
      { code, detail, retryAfterMs },
      { code: 'queue_full', detail: undefined, retryAfterMs: undefined, ...options },
    );
  }
});

test('every chunk of a snapshot arrives as it was, a large checkpoint in pieces', async () => {
  const decoder = new ChunkDecoder();
  const arrive = (pieces: Iterable<Uint8Array>) =>
    [...pieces].map((piece) => decoder.decode(piece)).filter((chunk) => chunk !== undefined);
  await fc.assert(
    fc.property(snapshotChunk, (chunk) => same(arrive(encodeChunk(chunk)), [chunk])),
    runs,
  );
  const parts = Array.from({ length: 20 }, (_, group) => ({
    group,
    state: new Uint8Array(100_000).fill(group),
  }));
  const checkpoint = {
    type: 'checkpoint',
    checkpoint: { offset: 1, header: new Uint8Array(3), parts },
  } as const;
  const pieces = [...encodeChunk(checkpoint)];
  assert.ok(pieces.length > 5);
  assert.ok(pieces.every(({ length }) => length < 300_000));
  same(arrive(pieces), [checkpoint]);
});

test('a sender of a snapshot that gives up says why', () => {
  const refusal = encodeSnapshotError(new BrokerError('partition_unavailable'));
  assert.throws(
    () => new ChunkDecoder().decode(refusal),
    (error: unknown) => error instanceof BrokerError && error.code === 'partition_unavailable',
  );
});

test('undecodable bytes always cause a known kind of error', async () => {
  const decoders: ((bytes: Uint8Array) => unknown)[] = [
    decodeFrame,
    decodeCall,
    decodeResponse,
    (bytes) => new ChunkDecoder().decode(bytes),
  ];
  const attempt = (bytes: Uint8Array) => {
    for (const decode of decoders) {
      try {
        decode(bytes);
      } catch (error) {
        assert.ok(error instanceof Malformed || error instanceof BrokerError, String(error));
      }
    }
  };
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => attempt(Buffer.from(bytes))),
    { numRuns: 3_000 },
  );
  const damaged = fc.tuple(peerCall, peerMessage, reply, fc.nat(), fc.nat(255));
  await fc.assert(
    fc.property(damaged, ([call, message, response, position, byte]) => {
      for (const whole of [
        encodeCall(call),
        encodeMessage(1, message),
        encodeResponse(response, true),
      ]) {
        const bytes = Buffer.from(whole);
        if (bytes.length === 0) {
          continue;
        }
        attempt(bytes.subarray(0, position % bytes.length));
        bytes[position % bytes.length] = byte;
        attempt(bytes);
      }
    }),
    { numRuns: 1_000 },
  );
});

test('numbers that are no safe integers, and columns of different lengths, are refused', () => {
  const frame = (append: object) =>
    Buffer.from(Frame.encode({ messages: [{ partition: 1, append }] }).finish());
  assert.throws(() => decodeFrame(frame({ base: 2 ** 60 })), isMalformed);
  const entries = [new Uint8Array(1)];
  for (const columns of [
    { entries, crcs: [1] },
    { entries, streams: [1] },
    { entries, streams: [1], crcs: [1, 2] },
    { streams: [1], crcs: [1] },
  ]) {
    assert.throws(() => decodeFrame(frame({ batches: [columns] })), isMalformed);
  }
  assert.throws(
    () => decodeFrame(Buffer.from(Frame.encode({ messages: [{ partition: 1 }] }).finish())),
    isMalformed,
  );
});

test.run();
