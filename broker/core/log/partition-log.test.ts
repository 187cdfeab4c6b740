import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { encodeEntries } from '../../../proto/log/encode-entries.ts';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { PartitionLog, type StoredLog } from './partition-log.ts';
import type { StateMachine } from './state-machine.ts';

/** A log whose state machine lists the timestamps of its entries. */
function open(stored?: StoredLog) {
  const applied: unknown[] = [];
  const state = {
    apply: (_offset: number, entry: IEntry): void => void applied.push(entry.timestamp),
  };
  return { log: new PartitionLog(state as StateMachine, stored), applied };
}

function batch(baseOffset: number, leaderEpoch: number, timestamps: number[]) {
  const entries = encodeEntries(timestamps.map((timestamp) => ({ timestamp, epochStart: {} })));
  return { baseOffset, leaderEpoch, entries, streams: [], crcs: [] };
}

const positions = (log: PartitionLog) => [
  log.highWatermark,
  log.durableEnd,
  log.writeEnd,
  log.logEnd,
];

test("a leader's entry is appended, written, synced and then applied once", () => {
  const { log, applied } = open();
  log.beginLeaderEpoch(1, 7);
  assert.equal(positions(log), [0, 0, 0, 1]);
  log.write([{ ...log.takeBatch()!, crcs: [] }]);
  assert.equal(positions(log), [0, 0, 1, 1]);
  log.written();
  assert.equal(positions(log), [0, 1, 1, 1]);
  log.advance(1);
  assert.equal([positions(log), applied, log.unconfirmedBytes], [[1, 1, 1, 1], [7], 0]);
});

test('truncated entries are never applied, and applied entries are never truncated', () => {
  const { log, applied } = open();
  log.write([batch(0, 1, [1, 2, 3])]);
  log.writeTruncation(1);
  log.write([batch(1, 2, [4])]);
  log.advance(2);
  assert.equal([applied, log.tail], [[1, 4], { lastEpoch: 2, end: 2 }]);
  assert.throws(() => log.writeTruncation(1), /below the high watermark/);
});

test('after failed writes the log equals the disk again, but keeps its leader epoch', () => {
  const { log } = open();
  log.write([batch(0, 1, [1, 2, 3])]);
  log.written();
  log.raiseEpoch(2);
  log.writeTruncation(1);
  log.write([batch(1, 2, [4])]);
  log.notWritten();
  log.forgetSuffix();
  assert.equal([positions(log), log.tail.lastEpoch], [[0, 3, 3, 3], 1]);
  assert.throws(() => log.advance(2), /must be replayed/);
  assert.equal(log.retryEpoch(), { type: 'raise', leaderEpoch: 2 });
});

test('an epoch that was raised during a snapshot becomes durable in the new log', () => {
  const replaced = open().log;
  replaced.raiseEpoch(5);
  const { log } = open({
    floor: 9,
    end: 9,
    highWatermark: 9,
    starts: [{ leaderEpoch: 1, startOffset: 0 }],
  });
  log.keepEpochOf(replaced);
  assert.not(log.isEpochDurable);
  log.written();
  assert.equal([log.leaderEpoch, log.isEpochDurable, log.durableEnd], [5, true, 9]);
});

test.run();
