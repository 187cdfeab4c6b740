// Measures the memory of a partition's leader with a million waiting messages or keys. Run it with
// `node --expose-gc`.
import type { IMessage } from '../../proto/log/protobuf-types.ts';
import { DataPartitionState } from '../core/groups/data-partition-state.ts';
import { PartitionLog } from '../core/log/partition-log.ts';
import { PartitionLeader } from '../core/partition/partition-leader.ts';

const million = 1_000_000;
const now = Date.now();

function usedMiB(): number {
  // The second collection waits until the first has freed its array buffers.
  for (const _ of [1, 2]) {
    globalThis.gc!();
  }
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 2 ** 20;
}

function measure(
  name: string,
  ordered: string,
  count: number,
  fieldsOf: (index: number) => IMessage,
): void {
  const before = usedMiB();
  const state = new DataPartitionState();
  const payloads = [100, 300, 900].map((size) => new Uint8Array(size));
  state.apply(0, { groupDefined: { id: 1, options: { ordered } } });
  for (let index = 0; index < count; index++) {
    state.apply(index + 1, {
      message: { stream: 1, payload: payloads[index % 3]!, ...fieldsOf(index) },
    });
  }
  state.endFlush(state.beginFlush());
  const leader = new PartitionLeader(new PartitionLog(state));
  leader.becomeLeader(now);
  const used = (usedMiB() - before).toFixed(0);
  const parts = state
    .takeDirtyParts()
    .flatMap(({ group, state }) => (state ? [{ group, state }] : []));
  const since = process.cpuUsage();
  new DataPartitionState().restore(state.header(), parts);
  const restoreSeconds = (process.cpuUsage(since).user / 1e6).toFixed(1);
  const timer = Number.isFinite(leader.nextDeadline)
    ? `next timer in ${(leader.nextDeadline - now) / 1000} s`
    : 'no timer';
  process.stdout.write(`${name}: ${used} MiB, ${timer}, restored in ${restoreSeconds} s of CPU\n`);
}

const keyed = (index: number) => ({
  key: 'k',
  keyHash: Math.imul(index % million, 0x85ebca6b) >>> 0,
});
const delayed = (index: number) => ({ dueAt: now + 3_600_000 + index });

measure('a million blocked keys with two messages each', 'key', 2 * million, keyed);
measure('a million scheduled messages', '', million, delayed);
measure('a million scheduled messages with keys', 'key', million, (index) => ({
  ...keyed(index),
  ...delayed(index),
}));
measure('a million messages with priorities', '', million, (index) => ({ lane: 1 + (index % 9) }));
