import { BrokerError } from '../../core/broker-error.ts';
import type { ReadRow } from '../../core/dispatch/decode-picked-messages.ts';
import type { RetainedIndex, RetainedMessage } from '../../core/mqtt/retained-index.ts';
import { addressMatcher } from '../../core/routing/address-matcher.ts';
import { anyLevels, formatLevels, oneLevel } from '../../core/routing/topic-filter.ts';
import type { TopicStream } from '../../core/topics/topic-stream.ts';
import type { QueryOf, QueryResults } from '../queries/partition-query-types.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { largeRowBytes } from '../store/large-row-cache.ts';

/** The most addresses that are compared with the topic filter for one page of retained messages. */
const examinedMax = 10_000;
/** A search through this many characters of packed addresses counts as one comparison. */
const searchedPerAddress = 256;
const pageBytesMax = 2 * 1024 * 1024;

type Page = QueryResults['retained'];
type Found = RetainedMessage & { readonly topic: number };

/**
 * Reads a page of retained messages in the order of their addresses. A short or empty page need not
 * be the last.
 */
export async function readRetained(source: QuerySource, query: QueryOf<'retained'>): Promise<Page> {
  let { found, next } = findPage(source, query);
  while (found.length > 0) {
    const offsets = found.map(({ offset }) => offset).sort((a, b) => a - b);
    const read = await readShared(source, offsets);
    if (read.length === found.length) {
      const byOffset = new Map(read.map((row) => [row.offset, row]));
      return { rows: found.flatMap(({ offset }) => byOffset.get(offset) ?? []), next };
    }
    // The messages are too large for one page, or one was replaced and deleted from the store
    // meanwhile.
    if (found.length === 1) {
      found = replacementOf(source, found[0]!);
    } else {
      [next] = found.splice(Math.max(1, Math.min(read.length, found.length >>> 1)));
    }
  }
  return { rows: [], next };
}

/**
 * Reads entries up to the size of a page. Many devices may ask for one large message, and then
 * share its bytes.
 */
async function readShared(
  source: QuerySource,
  offsets: readonly number[],
): Promise<readonly ReadRow[]> {
  const { leader, partition, storage } = source;
  const first = source.cached(offsets[0]!);
  const fillsPage = first && first.length >= (offsets.length === 1 ? largeRowBytes : pageBytesMax);
  if (fillsPage) {
    return [{ offset: offsets[0]!, bytes: first }];
  }
  const rows = await storage.readOffsets(partition, offsets, {
    rows: offsets.length,
    bytes: pageBytesMax,
  });
  if (source.leader === leader) {
    source.share?.(rows);
  }
  return rows;
}

/** Finds the message that has replaced a retained one. The list is empty if there is none. */
function replacementOf({ log, earliest }: QuerySource, { topic, address, offset }: Found): Found[] {
  const current = log.state.retained.get(topic, address);
  return current === undefined || current.offset === offset || isExpired(current, earliest)
    ? []
    : [{ ...current, topic }];
}

const isExpired = ({ expiresAt }: RetainedMessage, now: number): boolean =>
  expiresAt > 0 && expiresAt <= now;

function findPage(
  { log, earliest }: QuerySource,
  query: QueryOf<'retained'>,
): { found: Found[]; next: Page['next'] } {
  const { topics, filter, from, limit } = query;
  const isWanted = addressMatcher(filter);
  if (isWanted === undefined) {
    throw new BrokerError('invalid_filter');
  }
  const { state } = log;
  const found: Found[] = [];
  let examined = 0;
  const onSearched = (characters: number) => {
    examined += characters / searchedPerAddress;
  };
  for (const topic of topics.filter((id) => state.retained.count(id) > 0)) {
    const first = topic === topics[0] ? from : '';
    for (const retained of candidates(
      state.retained,
      state.topics.get(topic)!,
      filter,
      first,
      onSearched,
    )) {
      const { address } = retained;
      if (found.length >= limit || ++examined > examinedMax) {
        return { found, next: { topic, address } };
      }
      if (isWanted(address) && !isExpired(retained, earliest)) {
        found.push({ ...retained, topic });
      }
    }
  }
  return { found, next: undefined };
}

/** Yields a topic's retained messages that may match `filter`, from address `from` on. */
function* candidates(
  index: RetainedIndex,
  { id, definition }: TopicStream,
  filter: string,
  from: string,
  onSearched: (characters: number) => void,
) {
  const levels = filter.split('/');
  const path = levels[0] === anyLevels ? levels : levels.slice(1);
  const wildcard = path.findIndex((level) => level === oneLevel || level === anyLevels);
  const parent = formatLevels([
    definition.name,
    ...(wildcard < 0 ? path : path.slice(0, wildcard)),
  ]);
  const own = index.get(id, parent);
  if (own !== undefined && parent >= from) {
    yield own;
  }
  if (wildcard < 0) {
    return;
  }
  const prefix = `${parent}/`;
  for (const retained of index.from(
    id,
    from > prefix ? from : prefix,
    [definition.name, ...path],
    onSearched,
  )) {
    if (!retained.address.startsWith(prefix)) {
      return;
    }
    yield retained;
  }
}
