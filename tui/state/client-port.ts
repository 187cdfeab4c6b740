import { randomBytes } from 'node:crypto';
import type { Receipt, Settled, SettleRefused, SettleRequest } from '../../proto/http/messages.ts';
import type { ListQueuesQuery, Stats } from '../../proto/http/queues.ts';
import type { ListPlace } from '../../proto/http/shared.ts';
import { limits } from '../../proto/limits.ts';
import { errorOfItem } from '../client/chasqui-error.ts';
import type { CallOptions, Chasqui } from '../client/client.ts';
import { createDemoResources, removeDemoResources } from '../commands/demo/demo-resources.ts';
import { runTraffic } from '../commands/demo/traffic.ts';
import type {
  BrokerPort,
  ListedMessage,
  ListRequest,
  OutgoingMessage,
  SentMessage,
  SettledLease,
  Settlement,
  StatsRequest,
} from './broker-port.ts';
import type { Listing } from './list-state.ts';
import { instant, toLeased, toListed, toUndelivered } from './listed-message.ts';
import { showError } from './outcome.ts';
import type { GroupName } from './subject.ts';
import { userAccount } from './user-account.ts';

/** A node that does not answer is told soon, not after the client's own half minute of retries. */
const answerMs = 2_000;

/** Under which name the receives of this screen are seen. */
const consumer = 'ui';

/** The broker behind a client of the SDK. `asked` is for all calls that do something, and not for those that keep the screen current. */
export function clientPort(client: Chasqui, asked: CallOptions = {}): BrokerPort {
  return {
    address: () => addressOf(client),
    underOneId: () => {
      const requestId = randomBytes(6).toString('hex');
      return { requestId, port: clientPort(client, { requestId }) };
    },
    stats: (request) => askStats(client, request),
    cluster: (signal) => client.cluster({ signal, timeoutMs: answerMs }),
    drainNode: (name) => client.drainNode(name, asked),
    undrainNode: (name) => client.undrainNode(name, asked),
    moveLeader: (partition, node) => client.moveLeader(partition, node, asked),
    ...userCalls(client, asked),
    ...accessCalls(client, asked),
    ...listCalls(client),
    ...definitionCalls(client, asked),
    ...messageCalls(client, asked),
    feed: (request) => feedOf(client, request),
    demo: async (signal, onBegun) => {
      const made = await createDemoResources(client, {});
      onBegun();
      try {
        await runTraffic(client, signal);
      } finally {
        await removeDemoResources(client, made, {});
      }
      return made.length > 0;
    },
  };
}

function userCalls({ users }: Chasqui, asked: CallOptions): Pick<BrokerPort, 'users' | 'createUser' | 'alterUser'> {
  return {
    users: async (request) => {
      const page = await users.list(queryOf(request), soon(request.signal));
      return listing(page.users.map(userAccount), page);
    },
    createUser: async (username, password) => userAccount(await users.register({ username, password }, asked)),
    alterUser: async (username, change) => userAccount(await users.update(username, change, asked)),
  };
}

type AccessCall = `${'add' | 'remove'}Grant` | 'grants' | 'tokens' | `${'create' | 'remove'}Token`;

function accessCalls({ grants, tokens, users }: Chasqui, asked: CallOptions): Pick<BrokerPort, AccessCall> {
  return {
    grants: async (wanted, signal) => {
      const username = wanted ?? (await users.me(soon(signal))).username;
      return (await grants.list({ username, limit: limits.grantsPerUserMax }, soon(signal))).grants;
    },
    addGrant: (username, pattern, rights) => grants.put(username, pattern, rights, asked),
    removeGrant: (username, pattern) => grants.remove(username, pattern, asked),
    tokens: (signal) => tokens.list(soon(signal)),
    createToken: (wanted) => tokens.create(wanted, asked),
    removeToken: (id) => tokens.remove(id, asked),
  };
}

type ListCall = 'queueList' | 'topics' | 'subscriptions' | 'consumers' | 'ages';

function listCalls(client: Chasqui): Pick<BrokerPort, ListCall> {
  return {
    queueList: async (request) => {
      const page = await client.queues.list(
        { ...queryOf(request), sort: sorts[request.sort] ?? 'name' },
        soon(request.signal),
      );
      return listing(page.queues, page);
    },
    topics: async (request) => {
      const page = await client.topics.list(queryOf(request), soon(request.signal));
      return listing(page.topics, page);
    },
    subscriptions: async (request) => {
      const page = await client.subscriptions.list(queryOf(request), soon(request.signal));
      return listing(page.subscriptions, page);
    },
    consumers: (group, signal) => groupsOf(client, group).consumers(group.name, soon(signal)),
    ages: async (kind, request) => {
      const query = { ...queryOf(request), oldest: true };
      const isQueue = kind === 'queue';
      const groups = isQueue
        ? (await client.queues.list({ ...query, sort: sorts[request.sort] ?? 'name' }, soon(request.signal))).queues
        : (await client.subscriptions.list(query, soon(request.signal))).subscriptions;
      return new Map(
        groups.flatMap(({ name, oldestAt }) => (oldestAt === undefined ? [] : [[name, Date.parse(oldestAt)]])),
      );
    },
  };
}

/** What the node calls the columns. */
const sorts: Readonly<Record<string, ListQueuesQuery['sort']>> = {
  depth: 'depth',
  ready: 'ready',
  leased: 'leased',
  scheduled: 'scheduled',
  dead: 'dead',
  'in/s': 'in',
  'out/s': 'out',
  consumers: 'consumers',
  bytes: 'bytes',
};

function queryOf({ limit, match, part }: ListRequest) {
  return { limit, ...(match === undefined ? {} : { match }), ...(typeof part === 'string' ? { part } : part) };
}

function listing<Item>(items: readonly Item[], { start = 0, total = items.length }: ListPlace): Listing<Item> {
  return { items, start, total };
}

const soon = (signal: AbortSignal) => ({ signal, timeoutMs: answerMs });

type DefinitionCall =
  | `create${'Queue' | 'Topic'}`
  | 'subscribe'
  | `alter${'Group' | 'Topic'}`
  | 'seek'
  | `delete${'Topic' | 'Group'}`
  | 'pause'
  | 'resume'
  | 'purge'
  | 'purgeTopic';

function definitionCalls(client: Chasqui, asked: CallOptions): Pick<BrokerPort, DefinitionCall> {
  return {
    createQueue: (queue) => client.queues.create(queue, asked),
    createTopic: (topic) => client.topics.create(topic, asked),
    subscribe: (name, subscription) => client.subscriptions.put(name, subscription, asked),
    alterGroup: async (group, change) => (await groupsOf(client, group).update(group.name, change, asked)).options,
    alterTopic: (name, change) => client.topics.update(name, change, asked),
    seek: (name, to) => client.subscriptions.seek(name, to, asked),
    deleteTopic: (name) => client.topics.remove(name, asked),
    deleteGroup: (group) => groupsOf(client, group).remove(group.name, asked),
    pause: (group) => groupsOf(client, group).pause(group.name, asked),
    resume: (group) => groupsOf(client, group).resume(group.name, asked),
    purge: async (group, scope) => (await groupsOf(client, group).purge(group.name, { scope }, asked)).dropped,
    purgeTopic: async (name) => (await client.topics.purge(name, asked)).dropped,
  };
}

type MessageCall =
  | 'send'
  | 'publish'
  | 'receive'
  | 'settle'
  | 'browse'
  | 'collected'
  | 'redrive'
  | 'whereabouts'
  | 'deleteMessage';

function messageCalls(client: Chasqui, asked: CallOptions): Pick<BrokerPort, MessageCall> {
  const messagesOf = (group: GroupName) => groupsOf(client, group).messages;
  return {
    send: async (queue, message) => toSent(await client.queue(queue).send(toOutgoing(message), asked)),
    publish: async (topic, path = '', message) =>
      toSent(await client.topic(topic).publish(path, toOutgoing(message), asked)),
    receive: async (group, max, leaseMs) => {
      const lease = leaseMs === undefined ? {} : { leaseMs };
      return (await messagesOf(group).receive(group.name, { max, consumer, ...lease }, asked)).map((delivery) =>
        toLeased(delivery, consumer),
      );
    },
    settle: async (group, leases, settlement) => {
      const { results } = await messagesOf(group).settle(group.name, toRequest(leases, settlement), asked);
      return results.map(toSettled);
    },
    browse: async ({ group, state, search, limit, cursor, signal }) => {
      const query = { state, limit, ...searching(search), ...(cursor === undefined ? {} : { cursor }) };
      const page = await messagesOf(group).browse(group.name, query, soon(signal));
      return { messages: page.messages.map(toListed), looked: page.looked, cursor: page.cursor };
    },
    collected: async ({ topic, from, search, limit, cursor, signal }) => {
      const newest = search === '' ? ({ order: 'newest' } as const) : {};
      const start = from === 'newest' ? newest : { from: String(from) };
      // A cursor says where it began.
      const query = { limit, ...searching(search), ...(cursor === undefined ? start : { cursor }) };
      const page = await client.topics.read(topic, query, soon(signal));
      return { messages: page.messages.map(toUndelivered), looked: page.looked, cursor: page.cursor };
    },
    redrive: async (group, ids) => (await messagesOf(group).redrive(group.name, ids, asked)).redriven,
    whereabouts: async (id, { history, signal }) => {
      const { groups } = await client.messages.status(id, { ...soon(signal), history });
      return groups.map(({ attempts, dueAt, expiresAt, kind, leaseUntil, name, state, ...rest }) => ({
        ...rest,
        group: { kind, name },
        state,
        reason: rest.reason,
        attempts: attempts + (state === 'leased' ? 1 : 0),
        dueAt: instant(dueAt),
        expiresAt: instant(expiresAt),
        leaseUntil: instant(leaseUntil),
      }));
    },
    deleteMessage: (group, id) => messagesOf(group).remove(group.name, id, asked),
  };
}

const searching = (search: string) => (search.trim() === '' ? {} : { search });

function groupsOf({ queues, subscriptions }: Chasqui, { kind }: GroupName) {
  return kind === 'queue' ? queues : subscriptions;
}

function toOutgoing({ bytes, ...rest }: OutgoingMessage) {
  return { payload: bytes, ...rest };
}

const toSent = ({ duplicate = false, id }: Receipt): SentMessage => ({ id, isDuplicate: duplicate });

/** Faster than it is drawn: what comes meanwhile is in the next answer. */
const feedPauseMs = 100;

async function* feedOf(client: Chasqui, { of, ...options }: FeedRequest): AsyncGenerator<ListedMessage> {
  const asked = { ...options, pauseMs: feedPauseMs };
  const feed = 'queue' in of ? client.queue(of.queue).feed(asked) : client.feed(of.filter, asked);
  for await (const message of feed) yield toUndelivered(message.toJSON());
}

function addressOf({ answeringNode, nodes }: Pick<Chasqui, 'answeringNode' | 'nodes'>): string {
  const address = answeringNode.replace(/^http:\/\//, '');
  return nodes.length > 1 ? `${address} +${nodes.length - 1}` : address;
}

function askStats(client: Chasqui, { limit, cursor, waitMs, signal }: StatsRequest): Promise<Stats> {
  const since = cursor === undefined ? {} : { cursor, waitMs };
  const options = { signal, timeoutMs: answerMs + (cursor === undefined ? 0 : waitMs) };
  // None by name: to find the deepest the node looks at all, and an answer is wanted at every change.
  const queues = limit === 0 ? ({ scope: 'names' } as const) : ({ scope: 'top', limit } as const);
  return client.stats({ ...queues, ...since }, options);
}

type FeedRequest = Parameters<BrokerPort['feed']>[0];
function toRequest(leases: readonly string[], settlement: Settlement): SettleRequest {
  switch (settlement.how) {
    case 'ack':
      return { ack: [...leases] };
    case 'release':
      return { release: [...leases] };
    case 'nack': {
      const { delayMs, error } = settlement;
      const how = { ...(delayMs === undefined ? {} : { delayMs }), ...(error === undefined ? {} : { error }) };
      return { nack: leases.map((lease) => ({ lease, ...how })) };
    }
    case 'reject': {
      const { reason } = settlement;
      return { reject: leases.map((lease) => ({ lease, ...(reason === undefined ? {} : { reason }) })) };
    }
    case 'extend':
      return { extend: leases.map((lease) => ({ lease, leaseMs: settlement.leaseMs })) };
  }
}

function toSettled(result: Settled | SettleRefused): SettledLease {
  return 'error' in result
    ? { error: showError(errorOfItem(result.error)) }
    : { leaseUntil: instant(result.leaseUntil) };
}
