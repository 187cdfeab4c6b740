import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { StorageError } from '../../../storage-adapters/storage-adapter.ts';
import type { RowBatch } from '../../core/log/columnar-entry-batch.ts';
import { batchOf, partition, RunnerRig, settled } from '../test/runner-rig.ts';

const begin: IEntry = { epochStart: {}, timestamp: 1 };
const other: IEntry = { trimmed: { below: 0 }, timestamp: 2 };

/** A follower of `b` in epoch 1, over a store with these entries. */
async function following(entries: readonly IEntry[] = []): Promise<RunnerRig> {
  const rig = await RunnerRig.open(entries);
  await rig.record({ leader: 'b', leaderIncarnation: 'b-1' });
  const { attempt } = rig.lastSent('hello');
  await rig.receive('b', { type: 'matched', attempt, leaderEpoch: 1, end: rig.log.logEnd });
  return rig;
}

function append(
  rig: RunnerRig,
  batches: readonly RowBatch[],
  highWatermark: number,
): Promise<void> {
  const base = batches[0]!.baseOffset;
  const append = {
    leaderEpoch: 1,
    base,
    previousEpoch: base === 0 ? 0 : 1,
    batches,
    highWatermark,
  };
  return rig.receive('b', { type: 'append', append });
}

test('a follower applies entries up to the commit position of its leader, and no further', async () => {
  const rig = await following();
  await append(rig, [batchOf(0, 1, [begin, other, other])], 2);
  assert.is(rig.lastSent('acked').end, 3);
  assert.is(rig.log.logEnd, 3);
  assert.is(rig.log.highWatermark, 2);
});

test('an append with a damaged entry is ignored as a whole', async () => {
  const rig = await following();
  const whole = batchOf(0, 1, [begin, other]);
  const damaged = {
    ...whole,
    entries: [whole.entries[0]!, Uint8Array.of(...whole.entries[1]!.with(0, 0x7f))],
  };
  await append(rig, [damaged], 0);
  assert.is(rig.log.logEnd, 0);
  await append(rig, [whole], 0);
  assert.is(rig.log.logEnd, 2);
  assert.equal(rig.failures, []);
});

test('a new leader serves once all earlier entries and its own first entry are applied', async () => {
  const rig = await RunnerRig.open([begin, other]);
  await rig.record({ leaderEpoch: 2 });
  await rig.meetB(2);
  await rig.acked(2, 2);
  assert.is(rig.log.highWatermark, 2);
  assert.not(rig.runner.isServing);
  await rig.acked(3, 2);
  assert.is(rig.log.highWatermark, 3);
  assert.ok(rig.runner.isServing);
});

test('a new leader knows the number of replicas before it responds to the first retry', async () => {
  const rig = await RunnerRig.open([begin, other]);
  await rig.lead(2);
  assert.ok(rig.runner.isServing);
  assert.is(rig.log.durableReplicas, 2);
});

test('entries whose truncation failed on a full disk are part of the log again', async () => {
  const rig = await RunnerRig.open([begin, other, other]);
  await rig.record({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 });
  rig.storage.isFull = true;
  const { attempt } = rig.lastSent('hello');
  rig.runner.receive('b', { type: 'matched', attempt, leaderEpoch: 2, end: 1 });
  const batches = [batchOf(1, 2, [begin])];
  const append = { leaderEpoch: 2, base: 1, previousEpoch: 1, batches, highWatermark: 1 };
  await rig.receive('b', { type: 'append', append });
  rig.storage.isFull = false;
  await rig.record({ leaderEpoch: 3 });
  await rig.meetB(3);
  await rig.acked(4, 3);
  assert.equal(rig.failures, []);
  assert.is(rig.log.highWatermark, 4);
  assert.ok(rig.runner.isServing);
});

test('a replay in progress when the node stops does not fail the node', async () => {
  const rig = await RunnerRig.open([begin, other]);
  const read = Promise.withResolvers<never>();
  rig.storage.read = () => read.promise;
  await rig.record({ leaderEpoch: 2 });
  await rig.meetB(2);
  await rig.acked(2, 2);
  rig.runner.retire('shutting_down');
  read.reject(new StorageError('closed', 'the store is not open'));
  await settled();
  assert.equal(rig.failures, []);
});

test('a replay that a snapshot interrupts does not report missing entries', async () => {
  const rig = await following([begin, other, other]);
  const read = Promise.withResolvers<never[]>();
  rig.storage.read = () => read.promise;
  await append(rig, [batchOf(3, 1, [other])], 3);
  rig.runner.notifyReplica({ type: 'connected', node: 'b' });
  const { attempt } = rig.lastSent('hello');
  await rig.receive('b', {
    type: 'tooFarBehind',
    differsFrom: 0,
    partitionBytes: 0,
    attempt,
    leaderEpoch: 1,
  });
  assert.is(rig.installing.length, 1);
  read.resolve([]);
  await settled();
  assert.equal(rig.failures, []);
});

test('writes wait while a snapshot is installed, and are performed afterwards', async () => {
  const rig = await following([begin, other]);
  const storedEpoch = async () => (await rig.storage.readState(partition))!.currentEpoch;
  rig.runner.notifyReplica({ type: 'connected', node: 'b' });
  const { attempt } = rig.lastSent('hello');
  await rig.receive('b', {
    type: 'tooFarBehind',
    differsFrom: 0,
    partitionBytes: 0,
    attempt,
    leaderEpoch: 1,
  });
  assert.is(rig.installing.length, 1);
  await rig.record({ leader: 'c', leaderIncarnation: 'c-1', leaderEpoch: 2 });
  assert.is(await storedEpoch(), 1);
  rig.installing[0]!({
    floor: 0,
    end: 2,
    highWatermark: 0,
    starts: [{ leaderEpoch: 1, startOffset: 0 }],
  });
  await settled();
  assert.is(await storedEpoch(), 2);
  assert.equal(rig.failures, []);
});

test('a follower whose disk refused the new epoch acknowledges nothing until that is stored, even after a truncation', async () => {
  const rig = await RunnerRig.open([begin, other]);
  rig.storage.isFull = true;
  await rig.record({ leader: 'b', leaderIncarnation: 'b-1', leaderEpoch: 2 });
  rig.storage.isFull = false;
  rig.runner.notifyReplica({ type: 'connected', node: 'b' });
  await rig.receive('b', {
    type: 'matched',
    attempt: rig.lastSent('hello').attempt,
    leaderEpoch: 2,
    end: 1,
  });
  assert.is(rig.lastSent('acked'), undefined);
  rig.pass(50);
  await settled();
  assert.is((await rig.storage.readState(partition))!.currentEpoch, 2);
  assert.is(rig.lastSent('acked').end, 1);
});

test.run();
