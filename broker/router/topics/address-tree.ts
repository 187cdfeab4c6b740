import { setTimeout as sleep } from 'node:timers/promises';
import type { AddressesQuery, AddressPage, AddressRow } from '../../../proto/http/topics.ts';
import { limits } from '../../../proto/limits.ts';
import { countBefore } from '../../../proto/shared/binary-search.ts';
import { firstLevel } from '../../../proto/shared/text/topics/mqtt-names.ts';
import { type Actor, may } from '../../core/catalog/access/authorize.ts';
import {
  readableParts,
  requireReadableParts,
  toMqttFilter,
} from '../../core/catalog/access/reader-permissions.ts';
import type { TopicRecord } from '../../core/catalog/catalog-record.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import { withinTime } from '../../runtime/time/clock.ts';
import type { CatalogService } from '../catalog-service.ts';
import { invalidField } from '../input-checks.ts';
import { LeaderSurvey } from '../lists/leader-survey.ts';
import { wordSearch } from '../lists/page-by-name.ts';
import type { PartitionPort } from '../partition-ports.ts';
import {
  AddressIndex,
  addressOfSortKey,
  type IndexedAddress,
  type PartitionIndexer,
  rateOf,
  sortKeyOf,
} from './address-activity-index.ts';

/**
 * A call waits `waitMs` for unread messages. Reading goes on for `readMs` after it, and the indexes
 * stay for `keepMs`.
 */
const times = { waitMs: 150, readMs: 2_000, keepMs: 5 * 60_000 };

/**
 * A row of the tree. It stands for the sorted addresses [from, to). Its own levels begin at `start`
 * in its key.
 */
interface Branch extends Readonly<Record<'from' | 'to' | 'start' | 'depth', number>> {
  readonly key: string;
  readonly open: boolean | undefined;
}

/**
 * Lists the addresses of all topics as a tree. It reads the topics only while somebody asks, so
 * publishing pays nothing.
 */
export class AddressTree {
  readonly #catalog: CatalogService;
  readonly #indexes = new Map<number, AddressIndex>();
  /** The one reader of each partition, with the topics that it has yet to read. */
  readonly #readers = new Map<
    PartitionPort,
    { readonly parts: Set<PartitionIndexer>; done?: Promise<void> }
  >();
  #askedAt = 0;
  #expiry: NodeJS.Timeout | undefined;

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
  }

  async list(actor: Actor, query: AddressesQuery): Promise<AddressPage> {
    const catalog = this.#catalog;
    const { under, part, around, cursor, limit = limits.pageLimitDefault, values = 1 } = query;
    if (limit * values > limits.pageLimitMax) {
      throw invalidField(
        '/query/values',
        `times the limit must be at most ${limits.pageLimitMax}: lower one of them`,
      );
    }
    catalog.mustServe();
    await catalog.catchUp();
    const topics = this.#topicsOf(actor, under);
    const survey = new LeaderSurvey(catalog);
    const indexes = await this.#refresh(topics, survey);
    const all = topics.map((topic, at) => select(indexes[at]!.sorted, actor, topic, query));
    const addresses = ([] as IndexedAddress[]).concat(...all.filter(({ length }) => length > 0));
    const isRead = indexes.every(({ parts }) => parts.every(({ isRead }) => isRead));
    const rows = branches(addresses, query);
    const sought = sortKeyOf(cursor ?? around ?? '');
    const after =
      part === 'last' ? rows.length : rows.findLastIndex(({ key }) => key <= sought) + 1;
    const start = cursor
      ? after
      : Math.max(0, Math.min(after - Math.ceil(limit / 2), rows.length - limit));
    const page = await this.#describe(addresses, rows.slice(start, start + limit), values, survey);
    const isFull = indexes.some(({ isFull }) => isFull);
    const incomplete =
      survey.missing.size > 0 ? 'unavailable' : isRead ? isFull && 'memory' : 'reading';
    return {
      rows: page,
      start,
      total: rows.length,
      addresses: addresses.length,
      ...(incomplete && { incomplete }),
      ...(start + limit < rows.length && { cursor: page.at(-1)!.address }),
    };
  }

  /** The topics of which the actor may read a part, sorted by name. */
  #topicsOf(actor: Actor, under: string | undefined): TopicRecord[] {
    const whole = ({ name }: TopicRecord) => (name[0] === '@' ? '#' : toMqttFilter([name, '#']));
    if (under === undefined) {
      const all = this.#catalog.state.topics.sorted().filter((topic) => may(actor, 'see', topic));
      return all.filter(
        (one) =>
          may(actor, 'browse', one) || readableParts(actor, 'browse', one, whole(one)).length,
      );
    }
    const topic = this.#catalog.find(actor, 'see', 'topic', firstLevel(under));
    if (!may(actor, 'browse', topic)) {
      requireReadableParts(actor, 'browse', topic, whole(topic));
    }
    return [topic];
  }

  /**
   * Asks the leaders what is new in these topics, and waits a moment for it to be read. Returns
   * their indexes.
   */
  async #refresh(topics: readonly TopicRecord[], survey: LeaderSurvey): Promise<AddressIndex[]> {
    const { runtime, state } = this.#catalog;
    this.#askedAt = runtime.steadyNow;
    this.#expiry ??= setTimeout(() => this.#forget(() => true), times.keepMs).unref();
    this.#expiry.refresh();
    this.#forget(
      (id, { parts }) => state.topicById(id) === undefined || parts.some((part) => part.isOutdated),
    );
    const indexes = topics.map((topic) =>
      this.#indexes.getOrInsertComputed(topic.id, () => new AddressIndex(this.#catalog, topic)),
    );
    const all = indexes.flatMap(({ parts }) => parts);
    const asking = [...Map.groupBy(all, ({ port }) => port)].map(async ([port, parts]) => {
      const spans = await survey.ask(port, {
        type: 'topicSpans',
        ids: parts.map(({ topic }) => topic),
      });
      if (spans === undefined) {
        return;
      }
      const byId = new Map(spans.map((span) => [span.id, span]));
      for (const part of parts) {
        if (byId.has(part.topic)) {
          part.update(byId.get(part.topic)!);
        }
      }
      const unread = parts.filter(({ isRead }) => !isRead);
      if (unread.length === 0) {
        return;
      }
      const reader = this.#readers.getOrInsertComputed(port, () => ({ parts: new Set() }));
      for (const part of unread) {
        reader.parts.add(part);
      }
      reader.done ??= this.#read(port, reader.parts);
      await withinTime(runtime.after, times.waitMs, reader.done);
    });
    await Promise.all(asking);
    return indexes;
  }

  /**
   * Reads a partition's topics in time slices. It rests a third of the time, so that publishing
   * goes on beside it.
   */
  async #read(port: PartitionPort, parts: Set<PartitionIndexer>): Promise<void> {
    const { runtime } = this.#catalog;
    let restedAt = runtime.steadyNow;
    for (const part of parts) {
      parts.delete(part);
      try {
        await part.read();
        if (!part.isRead) {
          parts.add(part);
        }
      } catch {
        // The topic was deleted, or its leader has changed. The next call tries again.
      }
      const busyMs = runtime.steadyNow - restedAt;
      if (busyMs < 20 || parts.size === 0) {
        continue;
      }
      if (runtime.steadyNow - this.#askedAt > times.readMs || runtime.notServing !== undefined) {
        break;
      }
      await sleep(Math.min(busyMs / 2, times.waitMs));
      restedAt = runtime.steadyNow;
    }
    this.#readers.delete(port);
  }

  #forget(isUnwanted: (topic: number, index: AddressIndex) => boolean): void {
    for (const [id, index] of this.#indexes) {
      if (isUnwanted(id, index) && this.#indexes.delete(id)) {
        index.memory[Symbol.dispose]();
      }
    }
  }

  /** Sums the addresses of each row, and fetches the latest values of the row's own address. */
  async #describe(
    all: readonly IndexedAddress[],
    rows: readonly Branch[],
    count: number,
    survey: LeaderSurvey,
  ) {
    const own = rows.map(({ key, from }) =>
      all[from]!.key === key ? { ...all[from]! } : undefined,
    );
    const ofPorts = Map.groupBy(own, (address) => address?.part.port);
    const asking = [...ofPorts].map(async ([port, addresses]) => {
      const offsets = addresses.flatMap((address) => address?.offsets.slice(0, count) ?? []);
      const found = port && (await survey.ask(port, { type: 'addressValues', offsets }));
      return (found ?? []).map(
        (row) => [formatMessageId(port!.partition, row.offset), row] as const,
      );
    });
    const byId = new Map((await Promise.all(asking)).flat());
    const { now } = this.#catalog.runtime;
    return rows.map(({ key, from, to, start, depth, open }, at): AddressRow => {
      let inPerSecond = 0;
      let lastAt = 0;
      let retained = false;
      for (let index = from; index < to; index++) {
        inPerSecond += rateOf(all[index]!, now);
        lastAt = Math.max(lastAt, all[index]!.lastAt);
      }
      const values = (own[at]?.offsets.slice(0, count) ?? []).flatMap((offset) => {
        const id = formatMessageId(own[at]!.part.port.partition, offset);
        if (byId.get(id)?.topic !== own[at]!.part.topic) {
          return [];
        }
        const { publishedAt, publishedBy, client, contentType, size, payload, isRetained } =
          byId.get(id)!;
        lastAt = Math.max(lastAt, publishedAt);
        retained = isRetained;
        const content = { size, payloadBase64: Buffer.from(payload).toString('base64') };
        return [
          {
            id,
            publishedAt: instant(publishedAt),
            publishedBy,
            ...(client && { client }),
            ...(contentType && { contentType }),
            ...content,
          },
        ];
      });
      return {
        address: addressOfSortKey(key),
        name: addressOfSortKey(key.slice(start)),
        depth,
        addresses: to - from,
        ...(open !== undefined && { open }),
        ...(lastAt > 0 && { lastAt: instant(lastAt) }),
        inPerSecond: Number(inPerSecond.toFixed(4)),
        retained,
        values,
      };
    });
  }
}

const instant = (ms: number): string => new Date(ms).toISOString();
const isAtOrBelow = (key: string, branch: string): boolean =>
  (key.length === branch.length || key.charCodeAt(branch.length) === 0) &&
  key.slice(0, branch.length) === branch;

/** The index of the first sorted address that is not before `key`. */
function indexOf(all: readonly IndexedAddress[], key: string): number {
  return countBefore(all.length, (index) => all[index]!.key < key);
}

/**
 * Chooses the addresses that the actor may read and asks for. Everything else in a response is
 * computed from them.
 */
function select(
  all: readonly IndexedAddress[],
  actor: Actor,
  topic: TopicRecord,
  { under, search }: AddressesQuery,
) {
  const matches = wordSearch(sortKeyOf(search ?? ''));
  const below = under
    ? all.slice(indexOf(all, sortKeyOf(under)), indexOf(all, `${sortKeyOf(under)}\x01`))
    : all;
  const found = search ? below.filter(({ key }) => matches(key)) : below;
  return may(actor, 'browse', topic)
    ? found
    : found.filter(({ key }) => may(actor, 'browse', topic, addressOfSortKey(key)));
}

/** Arranges sorted addresses in the rows of a tree. Levels without a fork share a row. */
function branches(
  all: readonly IndexedAddress[],
  { open, closed, openUpTo = Infinity }: AddressesQuery,
): Branch[] {
  const rows: Branch[] = [];
  const isOpen = (address: string, size: number): boolean =>
    !closed?.includes(address) &&
    (size <= openUpTo || size === all.length || open?.includes(address) === true);
  const add = (first: number, end: number, start: number, depth: number): void => {
    for (let from = first; from < end;) {
      const { key, to } = branchAt(all, from, start);
      const row = {
        key,
        from,
        to,
        start,
        depth,
        open: to - from > 1 ? isOpen(addressOfSortKey(key), to - from) : undefined,
      };
      rows.push(row);
      if (row.open) {
        add(from + Number(all[from]!.key === key), to, key.length + 1, depth + 1);
      }
      from = to;
    }
  };
  add(0, all.length, 0, 0);
  return rows;
}

/**
 * Finds the end of the addresses that share their level at `start` with the one at `from`, and
 * their common levels.
 */
function branchAt(
  all: readonly IndexedAddress[],
  from: number,
  start: number,
): Pick<Branch, 'key' | 'to'> {
  let { key } = all[from]!;
  const cut = key.indexOf('\0', start);
  const level = cut < 0 ? key : key.slice(0, cut);
  if (!isAtOrBelow(all[from + 1]?.key ?? '', level)) {
    return { key, to: from + 1 };
  }
  const to = indexOf(all, `${level}\x01`);
  while (!isAtOrBelow(all[to - 1]!.key, key)) {
    key = key.slice(0, key.lastIndexOf('\0'));
  }
  return { key, to };
}
