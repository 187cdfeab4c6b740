import type { IRetainedBlock } from '../../../proto/log-messages.ts';
import { messageSize } from '../../core/group/group-fold.ts';
import { type Payer, payerKey } from '../../core/partition/over-quota.ts';
import { activeGroups } from './partition-counts.ts';
import { type QuerySource, readEntries } from './query-source.ts';

/** Each message counts this much besides its payload, key and headers. Otherwise empty messages could fill the disk. */
const messageOverheadBytes = 100;
/** One count stops reading retained messages after about this many bytes. The next counts read the rest. */
const readBytesMax = 1024 * 1024;

/** The sizes of retained messages that are older than their topic's retention. The retained index has no sizes. */
const knownSizes = new WeakMap<IRetainedBlock, { trimmed: number; offsets: number[]; sizes: number[] }>();

/** Sums the bytes that count for quotas in this partition. It skips idle queues and subscriptions that are empty. */
export async function storedBytes(source: QuerySource): Promise<ReadonlyMap<Payer, number>> {
  const { topics, retained } = source.log.fold;
  const sums = new Map<Payer, number>();
  const add = (payer: Payer, bytes: number, count: number) =>
    sums.set(payer, (sums.get(payer) ?? 0) + bytes + count * messageOverheadBytes);
  for (const { definition, live, liveBytes, dead } of activeGroups(source))
    add(definition.owner, liveBytes + dead.bytes, live + dead.count);
  for (const { definition, kept, keptBytes } of topics.values()) add(payerKey(definition), keptBytes, kept);
  let readBytes = 0;
  for (const block of [...retained.parts.values()]) {
    const topic = topics.get(block.topic!);
    if (topic === undefined) continue;
    const { trimmed, definition } = topic;
    // Newer retained messages are among the topic's kept messages.
    const offsets = block.offsets!.filter((offset) => offset < trimmed);
    const known = knownSizes.get(block);
    if ((known?.trimmed !== trimmed || known.offsets.length !== offsets.length) && readBytes < readBytesMax) {
      const byOffset = new Map(known?.offsets.map((offset, index) => [offset, known.sizes[index]!]));
      const unknown = offsets.filter((offset) => !byOffset.has(offset));
      for await (const { offset, entry } of readEntries(source, unknown)) {
        byOffset.set(offset, messageSize(entry.message!));
        readBytes += byOffset.get(offset)! + messageOverheadBytes;
      }
      knownSizes.set(block, { trimmed, offsets, sizes: offsets.map((offset) => byOffset.get(offset) ?? 0) });
    }
    add(payerKey(definition), knownSizes.get(block)?.sizes.reduce((sum, size) => sum + size, 0) ?? 0, offsets.length);
  }
  return sums;
}
