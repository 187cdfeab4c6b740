import { partitionOfQueue, partitionsOfTopic } from '../../../../proto/log/partition-hash.ts';
import { Entry, type IEntry } from '../../../../proto/log/protobuf-types.ts';
import { filtersIn } from './naive-filter.ts';

interface NaiveStart {
  readonly earliest: boolean;
  readonly time: number;
  /** Partition → offset. */
  readonly offsets: ReadonlyMap<number, number>;
}

export interface NaiveDefinition {
  readonly kind: 'queue' | 'subscription' | 'topic';
  readonly id: number;
  readonly name: string;
  readonly owner: string;
  readonly isPrivate: boolean;
  /** Whether every user may consume it. */
  readonly isShared: boolean;
  /** A subscription's first filter at its creation. It names the topic of all its filters. */
  readonly filter: string;
  readonly filters: readonly string[];
  /** The start position of a subscription that begins in the past. */
  readonly start: NaiveStart | undefined;
  /** A topic's number of partitions. */
  readonly partitions: number;
  /** Catalog offset of the newest definition. */
  readonly definedAt: number;
}

/**
 * A simple model of the catalog: the queues, topics and subscriptions that exist. It imports
 * nothing from core.
 */
export class NaiveCatalog {
  readonly #standing = new Map<string, NaiveDefinition>();
  /** Ids of queues that were removed because they were empty. */
  readonly removedAsEmpty = new Set<number>();

  applyBytes(offset: number, bytes: Uint8Array): void {
    const { groupDefined, groupRemoved, topicDefined, topicRemoved } = Entry.decode(bytes);
    if (groupDefined) {
      this.#defineGroup(offset, groupDefined);
    } else if (topicDefined) {
      this.#defineTopic(offset, topicDefined);
    } else if (groupRemoved) {
      this.#removeGroup(groupRemoved);
    } else if (topicRemoved) {
      this.#removeTopic(topicRemoved.id ?? 0);
    }
  }

  get definitions(): NaiveDefinition[] {
    return [...this.#standing.values()];
  }

  named(kind: NaiveDefinition['kind'], name: string): NaiveDefinition | undefined {
    return this.#standing.get(`${kind} ${name}`);
  }

  /** The subscriptions that name this topic. */
  readersOf(topic: string): NaiveDefinition[] {
    return this.definitions.filter(({ filter }) => filter !== '' && filter.split('/')[0] === topic);
  }

  /** Returns the partitions that must hold a definition, out of `count`. */
  partitionsOf({ kind, name, filter, partitions }: NaiveDefinition, count: number): number[] {
    if (kind === 'queue') {
      return [partitionOfQueue(name, count)];
    }
    if (kind === 'topic') {
      return partitionsOfTopic(name, partitions, count);
    }
    const [first] = filter.split('/');
    if (isWildcard(first!)) {
      return Array.from({ length: count }, (_, index) => index + 1);
    }
    const topic = this.named('topic', first!);
    return topic === undefined ? [] : partitionsOfTopic(topic.name, topic.partitions, count);
  }

  /** Describes the offset and time from which this partition fills a new subscription. */
  fillOf({ start }: NaiveDefinition, partition: number): string {
    if (start === undefined) {
      return 'nothing';
    }
    if (start.earliest || start.time > 0) {
      return `0 ${start.time}`;
    }
    const offset = start.offsets.get(partition);
    return offset === undefined ? 'nothing' : `${offset} 0`;
  }

  #defineGroup(offset: number, defined: NonNullable<IEntry['groupDefined']>): void {
    const { id, name, filter, start } = defined;
    const access = accessOf(defined);
    const kind = filter ? 'subscription' : 'queue';
    if (id) {
      this.#changeGroup(offset, this.named(kind, name ?? ''), defined);
      return;
    }
    if (this.named(kind, name ?? '') !== undefined) {
      return;
    }
    const [first] = (filter ?? '').split('/');
    if (filter && !isWildcard(first!) && this.named('topic', first!) === undefined) {
      return;
    }
    this.#stand({
      kind,
      id: offset,
      name: name ?? '',
      ...access,
      filter: filter ?? '',
      filters: filtersIn(defined),
      start: start ? startOf(start) : undefined,
      partitions: 0,
      definedAt: offset,
    });
  }

  #changeGroup(
    offset: number,
    known: NaiveDefinition | undefined,
    defined: NonNullable<IEntry['groupDefined']>,
  ): void {
    const { id, ifDefinedAt } = defined;
    if (
      known === undefined ||
      known.id !== id ||
      (ifDefinedAt && ifDefinedAt !== known.definedAt)
    ) {
      return;
    }
    const filters = defined.filters?.length ? defined.filters : known.filters;
    this.#stand({ ...known, ...accessOf(defined), filters, owner: known.owner, definedAt: offset });
  }

  #defineTopic(offset: number, defined: NonNullable<IEntry['topicDefined']>): void {
    const { id, name, partitions } = defined;
    if (id || this.named('topic', name ?? '') !== undefined) {
      return;
    }
    this.#stand({
      kind: 'topic',
      id: offset,
      name: name ?? '',
      ...accessOf(defined),
      filter: '',
      filters: [],
      start: undefined,
      partitions: partitions ?? 1,
      definedAt: offset,
    });
  }

  #removeGroup({ id, ifDefinedAt }: NonNullable<IEntry['groupRemoved']>): void {
    const known = this.definitions.find((one) => one.id === id);
    if (known === undefined || (ifDefinedAt && ifDefinedAt !== known.definedAt)) {
      return;
    }
    if (ifDefinedAt) {
      this.removedAsEmpty.add(known.id);
    }
    this.#remove(known.id);
  }

  #removeTopic(id: number): void {
    const topic = this.definitions.find((one) => one.id === id);
    if (topic !== undefined && this.readersOf(topic.name).length === 0) {
      this.#remove(id);
    }
  }

  #remove(id: number): void {
    for (const [key, definition] of this.#standing) {
      if (definition.id === id) {
        this.#standing.delete(key);
      }
    }
  }

  #stand(definition: NaiveDefinition): void {
    this.#standing.set(`${definition.kind} ${definition.name}`, definition);
  }
}

function accessOf({ owner, options }: NonNullable<IEntry['groupDefined' | 'topicDefined']>) {
  const isPrivate = options?.private ?? false;
  const isShared = !isPrivate && !Reflect.get(options ?? {}, 'restricted');
  return { owner: owner ?? '', isPrivate, isShared };
}

function isWildcard(level: string): boolean {
  return level === '*' || level === '+' || level === '#';
}

function startOf({
  earliest,
  time,
  offsets,
}: NonNullable<NonNullable<IEntry['groupDefined']>['start']>): NaiveStart {
  const pairs = new Map<number, number>();
  for (let index = 0; index < (offsets ?? []).length; index += 2) {
    pairs.set(offsets![index]!, offsets![index + 1]!);
  }
  return { earliest: earliest ?? false, time: time ?? 0, offsets: pairs };
}
