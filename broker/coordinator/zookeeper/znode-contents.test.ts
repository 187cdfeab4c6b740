import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { sampleCluster, sampleRecord } from '../test/contract-process.ts';
import {
  decodeCluster,
  decodeLive,
  decodeNode,
  decodeRecord,
  decodeSeat,
  encodeContents,
} from './znode-contents.ts';
import { ZooKeeperRefusal } from './znode-types-and-errors.ts';

test('znode contents survive encoding and decoding', () => {
  const seat = { node: 'a', incarnation: 's-1-1', controllerEpoch: 7 };
  const live = { storageId: 's', address: 'a:7000', zone: 'east' };
  const store = { storageId: 's', bootSequence: 1, boot: undefined, isPoisoned: false };
  assert.equal(decodeCluster('/c', encodeContents(sampleCluster)), sampleCluster);
  assert.equal(decodeRecord('/p/1', encodeContents(sampleRecord())), sampleRecord());
  assert.equal(decodeSeat('/s', encodeContents(seat)), seat);
  assert.equal(decodeLive('/l', encodeContents(live)), live);
  for (const node of [
    { store, process: 'x', isDraining: false, zone: 'east' },
    { store: undefined, process: undefined, isDraining: true, zone: undefined },
  ]) {
    assert.equal(decodeNode('/n', encodeContents(node)), node);
  }
});

test('foreign content is refused with the name of the wrong field', () => {
  for (const [text, reason] of [
    ['', /\/p\/1 is not a JSON object/],
    ['[]', /is not a JSON object/],
    ['null', /is not a JSON object/],
    ['{}', /leaderEpoch in .* is not a whole number/],
    [
      JSON.stringify({ ...sampleRecord(), leaderEpoch: -1 }),
      /leaderEpoch in .* is not a whole number/,
    ],
    [
      JSON.stringify({ ...sampleRecord(), inSync: [{ node: 'a' }] }),
      /storageId in inSync .* is not a string/,
    ],
    [JSON.stringify({ ...sampleRecord(), inSync: ['a'] }), /inSync in .* is not a JSON object/],
    [JSON.stringify({ ...sampleRecord(), replicas: 'a' }), /replicas in .* is not a list/],
    [JSON.stringify({ ...sampleRecord(), leader: 5 }), /leader in .* is not a string/],
  ] as const) {
    assert.throws(
      () => decodeRecord('/p/1', Buffer.from(text)),
      (error: Error) => error instanceof ZooKeeperRefusal && reason.test(error.message),
      text,
    );
  }
});

test('a znode that is larger than any record is a bug', () => {
  assert.throws(
    () => encodeContents(sampleRecord({ nonce: 'x'.repeat(270_000) })),
    /more than 262144/,
  );
});

test.run();
