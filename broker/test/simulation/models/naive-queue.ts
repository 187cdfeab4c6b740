import { type IEntry, type IFilledMessage, Outcome } from '../../../../proto/log/protobuf-types.ts';
import { filtersIn, type NaiveFilterSet } from './naive-filter.ts';
import type { NaivePublished } from './naive-topics.ts';
import { must } from './naive-violation.ts';

const droppedReasons: Readonly<Record<number, string>> = {
  [Outcome.DROPPED_OVERFLOW]: 'overflow',
  [Outcome.DROPPED_PURGED]: 'purged',
  [Outcome.DROPPED_CANCELLED]: 'replaced',
  [Outcome.DROPPED_SEEK]: 'seek',
  [Outcome.DROPPED_DELETED]: 'deleted',
};

type NaiveState = 'waiting' | 'scheduled' | 'dead' | 'acked' | 'expired' | 'dropped';

export interface NaiveMessage {
  readonly offset: number;
  readonly size: number;
  readonly payload: string;
  readonly publishedAt: number;
  state: NaiveState;
  /**
   * Whether the message left log order by being scheduled, returned or dead. It is then settled by
   * its offset.
   */
  isException: boolean;
  attempts: number;
  dueAt: number;
  /** The message's own deadline; 0 for none. */
  expiresAt: number;
  readonly dedupId: string;
  wasRedriven: boolean;
  /** The time of the last redrive, if the queue's time to live counts from there. */
  ttlFrom?: number;
  /** The number of deaths after which a redrive last gave the message its unique id back. */
  regainedAfter?: number;
  /** Whether a delivery has failed. */
  hasFailed?: boolean;
  isPostponed?: boolean;
  /** The id of the rule that has postponed the message last. */
  ruleId?: number;
  /** Whether a waiting message is still postponed, although the leader may lease it. */
  isStaged?: boolean;
  /** Whether a user made the message ready before its first due time. */
  wasHurried?: boolean;
  /**
   * In a queue with unique ids: the sender's numbering, and whether an earlier message held the id
   * at its arrival.
   */
  unique?: { readonly producer: string; readonly sequence: number; readonly metHolder: boolean };
  /** The time of the entry that replaced the message. */
  replacedAt?: number;
  /** The ledger's tick at which a client first learned that the message was acked. */
  ackSeenAt?: number;
  /** The topic's id and the key; empty without a key. */
  readonly key: string;
  readonly priority: number;
  /** The message's own attempt limit; 0 for none. */
  readonly maxAttempts: number;
  /**
   * Counts up in the order in which messages join their key. Infinity until a delayed message is
   * due.
   */
  joined: number;
  readonly wasDelayed: boolean;
  /** The reason why the message is dead or dropped. */
  reason: string;
  /** Number of times that the message became a dead letter. */
  deaths: number;
  /** Start of the message's settle interval. Undefined if it precedes all messages in log order. */
  readonly from: number | undefined;
  /** Whether the subscription got the message without a seek. */
  isOwn: boolean;
  /** Number of seeks of its subscription that apply to this message. */
  moves: number;
}

/** A seek in progress. It skips messages before `from` and `time`, and redelivers the rest. */
export interface NaiveSeek {
  readonly from: number;
  readonly time: number;
  /** Offset at which the seek began. Later messages are not affected. */
  readonly until: number;
  /** Next offset to scan. */
  readonly next: number;
  /** The offset of the last added filter. Waiting messages below it are requeued. */
  readonly widenedAt: number;
  /** The messages that had ended when the seek began. */
  readonly ended: ReadonlySet<NaiveMessage>;
}

/** A queue, or one partition's part of a subscription. */
export interface NaiveQueue {
  readonly id: number;
  readonly name: string;
  /** A subscription's first filter at its creation; empty for a queue. */
  readonly filter: string;
  /** Every set of filters that the subscription has had, oldest first. */
  readonly filterSets: NaiveFilterSet[];
  /** A seek has taken all messages below this offset out of log order. */
  requeuedBelow: number;
  /** The scan position while a subscription is filled with earlier messages. */
  filling: { readonly from: number; readonly time: number } | undefined;
  /** The offset and time from which the subscription is filled, or `nothing`. */
  readonly fill: string;
  isPaused: boolean;
  postponeRule?: NaiveRule | undefined;
  /** The present and the earlier rules of postponement, by id. */
  rules?: Record<number, NaiveRule>;
  readonly isOrdered: boolean;
  readonly isFair: boolean;
  /** Whether a dedup id is held until its message ends. */
  readonly hasUniqueIds: boolean;
  /** Whether any definition had a rate or a maximum of leases. */
  isThrottled: boolean;
  /** The limit with which the queue was created. 0 means none. */
  readonly maxLeasedPerKey: number;
  /** The rate with which the queue was created. Empty means none. */
  readonly ratePerKey: string;
  /** The highest `joined` of its messages. */
  joins: number;
  /** Longest lease time among the group's definitions. */
  mostLeaseMs: number;
  maxAttempts: number;
  /** Highest attempt limit among the group's definitions. */
  mostAttempts: number;
  /** Shortest and longest time to live among the group's definitions, in ms; Infinity for none. */
  leastTtl: number;
  mostTtl: number;
  /** Shortest and longest deduplication window among the group's definitions, in ms. */
  leastWindow: number;
  mostWindow: number;
  /**
   * Lowest and highest size limit among the group's definitions; Infinity for none. The highest
   * applies only if all of them refuse at the limit.
   */
  readonly least: NaiveAmount;
  readonly most: NaiveAmount;
  /** Whether any definition dropped the oldest messages at the limit. */
  dropsOldest: boolean;
  /** For each definition so far, whether expired messages become dead letters. */
  readonly deadOnExpiry: Set<boolean>;
  /** Offset of its definition in the catalog. */
  definedAt: number;
  /** The size limit of the newest definition. */
  limit: NaiveAmount;
  /**
   * All accepted messages, by offset. A message that a seek redelivered appears in its newest form.
   */
  readonly messages: NaiveMessage[];
  /** Ended messages that a seek redelivered. Each still counts separately. */
  readonly former: NaiveMessage[];
  /** The offset after the last message in log order. */
  nextFrom: number;
  seek: NaiveSeek | undefined;
  /** Offset → lease that the leader hands over to its successor. */
  readonly left: Map<number, NaiveLease>;
  /** The leases that the previous leader handed over. */
  adopted: ReadonlyMap<number, NaiveLease>;
  /** Number of seeks, and the offset and time at which the last one began. */
  moves: number;
  movedAt: number;
  movedTime: number;
  /**
   * Catalog offset of the definition for which the empty queue is sealed; 0 if it is not sealed.
   */
  sealedFor: number;
  isRemoved: boolean;
  /** Number of messages in the group when it was deleted. */
  heldAtRemoval: number;
}

interface NaiveLease {
  readonly attempt: number;
  readonly leaderEpoch: number;
  readonly deadline: number;
}

export interface NaiveAmount {
  count: number;
  bytes: number;
}

export interface NaiveCounts {
  accepted: number;
  waiting: number;
  scheduled: number;
  dead: number;
  acked: number;
  expired: number;
  dropped: number;
}

type Options = NonNullable<IEntry['groupDefined']>['options'];

export const limitOf = (options: Options): NaiveAmount => ({
  count: options?.maxLength || Number.POSITIVE_INFINITY,
  bytes: options?.maxBytes || Number.POSITIVE_INFINITY,
});

export const refusesAbove = (options: Options): NaiveAmount =>
  limitOf(options?.dropOldest ? {} : options);

/** Whether the group drops old messages at its limit. A subscription never refuses a publisher. */
export const dropsOldest = (options: Options, filter: string): boolean =>
  filter === '' ? (options?.dropOldest ?? false) : Boolean(options?.maxLength || options?.maxBytes);

export function lower(
  amount: NaiveAmount,
  other: NaiveAmount,
  choose: (a: number, b: number) => number,
): void {
  amount.count = choose(amount.count, other.count);
  amount.bytes = choose(amount.bytes, other.bytes);
}

export function liveIn({ messages }: NaiveQueue): NaiveAmount {
  const live = messages.filter(isLive);
  return { count: live.length, bytes: live.reduce((sum, { size }) => sum + size, 0) };
}

/**
 * Checks that no more messages are dropped than the limit requires. Dead letters have their own
 * limit, at which only a group that drops other messages too may drop them.
 */
export function mustExceedLimit(queue: NaiveQueue, all: readonly NaiveMessage[]): void {
  const going = all.filter(({ state }) => state !== 'dead');
  if (going.length === 0) {
    const dropsByTtl = Number.isFinite(queue.leastTtl) && queue.deadOnExpiry.has(false);
    must(queue.dropsOldest || dropsByTtl, `queue ${queue.id} drops dead letters`);
    return;
  }
  must(queue.dropsOldest, `queue ${queue.id} drops what is too much and was never told to`);
  const { count, bytes } = liveIn(queue);
  const sizes = going.map(({ size }) => size);
  const isTooMuch =
    count - (going.length - 1) > queue.least.count ||
    bytes - sizes.reduce((sum, size) => sum + size, 0) + Math.max(...sizes) > queue.least.bytes;
  must(isTooMuch, `queue ${queue.id} drops ${going.length} of ${count}, which is not too much`);
  must(
    going.every(
      ({ offset, priority }) =>
        offset !== queue.nextFrom - 1 ||
        queue.messages.some((other) => isLive(other) && other.priority > priority),
    ),
    `queue ${queue.id} drops its newest message`,
  );
}

/** Checks the count and size that an entry states for the messages that it ends. */
export function mustMatchTotals(all: readonly NaiveMessage[], count: number, bytes: number): void {
  must(count === all.length, `a settling entry says ${count} messages and names ${all.length}`);
  const found = all.reduce((sum, { size }) => sum + size, 0);
  must(bytes === found, `a settling entry says ${bytes} bytes of messages of ${found}`);
}

export function countsOf({
  messages,
}: {
  readonly messages: readonly NaiveMessage[];
}): NaiveCounts {
  const counts = {
    accepted: 0,
    waiting: 0,
    scheduled: 0,
    dead: 0,
    acked: 0,
    expired: 0,
    dropped: 0,
  };
  for (const { state } of messages) {
    counts.accepted += 1;
    counts[state] += 1;
  }
  return counts;
}

/**
 * Returns the time from which the message must not be delivered, by the most lenient definition.
 */
export function deadlineOf(
  queue: NaiveQueue,
  { publishedAt, expiresAt, wasRedriven, ttlFrom }: NaiveMessage,
): number {
  const ofQueue = (ttlFrom ?? publishedAt) + queue.mostTtl;
  if (expiresAt === 0) {
    return ofQueue;
  }
  return wasRedriven ? expiresAt : Math.min(expiresAt, ofQueue);
}

export function mustHaveExpired(
  queue: NaiveQueue,
  message: NaiveMessage,
  now: number,
  isDead: boolean,
): void {
  const { offset, publishedAt, expiresAt, wasRedriven, ttlFrom = publishedAt } = message;
  const own = expiresAt || Number.POSITIVE_INFINITY;
  const earliest = wasRedriven && expiresAt > 0 ? own : Math.min(own, ttlFrom + queue.leastTtl);
  // A new send expires a unique job that could only run too late.
  const nextAttemptAt =
    queue.hasUniqueIds && message.state === 'scheduled' ? Math.max(now, message.dueAt) : now;
  must(nextAttemptAt >= earliest, `${offset} expires at ${now}, not at ${earliest}`, 'early');
  must(queue.deadOnExpiry.has(isDead), `${offset} of queue ${queue.id} expires the other way`);
}

/** Returns the minimum number of intervals that cover the messages that have left log order. */
export function intervalsNeeded(queue: NaiveQueue): number {
  let count = 0;
  let gap: 'below' | 'closed' | 'open' = 'below';
  for (const message of queue.messages) {
    if (message.state === 'waiting' && !message.isException) {
      gap = 'closed';
    } else if (gap === 'closed') {
      gap = 'open';
      count += 1;
    }
  }
  return count;
}

/**
 * Whether an earlier message of the same key has not ended. Undefined if the order is not
 * specified: a seek has mixed redelivered messages with delayed or redriven ones.
 */
export function isBlocked(
  queue: NaiveQueue,
  { key, offset, joined }: NaiveMessage,
): boolean | undefined {
  if (!queue.isOrdered || key === '') {
    return false;
  }
  const same = [...queue.former, ...queue.messages].filter((other) => other.key === key);
  if (queue.moves === 0) {
    return same.some((other) => isLive(other) && other.joined < joined);
  }
  if (same.some(({ wasDelayed, wasRedriven }) => wasDelayed || wasRedriven)) {
    return undefined;
  }
  return same.some((other) => isLive(other) && other.offset < offset);
}

/** Whether the queue still holds the message. */
export function isHeld(message: NaiveMessage): boolean {
  return isLive(message) || message.state === 'dead';
}

export function isLive({ state }: NaiveMessage): boolean {
  return state === 'waiting' || state === 'scheduled';
}

/**
 * Returns the messages in log order that the intervals [previous match + 1, offset + 1) cover.
 * Without `isExact` an interval may start later; a remaining gap then shows as a leak.
 */
export function inIntervals(
  queue: NaiveQueue,
  flat: readonly number[],
  { isExact = true } = {},
): NaiveMessage[] {
  must(
    flat.length % 2 === 0 && isAscending(flat),
    `intervals ascend and do not touch: ${flat.join(' ')}`,
  );
  const found: NaiveMessage[] = [];
  for (let index = 0; index < flat.length; index += 2) {
    const from = Math.max(flat[index]!, queue.requeuedBelow);
    const to = flat[index + 1]!;
    const isInside = ({ offset, from: begin }: NaiveMessage) =>
      begin !== undefined && offset >= from && offset < to;
    const inside = queue.messages.filter(isInside);
    must(
      inside.at(-1)?.offset === to - 1,
      `[${from}, ${to}) of queue ${queue.id} does not end at a message`,
    );
    for (const message of inside) {
      const isInOrder = message.state === 'waiting' && !message.isException;
      must(
        isInOrder,
        `[${from}, ${to}) of queue ${queue.id} holds ${message.offset}: ${message.state}`,
      );
    }
    const firstFrom = inside[0]?.from;
    must(
      !isExact || from === Math.max(firstFrom!, queue.requeuedBelow),
      `[${from}, ${to}) of queue ${queue.id} begins after ${firstFrom}: a gap stays`,
    );
    found.push(...inside);
  }
  return found;
}

export function exceptionAt(queue: NaiveQueue, offset: number): NaiveMessage {
  const message = find(queue, offset);
  must(
    message.isException && isHeld(message),
    `${offset} of queue ${queue.id} is ${message.state}, no exception`,
  );
  return message;
}

export function find(queue: NaiveQueue, offset: number): NaiveMessage {
  const message = queue.messages.find((one) => one.offset === offset);
  must(message !== undefined, `queue ${queue.id} has no message ${offset}`);
  return message;
}

export function end(message: NaiveMessage, outcome: number): void {
  must(isHeld(message), `${message.offset} ends as ${outcome} and is ${message.state}`);
  const reason = droppedReasons[outcome];
  if (outcome === Outcome.ACKED) {
    message.state = 'acked';
  } else if (outcome === Outcome.EXPIRED) {
    message.state = 'expired';
  } else {
    must(reason !== undefined, `an outcome ${outcome}`);
    message.state = 'dropped';
    message.reason = reason;
  }
}

export function newQueue(
  id: number,
  definedAt: number,
  defined: NonNullable<IEntry['groupDefined']>,
): NaiveQueue {
  const { name, filter, fill, options } = defined;
  const from = fill?.from ?? 0;
  const time = fill?.time ?? 0;
  return {
    id,
    name: name ?? '',
    filter: filter ?? '',
    filterSets: [{ offset: 0, filters: filtersIn(defined) }],
    requeuedBelow: 0,
    fill: fill ? `${from} ${time}` : 'nothing',
    filling: fill ? { from, time } : undefined,
    isPaused: options?.paused ?? false,
    isOrdered: options?.ordered === 'key',
    hasUniqueIds: options?.dedupUntil === 'end',
    isFair: options?.fairBy === 'key',
    isThrottled: Boolean(
      options?.rate || options?.ratePerKey || options?.maxLeased || options?.maxLeasedPerKey,
    ),
    maxLeasedPerKey: options?.maxLeasedPerKey ?? 0,
    ratePerKey: options?.ratePerKey ?? '',
    joins: 0,
    mostLeaseMs: options?.leaseMs ?? 0,
    ...boundsOf(options),
    limit: limitOf(options),
    dropsOldest: dropsOldest(options, filter ?? ''),
    definedAt,
    messages: [],
    former: [],
    nextFrom: 0,
    seek: undefined,
    left: new Map(),
    adopted: new Map(),
    moves: 0,
    movedAt: 0,
    movedTime: 0,
    sealedFor: 0,
    isRemoved: false,
    heldAtRemoval: 0,
  };
}

function boundsOf(options: Options) {
  const ttl = options?.ttlMs || Number.POSITIVE_INFINITY;
  const maxAttempts = options?.maxAttempts ?? 0;
  const window = options?.dedupWindowMs ?? 0;
  return {
    maxAttempts,
    mostAttempts: maxAttempts,
    leastTtl: ttl,
    mostTtl: ttl,
    leastWindow: window,
    mostWindow: window,
    deadOnExpiry: new Set([options?.deadOnExpiry ?? false]),
    least: limitOf(options),
    most: refusesAbove(options),
  };
}

type Acceptable = { readonly topic?: NaivePublished['topic'] } & Omit<
  NaivePublished,
  'topic' | 'address' | 'isPrivate'
>;

/** Adds a new message to a group. */
export function accept(queue: NaiveQueue, message: Acceptable): NaiveMessage {
  const accepted = acceptedFrom(queue, message, queue.nextFrom);
  queue.nextFrom = message.offset + 1;
  queue.messages.push(accepted);
  return accepted;
}

function acceptedFrom(
  queue: NaiveQueue,
  {
    offset,
    size,
    payload,
    publishedAt,
    dedupId,
    dueAt,
    expiresAt,
    topic,
    key,
    priority,
    maxAttempts,
  }: Acceptable,
  from: number | undefined,
): NaiveMessage {
  return {
    offset,
    size,
    payload,
    publishedAt,
    dedupId,
    dueAt,
    expiresAt,
    from,
    priority,
    maxAttempts,
    moves: queue.moves,
    key: key && `${topic?.id}/${key}`,
    joined: dueAt > 0 ? Number.POSITIVE_INFINITY : ++queue.joins,
    wasDelayed: dueAt > 0,
    state: dueAt > 0 ? 'scheduled' : 'waiting',
    isException: dueAt > 0,
    isOwn: true,
    attempts: 0,
    wasRedriven: false,
    reason: '',
    deaths: 0,
  };
}

/** Adds a message of a fill, after checking that the entry describes the expected message. */
export function acceptFilled(
  queue: NaiveQueue,
  expected: NaivePublished | undefined,
  said: IFilledMessage,
  now: number,
): void {
  must(
    expected && expected.offset === said.offset,
    `${queue.name} is given ${said.offset}`,
    'misdirected',
  );
  accept(queue, asSaid(expected, said, now));
}

/**
 * Adds a redelivered message as a new one, outside log order. Its earlier form stays in the counts.
 */
export function acceptAgain(
  queue: NaiveQueue,
  published: NaivePublished,
  said: IFilledMessage,
  now: number,
): void {
  const { messages } = queue;
  const { offset } = published;
  const index = messages.findIndex((one) => one.offset >= offset);
  const [before] = messages[index]?.offset === offset ? messages.splice(index, 1) : [];
  if (before !== undefined) {
    queue.former.push(before);
  }
  const from = before?.from ?? (offset >= queue.nextFrom ? queue.nextFrom : undefined);
  queue.nextFrom = Math.max(queue.nextFrom, offset + 1);
  const accepted = acceptedFrom(queue, asSaid(published, said, now), from);
  accepted.isException = true;
  accepted.isOwn = before?.isOwn ?? false;
  messages.splice(index < 0 ? messages.length : index, 0, accepted);
}

function asSaid(expected: NaivePublished, said: IFilledMessage, now: number): NaivePublished {
  const { offset, size, publishedAt, expiresAt } = expected;
  const dueAt = expected.dueAt > now ? expected.dueAt : 0;
  const facts = [
    said.size ?? 0,
    said.publishedAt ?? 0,
    said.expiresAt ?? 0,
    said.dueAt ?? 0,
  ].join();
  must(facts === [size, publishedAt, expiresAt, dueAt].join(), `${offset} is given as ${facts}`);
  return { ...expected, dueAt };
}

export function payloadOf({ payload }: NonNullable<IEntry['message']>): string {
  return new TextDecoder().decode(payload ?? new Uint8Array());
}

export function sizeOf(message: NonNullable<IEntry['message']>): number {
  let size = (message.payload?.length ?? 0) + (message.key?.length ?? 0);
  for (const { name, value } of message.headers ?? []) {
    size += (name?.length ?? 0) + (value?.length ?? 0);
  }
  return size;
}

export function isAscending(numbers: readonly number[]): boolean {
  return numbers.every((number, index) => index === 0 || number > numbers[index - 1]!);
}

/** A rule of postponement. Each of its searches is one word. */
export interface NaiveRule {
  readonly id: number;
  readonly words: readonly string[];
  readonly hasConditions: boolean;
  readonly givesSlots: boolean;
  readonly until: number;
}
