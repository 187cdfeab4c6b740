import { limits } from '../../../proto/limits.ts';
import { payerOf, type TopicRecord } from '../../core/catalog/catalog-record.ts';
import type { BudgetReservation } from '../../core/memory/memory-budget.ts';
import type { Sighting, TopicSpan } from '../../runtime/topics/address-tree-query-types.ts';
import type { CatalogService } from '../catalog-service.ts';
import type { PartitionPort } from '../partition-ports.ts';

/** The rate of an address is an average over about this time. */
const rateMs = 60_000;
/** The heap of an indexed address without its characters, and of one more offset. */
const heapBytes = { address: 240, offset: 12 };
/**
 * The most unread ranges of one topic in one partition. They pile up only while messages come
 * faster than they are read.
 */
const gapsMax = 100;

/**
 * Writes an address so that it sorts directly before the addresses below it. No address has a
 * control character.
 */
export const sortKeyOf = (address: string): string => address.split('/').join('\0'); // Sorts faster than `replaceAll`'s.
export const addressOfSortKey = (key: string): string => key.replaceAll('\0', '/');

/** An address and the positions of its latest messages. Payloads stay in the log. */
export interface IndexedAddress {
  readonly key: string;
  part: PartitionIndexer;
  /** The offsets of its latest messages in `part`, newest first. */
  offsets: number[];
  firstAt: number;
  lastAt: number;
  /** The number of its messages at `lastAt`. Older ones count less. */
  weight: number;
  isCleared: boolean;
}

/**
 * The messages per second of an address. A young address is measured over its short life. One
 * message has no rate.
 */
export function rateOf({ weight, firstAt, lastAt }: IndexedAddress, now: number): number {
  if ((firstAt === lastAt && weight <= 1) || now - lastAt > 10 * rateMs) {
    return 0;
  }
  const share = 1 - Math.exp(-Math.max(now - firstAt, 5_000) / rateMs);
  return (weight * Math.exp(Math.min(0, lastAt - now) / rateMs) * 1000) / (rateMs * share);
}

const bytesOf = (key: string, offsets: number) =>
  heapBytes.address + 2 * key.length + heapBytes.offset * offsets;

/**
 * The addresses of one topic, as far as this node has read them. It is a cache, and nothing of it
 * is stored.
 */
export class AddressIndex {
  readonly parts: readonly PartitionIndexer[];
  /** Whether an address was left out for lack of memory. */
  isFull = false;
  readonly memory: BudgetReservation;
  readonly #byKey = new Map<string, IndexedAddress>();
  #all: IndexedAddress[] = [];
  #sorted: IndexedAddress[] | undefined;
  readonly #hasSpareCapacity: () => boolean;

  constructor({ runtime, ports }: CatalogService, topic: TopicRecord) {
    const budget = runtime.memory.addresses;
    this.memory = budget.hold(payerOf(topic), 0);
    this.#hasSpareCapacity = () => this.memory.hasRoom(budget.bytesMax / 2);
    this.parts = ports.ofRecord(topic).map((port) => new PartitionIndexer(this, port, topic.id));
  }

  /** The addresses in their order, without the cleared ones. */
  get sorted(): readonly IndexedAddress[] {
    this.#sorted ??= this.#all
      .sort((a, b) => (a.key < b.key ? -1 : 1))
      .filter(({ isCleared }) => !isCleared);
    return this.#sorted;
  }

  /** Records a message. Messages may come in any order. */
  add(part: PartitionIndexer, [address, offset, at, clears]: Sighting): IndexedAddress | undefined {
    const key = sortKeyOf(address);
    const known = this.#byKey.get(key);
    if (known === undefined) {
      return this.#insert({
        key,
        part,
        offsets: [offset],
        firstAt: at,
        lastAt: at,
        weight: +(at > 0),
        isCleared: clears,
      });
    }
    const { offsets, lastAt } = known;
    const isHere = known.part === part;
    if (isHere && offsets.includes(offset)) {
      return known;
    }
    if (at > 0) {
      const decay = Math.exp(-Math.abs(at - lastAt) / rateMs);
      known.weight = at > lastAt ? known.weight * decay + 1 : known.weight + decay;
      known.firstAt = Math.min(known.firstAt, at);
      known.lastAt = Math.max(lastAt, at);
    }
    if (!isHere && at <= lastAt) {
      return known;
    }
    // Earlier values get only spare memory, so that they do not crowd out addresses.
    const length = Math.min(
      limits.addressValuesMax,
      offsets.length + Number(this.#hasSpareCapacity()),
    );
    const index = isHere ? offsets.findLastIndex((other) => other > offset) + 1 : 0;
    if (index < length) {
      known.offsets = isHere ? offsets.toSpliced(index, 0, offset).slice(0, length) : [offset];
    }
    this.memory.add(heapBytes.offset * (known.offsets.length - offsets.length));
    if (clears !== known.isCleared) {
      this.#sorted = undefined;
    }
    if (index === 0) {
      Object.assign(known, { part, isCleared: clears });
    }
    return known;
  }

  /**
   * Records an old retained message. It is the latest one again when the later ones have been
   * trimmed.
   */
  addRetained(
    part: PartitionIndexer,
    sighting: Sighting,
    trimmed: number,
  ): IndexedAddress | undefined {
    const known = this.add(part, sighting);
    if (known?.part !== part || known.offsets[0]! >= trimmed) {
      return known;
    }
    this.memory.add(heapBytes.offset * (1 - known.offsets.length));
    return Object.assign(known, { offsets: [sighting[1]], lastAt: 0, isCleared: false });
  }

  remove(isGone: (address: IndexedAddress) => boolean): void {
    const { gone = [], kept = [] } = Object.groupBy(this.#all, (address) =>
      isGone(address) ? 'gone' : 'kept',
    );
    for (const { key, offsets } of gone) {
      this.#byKey.delete(key);
      this.memory.add(-bytesOf(key, offsets.length));
    }
    this.#all = kept;
    this.#sorted = undefined;
    this.isFull &&= kept.length > 0;
  }

  #insert(address: IndexedAddress): IndexedAddress | undefined {
    const bytes = bytesOf(address.key, 1);
    if (!this.memory.hasRoom(bytes)) {
      this.isFull = true;
      return undefined;
    }
    this.memory.add(bytes);
    this.#byKey.set(address.key, address);
    this.#all.push(address);
    this.#sorted = undefined;
    return address;
  }
}

/** Reads one partition of a topic into its index, the newest messages first. */
export class PartitionIndexer {
  readonly port: PartitionPort;
  readonly topic: number;
  readonly #index: AddressIndex;
  readonly #revivals: number;
  #span = { trimmed: 0, end: 0, retained: 0 };
  /** The ranges of offsets that are not read yet, oldest first. */
  #gaps: { from: number; below: number }[] = [];
  /**
   * A pass over the retained addresses. At its end, the addresses that have no message any more are
   * removed.
   */
  #pass:
    | { from: string; readonly trimmed: number; readonly found: Set<IndexedAddress | undefined> }
    | undefined;

  constructor(index: AddressIndex, port: PartitionPort, topic: number) {
    this.#index = index;
    this.port = port;
    this.topic = topic;
    this.#revivals = port.revivals;
  }

  /** Whether the partition was revived, so that the known offsets may name other entries. */
  get isOutdated(): boolean {
    return this.port.revivals !== this.#revivals;
  }

  get isRead(): boolean {
    return this.#gaps.length === 0 && this.#pass === undefined;
  }

  /** Records what the leader keeps now. The responses of two calls may overtake each other. */
  update(span: TopicSpan): void {
    const before = this.#span;
    const { trimmed, end, retained } = span;
    if (end < before.end || trimmed < before.trimmed) {
      return;
    }
    if (end > before.end) {
      this.#gaps.push({ from: before.end, below: end });
    }
    if (this.#gaps.length > gapsMax) {
      this.#gaps.splice(1, 1);
    }
    this.#gaps = this.#gaps.filter(({ below }) => below > trimmed);
    if (trimmed > before.trimmed || retained < before.retained) {
      this.#pass = { from: '', trimmed, found: new Set() };
    }
    this.#span = span;
  }

  /** Reads one slice of the log, and one of the retained addresses. */
  async read(): Promise<void> {
    const { port, topic } = this;
    const gap = this.#gaps.at(-1);
    const pass = this.#pass;
    if (gap !== undefined) {
      const { sightings, below } = await port.query({ type: 'addressSlice', topic, ...gap });
      for (const sighting of sightings) {
        this.#index.add(this, sighting);
      }
      gap.below = below;
      this.#gaps = this.#gaps.filter(({ from, below }) => below > from);
    }
    if (pass === undefined) {
      return;
    }
    const { sightings, next } = await port.query({ type: 'oldRetained', topic, from: pass.from });
    for (const sighting of sightings) {
      pass.found.add(this.#index.addRetained(this, sighting, pass.trimmed));
    }
    pass.from = next ?? '';
    if (next !== undefined || pass !== this.#pass) {
      return;
    }
    this.#pass = undefined;
    this.#index.remove(
      (one) => one.part === this && one.offsets[0]! < pass.trimmed && !pass.found.has(one),
    );
  }
}
