import type { IRetainedBlock } from '../../../proto/log/protobuf-types.ts';
import type { StoredKind } from '../../../proto/quotas.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { messageSize } from '../../core/groups/data-partition-state.ts';
import type { DefinitionIdentity } from '../../core/groups/group-definition.ts';
import { type Payer, payerKey, payingPublisher } from '../../core/partition/publish/quota-check.ts';
import { activeGroups } from '../lists/partition-counts.ts';
import type { StoredPart } from '../queries/partition-query-types.ts';
import { type QuerySource, readEntries } from '../queries/query-source.ts';

/**
 * Each message counts this much besides its payload, key and headers. Otherwise empty messages
 * could fill the disk.
 */
export const messageOverheadBytes = 100;
/**
 * One count stops reading retained messages after about this many bytes. The next counts read the
 * rest.
 */
const readBytesMax = 1024 * 1024;

interface KnownSizes {
  readonly trimmed: number;
  readonly offsets: readonly number[];
  /** The size of each message, with its overhead. */
  readonly sizes: readonly number[];
  /** The publisher who pays for each message. Absent for most topics. */
  readonly publishers?: readonly (string | undefined)[];
}

type Sized = readonly [size: number, publisher: string | undefined];

/**
 * The sizes of retained messages that are older than their topic's retention. The retained index
 * has no sizes.
 */
const knownSizes = new WeakMap<IRetainedBlock, KnownSizes>();

/**
 * Sums the bytes that count for quotas in this partition, by payer and kind. It skips idle queues
 * and subscriptions that are empty.
 */
export async function storedBytes(source: QuerySource): Promise<StoredPart[]> {
  const { groups, results, topics, inboxes } = source.log.state;
  const parts: Record<StoredKind, Map<Payer, StoredPart>> = {
    messages: new Map(),
    dead: new Map(),
    results: new Map(),
    retention: new Map(),
    retained: new Map(),
    sessions: new Map(),
  };
  const add = (
    definition: Pick<DefinitionIdentity, 'id' | 'owner'>,
    stored: StoredKind,
    size: number,
    count: number,
  ) => {
    const payer = payerKey(definition);
    const own = { id: definition.id, bytes: size + count * messageOverheadBytes };
    const part = parts[stored].getOrInsert(payer, { payer, stored, bytes: 0, largest: own });
    part.bytes += own.bytes;
    if (own.bytes > part.largest.bytes) {
      part.largest = own;
    }
  };
  for (const { definition, live, liveBytes, dead } of activeGroups(source)) {
    add(definition, 'messages', liveBytes, live);
    if (dead.count > 0) {
      add(definition, 'dead', dead.bytes, dead.count);
    }
  }
  for (const [id, { bytes }] of results.queues) {
    // Results count only if the owner has chosen their time. An upgrade must not fill a quota.
    const definition = groups.get(id)?.definition;
    if (definition?.keepResultsMs !== undefined) {
      add(definition, 'results', bytes, 0);
    }
  }
  for (const { definition, kept, keptBytes } of topics.values()) {
    add(definition, 'retention', keptBytes, kept);
  }
  for (const { session: id, waiting } of inboxes.bySession.values()) {
    if (waiting.count > 0) {
      add({ id, owner: '' }, 'sessions', waiting.bytes, waiting.count);
    }
  }
  for (const [definition, bytes] of await olderRetainedBytes(source)) {
    add(definition, 'retained', bytes, 0);
  }
  return Object.values(parts).flatMap((byPayer) => [...byPayer.values()]);
}

/** Sums each topic's retained messages that are older than its retention, with their overhead. */
async function olderRetainedBytes(
  source: QuerySource,
): Promise<[payer: DefinitionIdentity, bytes: number][]> {
  const { topics, retained } = source.log.state;
  const parts: [DefinitionIdentity, number][] = [];
  let readBytes = 0;
  for (const block of [...retained.parts.values()]) {
    const topic = topics.get(block.topic!);
    if (topic === undefined) {
      continue;
    }
    const { trimmed, definition } = topic;
    // Newer retained messages are among the topic's kept messages.
    const offsets = block.offsets!.filter((offset) => offset < trimmed);
    const known = knownSizes.get(block);
    if (
      (known?.trimmed !== trimmed || known.offsets.length !== offsets.length) &&
      readBytes < readBytesMax
    ) {
      const byOffset = new Map(
        known?.offsets.map((offset, at) => [
          offset,
          [known.sizes[at]!, known.publishers?.[at]] as Sized,
        ]),
      );
      const unknown = offsets.filter((offset) => !byOffset.has(offset));
      for await (const { offset, entry } of readEntries(source, unknown)) {
        const size = messageSize(entry.message!) + messageOverheadBytes;
        byOffset.set(offset, [size, payingPublisher(definition, entry.message!)]);
        readBytes += size;
      }
      knownSizes.set(block, sizesOf(trimmed, offsets, byOffset));
    }
    parts.push(...partsOf(definition, knownSizes.get(block)));
  }
  return parts;
}

function sizesOf(
  trimmed: number,
  offsets: number[],
  byOffset: ReadonlyMap<number, Sized>,
): KnownSizes {
  const sizes = offsets.map((offset) => byOffset.get(offset)?.[0] ?? 0);
  const publishers = offsets.map((offset) => byOffset.get(offset)?.[1]);
  return { trimmed, offsets, sizes, ...(publishers.some(Boolean) && { publishers }) };
}

/**
 * Sums a block's sizes for its topic, or for each publisher who pays in place of the topic's owner.
 */
function partsOf(
  topic: DefinitionIdentity,
  known: KnownSizes | undefined,
): [DefinitionIdentity, number][] {
  if (topic.owner !== '' || known?.publishers === undefined) {
    return [[topic, sumOf(known?.sizes ?? [])]];
  }
  const byPublisher = Map.groupBy(known.sizes, (_, at) => known.publishers![at] ?? '');
  return Array.from(byPublisher, ([owner, sizes]) => [{ ...topic, owner }, sumOf(sizes)]);
}
