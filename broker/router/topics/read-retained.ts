import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { type Actor, may, publicTopics } from '../../core/catalog/access/authorize.ts';
import {
  narrowedFilter,
  requireReadableParts,
  toMqttFilter,
} from '../../core/catalog/access/reader-permissions.ts';
import type { TopicRecord } from '../../core/catalog/catalog-record.ts';
import { parseMessageId } from '../../core/routing/message-id.ts';
import {
  formatLevels,
  type Levels,
  parseFilter,
  topicOfFilter,
} from '../../core/routing/topic-filter.ts';
import type { CatalogService } from '../catalog-service.ts';
import { formatCursor, parseCursor } from '../lists/cursor.ts';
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

  constructor(
    { ports }: CatalogService,
    topics: readonly TopicRecord[],
    filter: string,
    start = beginning,
  ) {
    const byPort = new Map(ports.all.map((port) => [port, [] as number[]]));
    for (const topic of topics.toSorted((a, b) => a.id - b.id)) {
      for (const port of ports.ofRecord(topic)) {
        byPort.get(port)!.push(topic.id);
      }
    }
    this.#left = [...byPort].filter(
      ([{ partition }, ids]) => partition >= start.partition && ids.length > 0,
    );
    this.#filter = filter;
    this.#start = start;
  }

  /** Where the next page starts. Undefined at the end. */
  get position(): Position | undefined {
    const partition = this.#left[0]?.[0].partition;
    if (partition === undefined) {
      return undefined;
    }
    return partition === this.#start.partition ? this.#start : { ...beginning, partition };
  }

  /**
   * Returns a function that moves the scan back to its present position. It works until the second
   * `next`.
   */
  checkpoint(): () => void {
    const first = this.#left[0]!;
    const start = this.#start;
    return () => {
      if (this.#left[0] !== first) {
        this.#left.unshift(first);
      }
      this.#start = start;
    };
  }

  /**
   * Reads the next page, which may be empty. After a failure, the next call tries the same page
   * again.
   */
  async next(limit: number) {
    const [port, ids] = this.#left[0]!;
    const { partition, topic, address } = this.position!;
    const topics = ids.filter((id) => id >= topic);
    const from = topics[0] === topic ? address : '';
    const { rows, next } = await port.query({
      type: 'retained',
      topics,
      filter: this.#filter,
      from,
      limit,
    });
    if (next === undefined) {
      this.#left.shift();
    } else {
      this.#start = { partition, ...next };
    }
    return rows;
  }
}

/**
 * Lists the topics that a filter with a leading wildcard reads. With an address grant, these may be
 * all topics.
 */
export function wildcardTopics(
  { state }: CatalogService,
  actor: Actor,
  isGranted: boolean,
): TopicRecord[] {
  return [...state.topics.values()].filter((topic) => isGranted || may(actor, 'browse', topic));
}

/**
 * Chooses the topics and the filter to scan. `isAllowed` says whether the actor may read everything
 * that they have.
 */
function selectionOf(catalog: CatalogService, actor: Actor, levels: Levels) {
  const name = topicOfFilter(levels);
  if (name !== undefined) {
    const topic = catalog.find(actor, 'see', 'topic', name);
    return { topics: new Map([[name, topic]]), ...narrowedFilter(actor, topic, levels) };
  }
  const isGranted = requireReadableParts(actor, 'browse', undefined, toMqttFilter(levels)).some(
    (part) => part.isGranted,
  );
  const topics = wildcardTopics(catalog, actor, isGranted).filter((topic) =>
    may(actor, 'see', topic),
  );
  return {
    topics: new Map(topics.map((topic) => [topic.name, topic])),
    filter: formatLevels(levels),
    isAllowed: !isGranted,
  };
}

/** A page of retained messages includes no further partition once it has this size. */
const pageBytes = 4 * 1024 * 1024;

export async function readRetained(
  catalog: CatalogService,
  actor: Actor,
  query: ReadRetained,
): Promise<Page<TopicMessage>> {
  catalog.mustServe();
  const levels = typeof query?.filter === 'string' ? parseFilter(query.filter) : undefined;
  if (levels === undefined) {
    throw new BrokerError('invalid_filter');
  }
  await catalog.catchUp();
  const { topics, filter, isAllowed } = selectionOf(catalog, actor, levels);
  const topicOf = ({ address }: TopicMessage) => topics.get(firstLevel(address!))!;
  const isReadable = (one: TopicMessage) => may(actor, 'browse', topicOf(one), one.address!);
  const scan = new RetainedScan(catalog, [...topics.values()], filter, parsePosition(query.cursor));
  for (;;) {
    const items = (await readPage(scan, query.limit)).filter(
      (message) => isAllowed || isReadable(message),
    );
    const last = items.at(-1);
    const next = scan.position;
    // A cursor contains an address, which must not be one that the actor may not read.
    if (
      !next?.address ||
      may(actor, 'browse', topics.get(firstLevel(next.address)) ?? publicTopics, next.address)
    ) {
      return { items, cursor: next && cursorOf(next) };
    }
    if (last === undefined) {
      continue;
    }
    // No address has a control character, so none sorts between the last one and this cursor.
    const { partition } = parseMessageId(last.id);
    return {
      items,
      cursor: cursorOf({ partition, topic: topicOf(last).id, address: `${last.address}\x01` }),
    };
  }
}

async function readPage(scan: RetainedScan, limit: number): Promise<TopicMessage[]> {
  const items = [];
  let bytes = 0;
  while (scan.position !== undefined && items.length < limit && bytes < pageBytes) {
    const { partition } = scan.position;
    for (const row of await scan.next(limit - items.length)) {
      items.push({ ...messageOfRow(partition, row), offset: row.offset });
      bytes += row.bytes.length;
    }
    // The partition has reached its limit of work for one page.
    if (scan.position?.partition === partition) {
      break;
    }
  }
  return items;
}

const cursorOf = ({ partition, topic, address }: Position) =>
  formatCursor('l', `${partition}-${topic}-${address}`);

function parsePosition(cursor: string | undefined): Position {
  if (cursor === undefined) {
    return beginning;
  }
  const match = /^(\d{1,7})-(\d{1,15})-(.*)$/s.exec(parseCursor('l', cursor));
  if (match === null) {
    throw new BrokerError('invalid_cursor');
  }
  return { partition: Number(match[1]), topic: Number(match[2]), address: match[3]! };
}
