import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupCalls } from '../../router/groups/group-types.ts';
import { withBrokerEdge } from '../../test/rig/http/with-broker-edge.ts';
import { type EdgeScript, withHttpEdge } from '../../test/rig/http/with-http-edge.ts';
import { type HostileRequest, requestArbitrary } from '../../test/rig/samples/request-arbitrary.ts';

const runs = { numRuns: 1000 };

const counts = {
  accepted: 0,
  ready: 0,
  leased: 0,
  scheduled: 0,
  acked: 0,
  dead: 0,
  expired: 0,
  dropped: 0,
};
const schedule = {
  name: 's',
  id: 2,
  owner: 'alice',
  createdAt: 0,
  queue: 'q',
  everyMs: 1_000,
  missed: 'once' as const,
  paused: false,
  nextAt: 1_000,
  lastRun: undefined,
  sent: 0,
  skipped: 0,
  pending: false,
  message: { payload: Buffer.from('1'), contentType: 'application/json', headers: [], key: '' },
};
const queue = {
  name: 'q',
  id: 1,
  owner: 'alice',
  createdAt: 0,
  partition: 1,
  counts,
  bytes: 0,
  consumers: 0,
  paused: false,
  pending: false,
  options: {
    leaseMs: 1000,
    maxAttempts: 1,
    ttlMs: 0,
    expiredTo: 'drop' as const,
    dedupWindowMs: 300_000,
    maxLength: 0,
    maxBytes: 0,
    overflow: 'reject' as const,
    private: false,
    shared: false,
  },
  rates: { inPerSecond: 0, outPerSecond: 0 },
};
const message = {
  id: '1-1',
  publishedAt: 0,
  publishedBy: 'alice',
  contentType: 'application/json',
  headers: [],
  key: '',
  payload: Buffer.from('1'),
};
const node = {
  queues: 0,
  messages: 0,
  dead: 0,
  inPerSecond: 0,
  outPerSecond: 0,
  redeliveredPerSecond: 0,
  rssBytes: 0,
};

const topic = {
  name: 't',
  id: 1,
  owner: 'alice',
  createdAt: 0,
  partitions: [1],
  accepted: 0,
  kept: 0,
  bytes: 0,
  inPerSecond: 0,
  pending: false,
  options: {
    retentionMs: 60_000,
    retentionBytes: 1024 * 1024,
    ttlMs: 0,
    dedupWindowMs: 300_000,
    private: false,
  },
};
const { partition: _partition, ...group } = queue;
const subscription = {
  ...group,
  filter: '#',
  filters: ['#'],
  start: 'latest' as const,
  filling: false,
  seeking: false,
  partitions: [1],
};

const easyGroups: GroupCalls = {
  purge: async () => ({ dropped: 0 }),
  consumers: async () => [],
  workers: async () => [],
  receive: async () => [],
  settle: async (_actor, _queue, { ack, nack, reject, extend, release }) =>
    [...ack, ...nack, ...reject, ...extend, ...release].map(() => ({ outcome: 'acked' as const })),
  browse: async () => ({ items: [], looked: undefined, cursor: undefined }),
  finished: async () => ({ items: [], looked: undefined, cursor: undefined, since: 0 }),
  takeBack: async () => ({ consumer: 'c', attempt: 1, state: 'ready' }),
  deleteMessage: async () => {},
  retry: async () => ({ retried: 0 }),
  redrive: async () => ({ redriven: 0 }),
  pause: async () => {},
  matches: {
    list: async () => ({ ids: [], looked: 0 }),
    delete: async () => ({ deleted: 0 }),
    postpone: async () => ({ postponed: 0, ready: 0 }),
    postponement: async () => ({ postponed: 0, ready: 0 }),
    retryPostponed: async () => ({ retried: 0, more: false }),
  },
};

/** A router that accepts everything, so any failure comes from the listener. */
const easyRouter: EdgeScript['router'] = {
  createQueue: async () => queue,
  getQueue: async () => queue,
  listQueues: async () => ({ items: [queue], cursor: undefined }),
  updateQueue: async () => queue,
  deleteQueue: async () => {},
  definition: async (_actor, kind) => {
    const { name, id, owner, options } = kind === 'topic' ? topic : queue;
    return { name, id, owner, options, partitions: [1] };
  },
  previewChange: async () => ({}),
  overview: {
    incidents: async () => [],
    partitionContents: async () => ({ partitions: [] }),
    brokerIncidents: async () => ({ incidents: [], total: 0, missingPartitions: 0 }),
    why: async () => [],
    list: async () => ({ items: [], cursor: undefined }),
    history: async () => ({
      from: new Date(0).toISOString(),
      until: new Date(0).toISOString(),
      stepSeconds: 1,
      missingPartitions: 0,
      backlog: [],
      in: [],
      done: [],
      failed: [],
      marks: [],
      errors: [],
    }),
    rights: async () => ({ actions: [] }),
  },
  ...easyGroups,
  subscriptions: {
    ...easyGroups,
    put: async () => ({ isNew: true, view: subscription }),
    get: async () => subscription,
    list: async () => ({ items: [subscription], cursor: undefined }),
    update: async () => subscription,
    seek: async () => ({ dropped: 1, again: 2, seeking: false }),
    delete: async () => {},
  },
  topics: {
    previewDeletion: async () => ({
      subscriptions: 0,
      hidden: 0,
      named: [],
      isInUse: false,
      asOf: 1,
    }),
    create: async () => topic,
    get: async () => topic,
    list: async () => ({ items: [topic], cursor: undefined }),
    update: async () => topic,
    delete: async () => {},
    purge: async () => ({ dropped: 0 }),
    addresses: async () => ({ rows: [], start: 0, total: 0, addresses: 0 }),
    latest: async () => ({ items: [], cursor: undefined }),
    read: async () => ({ items: [], looked: undefined, cursor: undefined }),
  },
  schedules: {
    create: async () => schedule,
    get: async () => schedule,
    update: async () => schedule,
    list: async () => ({ items: [schedule], cursor: undefined }),
    firstTimes: () => [0],
    delete: async () => {},
    run: async () => ({ id: '1-0', partition: 1, offset: 0, copies: 1 }),
  },
  quotas: { user: async () => user, withUse: async () => [], countBytes: async () => new Map() },
  clients: {
    list: async () => ({ items: [], cursor: undefined, downNodes: [] }),
    countHidden: async () => 0,
    get: async (_actor, user, client) => ({
      name: `${user}/${client}`,
      user,
      client,
      node: 'n1',
      from: '',
      connected: false,
      persistent: true,
      will: undefined,
      filters: [],
      inFlight: 0,
      waiting: 0,
      dropped: 0,
      problems: [],
      why: [],
    }),
    disconnect: async () => true,
    remove: async () => {},
  },
  send: async (_actor, messages) =>
    messages.map((_, offset) => ({
      id: `1-${offset}`,
      partition: 1,
      offset,
      copies: 1,
      duplicate: false,
    })),
  copy: async () => [],
  correct: async () => ({ id: '1-1', partition: 1, offset: 1, copies: 1 }),
  findJob: async () => undefined,
  jobsByPrefix: {
    count: async () => ({ count: 0, leased: 0, examples: [], below: 0 }),
    cancel: async () => ({ cancelled: 0, leased: 0 }),
  },
  cancelJob: async () => ({ cancelled: [] }),
  messageEnds: async () => ({ ends: [], refused: [] }),
  messageStatus: async () => ({ ...message, groups: [] }),
  latest: async () => [],
  feed: async () => ({ messages: [], cursor: 'c', dropped: 0, gap: false }),
  causes: async () => ({ causes: [], total: 0, sampled: 0, missingPartitions: 0 }),
  explainRoute: async (_actor, { address }) => ({ address, receivers: [], notes: [] }),
  stats: async () => ({ cursor: 'c', at: 0, node, queues: [] }),
  settings: async () => ({ closed: false, dropsAbsentQos0: false }),
  updateSettings: async () => ({ closed: true, dropsAbsentQos0: false }),
  setDraining: async () => {},
  moveLeader: async () => {},
  events: async () => ({ events: [], cursor: 'c' }),
  cluster: async () => ({
    id: 'c',
    coordinator: 'standalone',
    coordinatorReachable: true,
    controller: undefined,
    copies: 1,
    nodes: [],
    partitions: [],
    storage: { kind: 'memory', bytes: 0, freeBytes: 0, full: true, durability: {} },
  }),
};
const user = { username: 'alice', admin: false, disabled: false, createdAt: 0 };
const tokens = { accessToken: 'a', refreshToken: 'r', expiresAt: 0 };
const grant = { username: 'alice', pattern: '*', rights: ['publish' as const], createdAt: 0 };
const serviceToken = {
  id: 'a',
  name: 'a',
  pattern: '*',
  rights: ['publish' as const],
  createdAt: 0,
  expiresAt: 0,
};
const easyAuth: EdgeScript['auth'] = {
  register: async () => user,
  importUser: async () => user,
  logIn: async () => tokens,
  refresh: async () => tokens,
  logOut: async () => {},
  changePassword: async () => {},
  user: () => user,
  listUsers: () => ({ items: [user], cursor: undefined }),
  removeUser: async () => ({ username: 'ann', endedTokens: 0, endedGrants: 0, endedClients: 0 }),
  listTokens: async () => [],
  freeName: async () => {},
  handOver: async () => ({ queues: 0, topics: 0, subscriptions: 0 }),
  replaceSigningKey: async () => ({
    endedSessions: 0,
    endedTokens: [],
    keptTokens: [],
    olderTokens: [],
  }),
  alterUser: async () => ({ ...user, endedTokens: 0 }),
  feedTickets: {
    issue: () => ({ ticket: 't', expiresAt: 0 }),
    verify: () => Promise.reject(new Error('unused')),
  },
  grants: {
    explain: async () => ({ username: 'ann', action: 'send', decisions: [] }),
    list: () => ({ items: [grant], cursor: undefined }),
    put: async () => grant,
    remove: async () => {},
  },
  serviceTokens: {
    list: () => [serviceToken],
    create: async () => ({ ...serviceToken, token: 'a' }),
    remove: async () => {},
  },
};

test('a thousand valid and corrupted requests to all operations cause no internal error', () =>
  withHttpEdge({ router: easyRouter, auth: easyAuth }, async ({ app, call, logged }) => {
    const seen = new Map<number, number>();
    await fc.assert(
      fc.property(requestArbitrary(app.swagger()), async ({ method, path, headers, raw }) => {
        const { status } = await call(method, path, {
          headers,
          ...(raw === undefined ? {} : { raw }),
        });
        seen.set(status, (seen.get(status) ?? 0) + 1);
        assert.ok(status < 500, `${method} ${path}`);
      }),
      runs,
    );
    assert.equal(
      logged.filter(([, , what]) => what !== 'audit'),
      [],
    );
    assert.ok(
      (seen.get(200) ?? 0) > 100 && (seen.get(201) ?? 0) > 10 && (seen.get(400) ?? 0) > 100,
      JSON.stringify([...seen]),
    );
  }));

/**
 * Removes waits, because this node's clock stands still, and directs half of the calls to the
 * existing queue.
 */
function adapted({ path, raw, ...rest }: HostileRequest, toQueue: boolean): HostileRequest {
  return {
    ...rest,
    path: (toQueue ? path.replace(/^\/v1\/queues\/[^/?]*/, '/v1/queues/orders') : path).replace(
      /waitMs=\d+/,
      'waitMs=0',
    ),
    raw: raw?.replaceAll(/"waitMs":\d+/g, '"waitMs":0'),
  };
}

test('valid and corrupted requests cause no internal error in a real node', () =>
  withBrokerEdge(async ({ app, as, logged }) => {
    let call = await as('fuzzer');
    const seen = new Map<number, number>();
    await fc.assert(
      fc.property(requestArbitrary(app.swagger()), fc.boolean(), async (request, toQueue) => {
        const { method, path, headers, raw } = adapted(request, toQueue);
        if (toQueue) {
          await call('POST', '/v1/queues', { json: { name: 'orders' } });
        }
        const { status } = await call(method, path, {
          headers,
          ...(raw === undefined ? {} : { raw }),
        });
        seen.set(status, (seen.get(status) ?? 0) + 1);
        assert.ok(status < 500, `${method} ${path}`);
        if (method === 'DELETE' && path === '/v1/sessions') {
          call = await as('fuzzer');
        }
      }),
      runs,
    );
    assert.equal(
      logged.filter(([, , what]) => what !== 'audit'),
      [],
    );
    assert.ok(
      (seen.get(200) ?? 0) > 50 && (seen.get(204) ?? 0) > 10 && (seen.get(404) ?? 0) > 10,
      JSON.stringify([...seen]),
    );
  }));

test.run();
