import { mqttFeatureLevel } from '../../../proto/feature-level.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { mayReadAll } from '../../core/catalog/allowed.ts';
import type { TopicRecord } from '../../core/catalog/catalog-record.ts';
import type { Actor } from '../../core/catalog/may.ts';
import { formatLevels, parseFilter, topicOfFilter } from '../../core/routing/filter.ts';
import { formatCursor, parseCursor } from '../cursor.ts';
import type { Directory } from '../directory.ts';
import type { Page } from '../lists/list-types.ts';
import { messageOfRow } from '../messages/read-messages.ts';
import type { PartitionPort } from '../partition-ports.ts';
import type { ReadRetained, TopicMessage } from './topic-types.ts';

/** Where a page of retained messages starts. They are listed by partition, topic id and address. */
interface Position {
  readonly partition: number;
  readonly topic: number;
  readonly address: string;
}

const beginning: Position = { partition: 0, topic: 0, address: '' };

/** Reads the retained messages of some topics that match a canonical filter, page by page. */
export class RetainedScan {
  readonly #filter: string;
  /** The partitions that are left to read, each with its ascending topic ids. */
  readonly #left: [port: PartitionPort, topics: number[]][];
  #start: Position;

  constructor({ ports }: Directory, topics: readonly TopicRecord[], filter: string, start = beginning) {
    const byPort = new Map(ports.all.map((port) => [port, [] as number[]]));
    for (const topic of topics.toSorted((a, b) => a.id - b.id)) {
      for (const port of ports.ofRecord(topic)) byPort.get(port)!.push(topic.id);
    }
    this.#left = [...byPort].filter(([{ partition }, ids]) => partition >= start.partition && ids.length > 0);
    this.#filter = filter;
    this.#start = start;
  }

  /** Where the next page starts. Undefined at the end. */
  get position(): Position | undefined {
    const partition = this.#left[0]?.[0].partition;
    if (partition === undefined) return undefined;
    return partition === this.#start.partition ? this.#start : { ...beginning, partition };
  }

  /** Reads the next page, which may be empty. After a failure, the next call tries the same page again. */
  async next(limit: number) {
    const [port, ids] = this.#left[0]!;
    const { partition, topic, address } = this.position!;
    const topics = ids.filter((id) => id >= topic);
    const from = topics[0] === topic ? address : '';
    const { rows, next } = await port.query({ type: 'retained', topics, filter: this.#filter, from, limit });
    if (next === undefined) this.#left.shift();
    else this.#start = { partition, ...next };
    return rows;
  }
}

/** Lists the topics that are not private. A filter that begins with a wildcard reads only these. */
export function publicTopics({ catalog }: Directory): TopicRecord[] {
  return [...catalog.topics.values()].filter(({ options }) => !options.private);
}

/** A page of retained messages includes no further partition once it has this size. */
const pageBytes = 4 * 1024 * 1024;

export async function readRetained(
  directory: Directory,
  actor: Actor,
  query: ReadRetained,
): Promise<Page<TopicMessage>> {
  directory.mustServe();
  const levels = typeof query?.filter === 'string' ? parseFilter(query.filter) : undefined;
  if (levels === undefined) throw new BrokerError('invalid_filter');
  const name = topicOfFilter(levels);
  if (name === undefined) mayReadAll(actor);
  await directory.catchUp();
  await directory.runtime.featureLevel.ensure(mqttFeatureLevel);
  const topics = name === undefined ? publicTopics(directory) : [directory.find(actor, 'browse', 'topic', name)];
  const scan = new RetainedScan(directory, topics, formatLevels(levels), parsePosition(query.cursor));
  const items: TopicMessage[] = [];
  let bytes = 0;
  while (scan.position !== undefined && items.length < query.limit && bytes < pageBytes) {
    const { partition } = scan.position;
    for (const row of await scan.next(query.limit - items.length)) {
      items.push({ ...messageOfRow(partition, row), offset: row.offset });
      bytes += row.bytes.length;
    }
    // The partition has reached its limit of work for one page.
    if (scan.position?.partition === partition) break;
  }
  const next = scan.position;
  return { items, cursor: next && formatCursor('l', `${next.partition}-${next.topic}-${next.address}`) };
}

function parsePosition(cursor: string | undefined): Position {
  if (cursor === undefined) return beginning;
  const match = /^(\d{1,7})-(\d{1,15})-(.*)$/s.exec(parseCursor('l', cursor));
  if (match === null) throw new BrokerError('invalid_cursor');
  return { partition: Number(match[1]), topic: Number(match[2]), address: match[3]! };
}
