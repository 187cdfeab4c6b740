import { limits } from '../../../proto/limits.ts';
import type { IMessage, IRetainedBlock } from '../../../proto/log/protobuf-types.ts';
import { findBlock } from '../../../proto/shared/binary-search.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { anyLevels, type Levels, oneLevel, withoutPrivatePrefix } from '../routing/topic-filter.ts';

/** The retained message of one address. */
export interface RetainedMessage {
  readonly address: string;
  readonly offset: number;
  /** When the message expires, in ms since 1970, or 0 for never. */
  readonly expiresAt: number;
}

interface IndexObserver {
  /**
   * Reports that the next checkpoint must write or delete the block of retained addresses with the
   * key `part`.
   */
  changed(part: number): void;
  /** Reports that the message at this offset is no longer the retained message of its address. */
  released(offset: number): void;
}

const never = Number.POSITIVE_INFINITY;
/**
 * A block of the retained-message index splits above this size. Part of the stored format: replicas
 * must agree.
 */
const blockAddressesMax = 256;
/**
 * The first key under which a checkpoint stores blocks of the retained-message index, above all
 * queue and topic ids. Each block adds the offset of the message that created it.
 */
const firstPart = 2 ** 52;

/**
 * One block of the retained-message index: sorted addresses, packed into one string. A million take
 * about 20 MB.
 */
class Block {
  readonly part: number;
  readonly topic: number;
  /** The common prefix of all topic addresses in this index block, stored once to save memory. */
  prefix: string;
  /**
   * The sorted topic addresses of this index block, without their common prefix. A line feed ends
   * each.
   */
  addresses: string;
  offsets: number[];
  /**
   * The expiry time of each retained message in this index block, 0 for never. May be empty if none
   * expires.
   */
  expiries: number[];
  /** No retained message in this index block expires before this time. */
  nextExpiry: number;
  #first: string | undefined;

  constructor(part: number, { topic, prefix, addresses, offsets, expiries }: IRetainedBlock) {
    this.part = part;
    this.topic = topic ?? 0;
    this.prefix = prefix ?? '';
    this.addresses = addresses ?? '';
    this.offsets = offsets?.slice() ?? [];
    this.expiries = expiries?.slice() ?? [];
    this.nextExpiry = earliest(this.expiries);
  }

  get first(): string {
    this.#first ??= this.prefix + this.addresses.slice(0, this.addresses.indexOf('\n'));
    return this.#first;
  }

  /**
   * The total characters of the topic addresses in this index block. They count towards the index's
   * size limit.
   */
  get length(): number {
    return this.addresses.length + (this.prefix.length - 1) * this.offsets.length;
  }

  get(address: string): RetainedMessage | undefined {
    if (!address.startsWith(this.prefix)) {
      return undefined;
    }
    const { index, start, end } = this.#locate(address);
    return start === end ? undefined : this.#at(index, address);
  }

  /**
   * Sets the retained message of an address, or with `undefined` removes it. Returns the previous
   * one's offset.
   */
  set(address: string, retained: RetainedMessage | undefined): number | undefined {
    if (!address.startsWith(this.prefix)) {
      this.pack(this.unpack(), commonPrefix(this.prefix, address));
    }
    const { index, start, end } = this.#locate(address);
    const previous = start === end ? undefined : this.offsets[index];
    if (retained?.expiresAt && this.expiries.length === 0) {
      this.expiries = this.offsets.map(() => 0);
    }
    if (retained?.expiresAt || this.expiries.length > 0) {
      this.expiries = withValue(this.expiries, index, start !== end, retained?.expiresAt);
      this.nextExpiry = Math.min(this.nextExpiry, retained?.expiresAt || never);
    }
    this.offsets = withValue(this.offsets, index, start !== end, retained?.offset);
    if (retained === undefined || previous === undefined) {
      const line = retained ? `${address.slice(this.prefix.length)}\n` : '';
      this.addresses = this.addresses.slice(0, start) + line + this.addresses.slice(end);
      this.#first = undefined;
    }
    return previous;
  }

  unpack(): RetainedMessage[] {
    return this.addresses
      .split('\n', this.offsets.length)
      .map((rest, index) => this.#at(index, this.prefix + rest));
  }

  /**
   * The first retained message, and the others that fit a filter up to its first `#`. Most blocks
   * are ruled out by their prefix or by one search of their text, without unpacking an address.
   */
  candidates(filter: Levels): RetainedMessage[] {
    const first = this.#at(0, this.first);
    const pattern = this.#patternOf(filter);
    if (pattern === undefined || !pattern.test(this.addresses)) {
      return [first];
    }
    return this.unpack().filter(
      ({ address }, index) => index === 0 || pattern.test(address.slice(this.prefix.length)),
    );
  }

  /** Translates a filter into a pattern for this block's lines. Undefined if no line can match. */
  #patternOf(filter: Levels): RegExp | undefined {
    const isOpen = filter.includes(anyLevels);
    const fixed = isOpen ? filter.slice(0, filter.indexOf(anyLevels)) : filter;
    const known = this.prefix.split('/');
    const begun = known.pop()!;
    if (known.some((level, depth) => ![level, oneLevel, undefined].includes(fixed[depth]))) {
      return undefined;
    }
    const [next, ...deeper] = fixed.slice(known.length);
    if (next === undefined) {
      return isOpen ? /^/ : undefined;
    }
    if (next !== oneLevel && !next.startsWith(begun)) {
      return undefined;
    }
    const rest = [next === oneLevel ? next : next.slice(begun.length), ...deeper];
    if (rest.some((level) => level !== oneLevel && !this.addresses.includes(level))) {
      return undefined;
    }
    const parts = rest.map((level) => (level === oneLevel ? '[^/\\n]*' : RegExp.escape(level)));
    return new RegExp(`^${parts.join('/')}${isOpen ? '(/|$)' : '$'}`, 'm');
  }

  /**
   * Fills this index block with the retained messages `all`, sorted by address. Their `prefix` is
   * stored once.
   */
  pack(
    all: readonly RetainedMessage[],
    prefix = commonPrefix(all[0]?.address ?? '', all.at(-1)?.address ?? ''),
  ): void {
    this.prefix = prefix;
    this.#first = undefined;
    this.addresses = all.map(({ address }) => `${address.slice(prefix.length)}\n`).join('');
    this.offsets = all.map(({ offset }) => offset);
    this.expiries = all.some(({ expiresAt }) => expiresAt > 0)
      ? all.map(({ expiresAt }) => expiresAt)
      : [];
    this.nextExpiry = earliest(this.expiries);
  }

  #at(index: number, address: string): RetainedMessage {
    return { address, offset: this.offsets[index]!, expiresAt: this.expiries[index] ?? 0 };
  }

  /**
   * Finds an address in this block's newline-separated string by binary search. Returns its line
   * number and character range. For a missing address, the range is empty and marks where to insert
   * it.
   */
  #locate(address: string): { index: number; start: number; end: number } {
    const { addresses } = this;
    const rest = address.slice(this.prefix.length);
    let start = 0;
    for (let high = addresses.length; start < high;) {
      const middle = (start + high) >>> 1;
      const line = middle === 0 ? 0 : addresses.lastIndexOf('\n', middle - 1) + 1;
      const lineEnd = addresses.indexOf('\n', line);
      if (addresses.slice(line, lineEnd) < rest) {
        start = lineEnd + 1;
      } else {
        high = line;
      }
    }
    let index = 0;
    for (let at = 0; at < start; at = addresses.indexOf('\n', at) + 1) {
      index += 1;
    }
    return {
      index,
      start,
      end: addresses.startsWith(`${rest}\n`, start) ? start + rest.length + 1 : start,
    };
  }
}

const earliest = (expiries: readonly number[]): number =>
  Math.min(...expiries.filter((at) => at > 0));

/**
 * Sets the array element at `index`: replaces it if `isPresent`, otherwise inserts it. An undefined
 * `value` removes it. A change of length returns a copy, which wastes no spare capacity.
 */
function withValue(
  values: number[],
  index: number,
  isPresent: boolean,
  value: number | undefined,
): number[] {
  if (value === undefined) {
    return values.toSpliced(index, Number(isPresent));
  }
  if (!isPresent) {
    return values.toSpliced(index, 0, value);
  }
  values[index] = value;
  return values;
}

function commonPrefix(a: string, b: string): string {
  let length = 0;
  while (length < a.length && a[length] === b[length]) {
    length += 1;
  }
  const prefix = a.slice(0, length);
  // Half of a surrogate pair cannot be stored.
  return prefix.isWellFormed() ? prefix : prefix.slice(0, -1);
}

/** The retained messages of one topic. */
interface TopicIndex {
  /** The blocks of a topic's retained-message index, sorted by address. None is empty. */
  readonly blocks: Block[];
  count: number;
  /**
   * The total characters of a topic's addresses that have a retained message, for the index's size
   * limit.
   */
  length: number;
  nextExpiry: number;
}

/**
 * Maps each address of a partition's topics to its retained message. Part of the replicated state.
 * It is split into blocks, so that a checkpoint rewrites only the changed ones.
 */
export class RetainedIndex {
  readonly #observer: IndexObserver;
  readonly #topics = new Map<number, TopicIndex>();
  readonly #blocks = new Map<number, Block>();
  /**
   * Whether the node has memory for more addresses of a topic. Only a leader asks, so replicas may
   * disagree.
   */
  mayGrow: (topic: number) => boolean = () => true;

  constructor(observer: IndexObserver) {
    this.#observer = observer;
  }

  /** The blocks of the retained-message index, by the key under which a checkpoint stores each. */
  get parts(): ReadonlyMap<number, IRetainedBlock> {
    return this.#blocks;
  }

  count(topic: number): number {
    return this.#topics.get(topic)?.count ?? 0;
  }

  /** Yields each topic with the approximate bytes of its index. */
  *sizes(): Generator<[topic: number, bytes: number]> {
    for (const [topic, { count, length }] of this.#topics) {
      yield [topic, 12 * count + length];
    }
  }

  countBelow(topic: number, below: number): number {
    const blocks = this.#topics.get(topic)?.blocks ?? [];
    return sumOf(blocks, ({ offsets }) => offsets.filter((offset) => offset < below).length);
  }

  /** No retained message of the topic expires before this time. */
  nextExpiry(topic: number): number {
    return this.#topics.get(topic)?.nextExpiry ?? never;
  }

  get(topic: number, loggedAddress: string): RetainedMessage | undefined {
    const address = withoutPrivatePrefix(loggedAddress);
    const blocks = this.#topics.get(topic)?.blocks;
    return blocks?.[blockIndexOf(blocks, address)]?.get(address);
  }

  /**
   * Yields a topic's retained messages by address, from `first` on. It leaves out most that do not
   * match `filter`.
   */
  *from(
    topic: number,
    first: string,
    filter: Levels = [anyLevels],
    onSearched?: (characters: number) => void,
  ) {
    const blocks = this.#topics.get(topic)?.blocks ?? [];
    for (let blockIndex = blockIndexOf(blocks, first); blockIndex < blocks.length; blockIndex++) {
      yield* blocks[blockIndex]!.candidates(filter).filter(({ address }) => address >= first);
      onSearched?.(blocks[blockIndex]!.addresses.length);
    }
  }

  /**
   * Whether the topic's limit of retained messages allows this one. Replacing or clearing one is
   * always allowed.
   */
  hasCapacityFor({ stream, address, payload }: IMessage): boolean {
    const { count = 0, length = 0 } = this.#topics.get(stream!) ?? {};
    if (
      count < limits.retainedMax &&
      length < limits.retainedIndexBytesMax &&
      this.mayGrow(stream!)
    ) {
      return true;
    }
    return !payload?.length || this.get(stream!, address!) !== undefined;
  }

  /** Makes a message the retained one of its address. An empty payload clears the address. */
  retain(offset: number, { stream, address: logged, payload, expiresAt }: IMessage): void {
    const topic = stream!;
    const address = withoutPrivatePrefix(logged!);
    const retained = payload?.length ? { address, offset, expiresAt: expiresAt ?? 0 } : undefined;
    if (retained === undefined && this.get(topic, address) === undefined) {
      return;
    }
    if (!this.#topics.has(topic)) {
      this.restore(firstPart + offset, { topic });
    }
    const { blocks } = this.#topics.get(topic)!;
    const block = blocks[blockIndexOf(blocks, address)]!;
    const previous = this.#change(block, () => block.set(address, retained));
    if (previous !== undefined) {
      this.#observer.released(previous);
    }
    if (block.offsets.length > blockAddressesMax) {
      this.#split(block, firstPart + offset);
    }
  }

  /** Drops the topic's retained messages that have expired at this time. */
  expire(topic: number, now: number): void {
    const index = this.#topics.get(topic);
    if (index === undefined || index.nextExpiry > now) {
      return;
    }
    for (const block of index.blocks.filter(({ nextExpiry }) => nextExpiry <= now)) {
      const byState = ({ expiresAt }: RetainedMessage) =>
        (expiresAt || never) <= now ? 'expired' : 'kept';
      const { expired = [], kept = [] } = Object.groupBy(block.unpack(), byState);
      for (const { offset } of expired) {
        this.#observer.released(offset);
      }
      // `nextExpiry` is not stored and differs between replicas, so it alone must not change the
      // block's bytes.
      if (expired.length > 0) {
        this.#change(block, () => block.pack(kept));
      } else {
        block.nextExpiry = earliest(block.expiries);
      }
    }
    index.nextExpiry = index.blocks.reduce(
      (next, block) => Math.min(next, block.nextExpiry),
      never,
    );
  }

  clear(topic: number): void {
    for (const { part, offsets } of this.#topics.get(topic)?.blocks ?? []) {
      for (const offset of offsets) {
        this.#observer.released(offset);
      }
      this.#observer.changed(part);
      this.#blocks.delete(part);
    }
    this.#topics.delete(topic);
  }

  /**
   * Loads one block of the retained-message index. `part` is its key in the checkpoint. Any order
   * works.
   */
  restore(part: number, stored: IRetainedBlock): void {
    this.#insert(new Block(part, stored));
  }

  #insert(block: Block): void {
    const index = this.#topics.get(block.topic) ?? {
      blocks: [],
      count: 0,
      length: 0,
      nextExpiry: never,
    };
    const { blocks } = index;
    const isFirst = blocks.length === 0 || block.first < blocks[0]!.first;
    blocks.splice(isFirst ? 0 : blockIndexOf(blocks, block.first) + 1, 0, block);
    addToTotals(index, block);
    this.#topics.set(block.topic, index);
    this.#blocks.set(block.part, block);
  }

  #split(block: Block, part: number): void {
    const all = block.unpack();
    const upper = new Block(part, { topic: block.topic });
    upper.pack(all.splice(all.length >>> 1));
    this.#change(block, () => block.pack(all));
    this.#insert(upper);
    this.#observer.changed(part);
  }

  /**
   * Runs `change` on a block of the retained-message index, updates the topic's totals, and drops
   * an empty block.
   */
  #change<T>(block: Block, change: () => T): T {
    const index = this.#topics.get(block.topic)!;
    index.count -= block.offsets.length;
    index.length -= block.length;
    const result = change();
    addToTotals(index, block);
    this.#observer.changed(block.part);
    if (block.offsets.length > 0) {
      return result;
    }
    index.blocks.splice(index.blocks.indexOf(block), 1);
    this.#blocks.delete(block.part);
    if (index.count === 0) {
      this.#topics.delete(block.topic);
    }
    return result;
  }
}

function addToTotals(index: TopicIndex, block: Block): void {
  index.count += block.offsets.length;
  index.length += block.length;
  index.nextExpiry = Math.min(index.nextExpiry, block.nextExpiry);
}

/**
 * The position of the block that an address belongs to: the last one that begins at or before it,
 * otherwise the first.
 */
function blockIndexOf(blocks: readonly Block[], address: string): number {
  return findBlock(blocks.length, (index) => blocks[index]!.first <= address);
}
