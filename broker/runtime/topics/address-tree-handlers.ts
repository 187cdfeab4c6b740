import { Entry } from '../../../proto/log/protobuf-types.ts';
import { withoutPrivatePrefix } from '../../core/routing/topic-filter.ts';
import { lastOffsets } from '../messages/scan-offset-index.ts';
import type { QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import { type QuerySource, readAtOnce, readEntries, topicIn } from '../queries/query-source.ts';
import type { Sighting } from './address-tree-query-types.ts';

/** The most messages of one slice, and their usual size at most. */
const slice = { rows: 2_000, bytes: 4 * 1024 * 1024 };
/** The payload bytes of one result. Each message gets an equal part. */
const valueBytesMax = 1024 * 1024;

/**
 * The query handlers of a partition's leader for the address tree. The leader keeps no state for
 * them.
 */
export const addressTreeHandlers = {
  topicSpans(
    { log: { state } }: QuerySource,
    { ids }: QueryOf<'topicSpans'>,
  ): QueryResults['topicSpans'] {
    return ids.flatMap((id) => {
      const { trimmed = 0, nextMatchFrom: end = 0 } = state.topics.get(id) ?? {};
      return end > 0 ? [{ id, trimmed, end, retained: state.retained.count(id) }] : [];
    });
  },

  async addressSlice(
    source: QuerySource,
    query: QueryOf<'addressSlice'>,
  ): Promise<QueryResults['addressSlice']> {
    const { kept, keptBytes } = topicIn(source, query.topic);
    const count = Math.min(slice.rows, Math.ceil((slice.bytes * (kept + 1)) / (keptBytes + 1)));
    const offsets = await lastOffsets(source, query.topic, query, count);
    const sightings: Sighting[] = [];
    for await (const { offset, entry } of readEntries(source, offsets)) {
      const { address, retain, payload } = entry.message!;
      sightings.push([
        withoutPrivatePrefix(address!),
        offset,
        entry.timestamp!,
        retain === true && !payload?.length,
      ]);
    }
    return {
      sightings: sightings.reverse(),
      below: offsets.length < count ? query.from : offsets[0]!,
    };
  },

  oldRetained(
    source: QuerySource,
    { topic, from }: QueryOf<'oldRetained'>,
  ): QueryResults['oldRetained'] {
    const { trimmed } = topicIn(source, topic);
    const sightings: Sighting[] = [];
    let examined = 0;
    for (const { address, offset } of source.log.state.retained.from(topic, from)) {
      if (++examined > slice.rows) {
        return { sightings, next: address };
      }
      if (offset < trimmed) {
        sightings.push([address, offset, 0, false]);
      }
    }
    return { sightings, next: undefined };
  },

  async addressValues(
    source: QuerySource,
    { offsets }: QueryOf<'addressValues'>,
  ): Promise<QueryResults['addressValues']> {
    const ascending = offsets.toSorted((a, b) => a - b);
    const rows = await source.storage.readOffsets(source.partition, ascending, readAtOnce);
    const { retained, topics } = source.log.state;
    return rows.flatMap(({ offset, bytes }) => {
      const { timestamp: publishedAt, message } = Entry.decode(bytes);
      const topic = topics.get(message?.stream ?? 0);
      if (!message || topic === undefined) {
        return [];
      }
      const current = retained.get(topic.id, message.address!);
      if (offset < topic.trimmed && offset !== current?.offset) {
        return [];
      }
      const sender = { publishedBy: message.publishedBy!, client: message.client || undefined };
      const payload = Uint8Array.from(message.payload!.subarray(0, valueBytesMax / offsets.length));
      const size = message.payload!.length;
      return [
        {
          offset,
          topic: topic.id,
          publishedAt,
          ...sender,
          payload,
          contentType: message.contentType || undefined,
          size,
          isRetained: current !== undefined,
        },
      ];
    });
  },
};
