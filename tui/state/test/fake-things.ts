import type { Queue } from '../../../proto/http/queues.ts';
import type { Subscription } from '../../../proto/http/subscriptions.ts';
import type { Topic } from '../../../proto/http/topics.ts';
import { groupOptions, withDefaults } from '../../../proto/options.ts';
import type { ListedMessage, ListRequest, OutgoingMessage, Payload } from '../broker-port.ts';
import type { Listing } from '../list-state.ts';
import { namePattern } from '../text-pattern.ts';

type Mutable<Options> = { -readonly [Name in keyof Options]: Options[Name] };

/** A queue or a subscription. */
export interface FakeGroup extends Mutable<Queue['options']> {
  name: string;
  inPerSecond: number;
  outPerSecond: number;
  acked: number;
  dropped: number;
  paused: boolean;
  messages: FakeMessage[];
  /** Of a subscription. */
  filter: string;
}

export interface FakeTopic extends Mutable<Topic['options']> {
  name: string;
  partitions: number;
  inPerSecond: number;
  messages: ListedMessage[];
}

export interface FakeMessage extends ListedMessage {
  lease?: string | undefined;
}

export function emptyGroup(name: string): FakeGroup {
  return {
    name,
    ...withDefaults(groupOptions),
    inPerSecond: 0,
    outPerSecond: 0,
    acked: 0,
    dropped: 0,
    paused: false,
    messages: [],
    filter: '',
  };
}

export function payloadOf({ bytes, contentType }: OutgoingMessage): Payload {
  return contentType === 'application/json'
    ? { kind: 'json', text: Buffer.from(bytes).toString() }
    : { kind: 'bytes', bytes };
}

/** As a subscription gets it. */
export const asReady = (message: ListedMessage): FakeMessage => ({ ...message, state: 'ready' });

const offsetOf = ({ id }: ListedMessage): number => Number(id.split('-')[1]);

/** Each call looks at `limit` messages and gives those with the word in them. A cursor says the offset of the next: those before may go. */
export function pageOf(all: readonly ListedMessage[], limit: number, cursor: string | undefined, search: string) {
  const left = all.filter((message) => offsetOf(message) >= Number(cursor ?? 0));
  const looked = left.slice(0, limit);
  const messages = looked.filter((message) => JSON.stringify(message).toLowerCase().includes(search.toLowerCase()));
  const next = left[limit];
  return { messages, looked: looked.length, cursor: next && String(offsetOf(next)) };
}

/** Queues can also be asked for by what is ready. */
export function listing<Item extends { readonly name: string }>(
  all: readonly Item[],
  { limit, match = '', part, sort }: ListRequest,
): Listing<Item> {
  const ready = (item: Item): number =>
    sort === 'ready' && 'counts' in item ? (item as unknown as Queue).counts.ready : 0;
  const found = all
    .filter(({ name }) => namePattern(match).matches(name))
    .sort((a, b) => ready(b) - ready(a) || (a.name < b.name ? -1 : 1));
  const index = typeof part === 'string' ? -1 : found.findIndex(({ name }) => name === part.around);
  const middle = part === 'last' ? found.length : Math.max(0, index);
  const start = Math.max(0, Math.min(middle - Math.floor(limit / 2), found.length - limit));
  return { items: found.slice(start, start + limit), start, total: found.length };
}

/** With its name, if it holds any. */
export function oldestIn({ messages, name }: FakeGroup): [[name: string, at: number]] | undefined {
  const times = messages.filter(({ state }) => state !== 'dead').map(({ publishedAt }) => publishedAt);
  return times.length === 0 ? undefined : [[name, Math.min(...times)]];
}

/** `*` and `+`: one level, `#`: any number of them. */
export function reaches(filter: string, address: string): boolean {
  const fits = (wanted: readonly string[], levels: readonly string[]): boolean => {
    const [first, ...rest] = wanted;
    if (first === undefined) return levels.length === 0;
    if (first === '#') return true;
    const isOne = levels.length > 0 && (first === '*' || first === '+' || first === levels[0]);
    return isOne && fits(rest, levels.slice(1));
  };
  return fits(filter.split('/'), address.split('/'));
}

export function toTopic({ name, partitions, inPerSecond, messages, ...options }: FakeTopic): Topic {
  return {
    name,
    id: 1,
    owner: 'ada',
    createdAt: '2026-01-01T00:00:00Z',
    partitions: Array.from({ length: partitions }, (_, index) => index + 1),
    options,
    accepted: messages.length,
    kept: messages.length,
    bytes: messages.length * 100,
    inPerSecond,
    pending: false,
  };
}

export function toSubscription(group: FakeGroup): Subscription {
  const { partition, ...shared } = toQueue(group);
  return { ...shared, filter: group.filter, start: 'latest', filling: false, seeking: false, partitions: [partition] };
}

export function toQueue(queue: FakeGroup): Queue {
  const { name, inPerSecond, outPerSecond, acked, dropped, messages, paused } = queue;
  const count = (state: ListedMessage['state']): number => messages.filter((message) => message.state === state).length;
  const counts = {
    ready: count('ready'),
    leased: count('leased'),
    scheduled: count('scheduled'),
    dead: count('dead'),
    acked,
    expired: 0,
    dropped,
  };
  return {
    name,
    id: 1,
    owner: 'ada',
    createdAt: '2026-01-01T00:00:00Z',
    partition: 7,
    options: optionsOf(queue),
    counts: { accepted: Object.values(counts).reduce((sum, each) => sum + each, 0), ...counts },
    bytes: messages.length * 100,
    rates: { inPerSecond, outPerSecond },
    consumers: new Set(messages.flatMap(({ consumer, state }) => (state === 'leased' ? [consumer] : []))).size,
    paused,
    pending: false,
  };
}

function optionsOf(group: FakeGroup): Queue['options'] {
  return withDefaults(groupOptions, group);
}
