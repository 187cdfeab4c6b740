import type * as nodes from '../../../../proto/http/cluster.ts';
import type * as feeds from '../../../../proto/http/feeds.ts';
import type * as access from '../../../../proto/http/grants-and-tokens.ts';
import type * as messages from '../../../../proto/http/messages.ts';
import type * as clients from '../../../../proto/http/mqtt-clients.ts';
import type * as queues from '../../../../proto/http/queues.ts';
import type * as schedules from '../../../../proto/http/schedules.ts';
import type * as subscriptions from '../../../../proto/http/subscriptions.ts';
import type * as topics from '../../../../proto/http/topics.ts';
import type * as users from '../../../../proto/http/users.ts';
import type * as results from '../../../../proto/http/wait-for-result-schemas.ts';
import { groupOptions, withDefaults } from '../../../../proto/options.ts';

/** Builds a timestamp for the API examples from a time of day, on a fixed date. */
const at = (time: string): string => `2026-03-14T${time}.000Z`;
const lease = '7.12.1234.0.7.1.4.17.8f3a61c2d4e5b697';
const message = {
  id: '7-1234',
  publishedAt: at('09:00:00'),
  publishedBy: 'ann',
  contentType: 'application/json',
  key: 'order-42',
};
const published = { ...message, id: '3-88', address: 'shop/eu/orders/created', payload: { n: 1 } };
const receipt = { id: '7-1234', partition: 7, offset: 1234, copies: 3 };
const incident = {
  kind: 'late',
  since: at('03:02:00'),
  until: at('03:41:00'),
  examinedAt: at('03:02:10'),
  worstWaitMs: 360_000,
  sentence: 'Late by up to 6m: more arrivals.',
  summary: 'a flood with project 88213',
  facts: { arrivalsBefore: 8, arrivalsAfter: 2_000, arrivalsRoseAt: at('03:02:00') },
};

const user: users.User = {
  username: 'ann',
  admin: false,
  disabled: false,
  createdAt: at('08:00:00'),
};
const grant: access.Grant = {
  username: 'ann',
  pattern: 'orders.*',
  rights: ['consume'],
  createdAt: at('08:00:30'),
};
const messageEnd: results.MessageEnd = {
  id: '7-1234',
  state: 'acked',
  contentType: 'application/json',
  result: 42,
};
const serviceToken: access.ServiceToken = {
  id: 'mS2dQ0s6R1yqgIhJtQm9aQ',
  name: 'shop',
  pattern: 'orders.*',
  rights: ['publish'],
  createdAt: at('08:01:00'),
  expiresAt: '2026-06-12T08:01:00.000Z',
};
const options = withDefaults(groupOptions);
const group = {
  id: 12,
  owner: 'ann',
  createdAt: at('08:05:00'),
  counts: {
    accepted: 1240,
    ready: 6,
    leased: 2,
    scheduled: 1,
    acked: 1230,
    dead: 1,
    expired: 0,
    dropped: 0,
  },
  bytes: 4096,
  rates: { inPerSecond: 12.5, outPerSecond: 12.1 },
  consumers: 2,
  paused: false,
  pending: false,
  oldestAt: at('08:59:58'),
};
const queue: queues.Queue = { ...group, name: 'orders', partition: 7, options };
const subscription: subscriptions.Subscription = {
  ...group,
  name: 'eu-created',
  options: { ...options, overflow: 'drop-oldest' },
  filter: 'shop/eu/*/created',
  filters: ['shop/eu/*/created'],
  start: 'latest',
  filling: false,
  seeking: false,
  partitions: [3],
};
const topic: topics.Topic = {
  name: 'shop',
  id: 13,
  owner: 'ann',
  createdAt: at('08:10:00'),
  partitions: [3],
  options: {
    retentionMs: 604_800_000,
    retentionBytes: 1_073_741_824,
    ttlMs: 0,
    dedupWindowMs: 300_000,
    private: false,
  },
  accepted: 89,
  kept: 89,
  bytes: 20_480,
  inPerSecond: 0.5,
  pending: false,
};
const nightly = { name: 'nightly', queue: 'orders', cron: '0 3 * * *', timezone: 'America/Lima' };
const schedule: schedules.Schedule = {
  ...nightly,
  id: 14,
  owner: 'ann',
  createdAt: at('07:00:00'),
  missed: 'once',
  paused: false,
  message: { contentType: 'application/json', payload: { kind: 'daily' } },
  lastRun: { at: at('08:00:00'), dueAt: at('08:00:00'), messageId: '7-1234' },
  nextAt: '2026-03-15T08:00:00.000Z',
  sent: 1,
  skipped: 0,
  pending: false,
};
const client: clients.MqttClient = {
  name: 'ann/lamp',
  user: 'ann',
  client: 'lamp',
  node: 'node1',
  from: '192.0.2.7:50312',
  connected: false,
  disconnectedAt: at('08:40:00'),
  persistent: true,
  inFlight: 0,
  waiting: 3,
  dropped: 0,
  filters: [{ filter: 'home/lamp/set', qos: 1 }],
  problems: [],
  why: ['It is not connected.'],
};
const cluster: nodes.Cluster = {
  id: '5f0c1d6e',
  coordinator: 'standalone',
  coordinatorReachable: true,
  controller: 'node1',
  partitionCount: 1,
  underReplicated: 0,
  nodes: [
    {
      name: 'node1',
      address: 'http://127.0.0.1:7470',
      version: '0.10.0',
      startedAt: at('07:59:00'),
      live: true,
      draining: false,
      leads: 2,
      replicas: 2,
      freeBytes: 53_687_091_200,
    },
  ],
  partitions: [
    {
      partition: 1,
      leader: 'node1',
      leaderEpoch: 4,
      replicas: [{ node: 'node1', inSync: true, lag: 0 }],
      minInSync: 1,
      highWatermark: 1240,
      logEnd: 1240,
    },
  ],
  storage: {
    kind: 'sqlite',
    bytes: 1_048_576,
    freeBytes: 53_687_091_200,
    full: false,
    durability: { synchronous: 'full' },
  },
};

/**
 * One example per request and response schema, by `$id`. The OpenAPI document shows it wherever the
 * schema is used.
 */
export const apiExamples = {
  Credentials: { username: 'ann', password: 'correct horse' } satisfies users.Credentials,
  ImportedUser: { username: 'door', passwordHash: `$7$101$${'A'.repeat(16)}$${'A'.repeat(86)}==` },
  User: user,
  AlteredUser: { ...user, endedTokens: 0 } satisfies users.AlteredUser,
  UserPage: { users: [user] } satisfies users.UserPage,
  UserPatch: { disabled: true } satisfies users.UserPatch,
  Tokens: {
    accessToken: 'eyJhbGciOiJFZERTQSJ9.…',
    refreshToken: 'c2Vzc2lvbi0x…',
    expiresAt: at('09:15:00'),
  } satisfies users.Tokens,
  RefreshRequest: { refreshToken: 'c2Vzc2lvbi0x…' },
  PasswordChange: {
    currentPassword: 'correct horse',
    newPassword: 'battery staple',
  } satisfies users.PasswordChange,
  CreateQueue: { name: 'orders', maxAttempts: 3 } satisfies queues.CreateQueue,
  Queue: queue,
  QueuePage: { queues: [queue], start: 0, total: 1 } satisfies queues.QueuePage,
  QueueOptionsPatch: { leaseMs: 120_000 } satisfies queues.QueueOptionsPatch,
  PurgeRequest: { scope: 'waiting' } satisfies queues.PurgeRequest,
  PurgeResult: { dropped: 9 } satisfies queues.PurgeResult,
  ConsumerList: {
    consumers: [
      { consumer: 'worker-1', user: 'ann', waiting: 0, leased: 2, leaseUntil: at('09:00:35') },
    ],
  } satisfies queues.ConsumerList,
  WorkerList: {
    workers: [
      {
        name: 'web-3:4127',
        consumer: 'ann',
        user: 'ann',
        process: 'web-3:4127',
        acks: 410,
        failures: 2,
        meanRunMs: 120,
        since: at('08:00:00'),
        lastAt: at('09:00:00'),
        hasLeft: false,
      },
    ],
  } satisfies queues.WorkerList,
  Stats: {
    cursor: '1773478800000-17',
    at: at('09:00:00'),
    node: {
      queues: 1,
      messages: 9,
      dead: 2,
      inPerSecond: 12.5,
      outPerSecond: 12.1,
      redeliveredPerSecond: 0.1,
      rssBytes: 104_857_600,
      programs: 2,
    },
    queues: [queue],
  } satisfies queues.Stats,
  GrantRequest: { rights: ['consume'] } satisfies access.GrantRequest,
  Grant: grant,
  AccessExplanation: {
    username: 'ann',
    action: 'send',
    decisions: [
      {
        kind: 'topic',
        name: 'fleet',
        allowed: true,
        rule: 'grant',
        sentence: 'A grant gives every user publish for fleet/%u/#.',
      },
    ],
  } satisfies access.AccessExplanation,
  GrantPage: { grants: [grant] } satisfies access.GrantPage,
  CreateServiceToken: {
    name: 'shop',
    pattern: 'orders.*',
    rights: ['publish'],
  } satisfies access.CreateServiceToken,
  NewServiceToken: { ...serviceToken, token: 'eyJhbGciOi…' } satisfies access.NewServiceToken,
  ServiceToken: serviceToken,
  ServiceTokenList: { tokens: [serviceToken] } satisfies access.ServiceTokenList,
  CreateTopic: { name: 'shop', retentionMs: 604_800_000 } satisfies topics.CreateTopic,
  Topic: topic,
  TopicPage: { topics: [topic] } satisfies topics.TopicPage,
  TopicOptionsPatch: { retentionMs: 2_592_000_000 } satisfies topics.TopicOptionsPatch,
  DefinedGroup: { name: 'orders', id: 12, owner: 'ann', partitions: [7], options },
  DefinedTopic: { name: 'shop', id: 13, owner: 'ann', partitions: [3], options: topic.options },
  UpdatePreview: {
    messages: { atLeast: 50, atMost: 50 },
    deadLetters: { atLeast: 0, atMost: 0 },
    warning: 'This change deletes 50 messages of the queue orders.',
  },
  PartitionContents: {
    partitions: [
      {
        partition: 1,
        queues: { names: ['orders'], total: 1, hidden: 2 },
        topics: { names: [], total: 0, hidden: 0 },
      },
    ],
  },
  TopicDeletion: {
    subscriptions: 2,
    hidden: 1,
    named: [{ name: 'eu-orders', owner: 'ann', messages: 6 }],
    isInUse: true,
    asOf: 15,
  } satisfies topics.TopicDeletion,
  TopicMessages: { messages: [{ ...published, offset: 88 }] } satisfies topics.TopicMessages,
  AddressPage: { rows: [], start: 0, total: 0, addresses: 0, incomplete: 'reading' },
  RouteExplanation: {
    address: 'shop/eu/created',
    receivers: [
      {
        kind: 'subscription',
        name: 'all',
        filter: 'shop/#',
        gets: true,
        cause: 'matches',
        sentence: 'The filter matches.',
      },
    ],
    notes: [],
  },
  PutSubscription: {
    filter: 'shop/eu/*/created',
    start: 'earliest',
  } satisfies subscriptions.PutSubscription,
  Subscription: subscription,
  SubscriptionPage: { subscriptions: [subscription] } satisfies subscriptions.SubscriptionPage,
  SubscriptionOptionsPatch: { maxAttempts: 3 } satisfies subscriptions.SubscriptionOptionsPatch,
  SeekRequest: { to: { time: at('08:30:00') } } satisfies { to: subscriptions.SubscriptionStart },
  SeekResult: { dropped: 0, again: 42, seeking: false } satisfies subscriptions.SeekResult,
  EndsRequest: { ids: ['7-1234', '7-1235'], waitMs: 10_000 } satisfies results.EndsRequest,
  MessageEnd: messageEnd,
  Job: messageEnd,
  FoundJob: { job: messageEnd },
  PrefixCount: { count: 1, leased: 1, examples: ['report-42/7'], below: 1235 },
  CopyRequest: { to: 'orders', ids: ['7-1234'] },
  CopyResults: { results: [{ id: '3-88', partition: 3, offset: 88, copies: 2, duplicate: false }] },
  CancelPrefixRequest: { prefix: 'report-42/' },
  CancelPrefixResult: { cancelled: 20, leased: 2 },
  CancelRequest: { dedupId: 'remind-42' },
  CancelResult: { cancelled: [{ id: '7-1234', wasLeased: false }] },
  MessageEnds: { ends: [messageEnd], refused: [] } satisfies results.MessageEnds,
  SendToQueue: {
    messages: [{ payload: { n: 1 }, key: 'order-42' }],
  } satisfies messages.SendMessages,
  PublishToTopic: {
    messages: [{ path: 'eu/orders/created', payload: { n: 1 } }],
  } satisfies messages.SendMessages,
  SendMessages: {
    messages: [
      { queue: 'orders', payload: { n: 1 }, ttlMs: 60_000 },
      { topic: 'shop', path: 'eu/orders/created', payload: { n: 1 } },
    ],
  } satisfies messages.SendMessages,
  SendResults: { results: [receipt] } satisfies messages.SendResults,
  ReceiveRequest: { max: 10, waitMs: 20_000 } satisfies messages.ReceiveRequest,
  EndedPoll: { ended: true },
  Deliveries: {
    messages: [{ ...message, payload: { n: 1 }, lease, attempt: 1, leaseUntil: at('09:00:35') }],
  } satisfies messages.Deliveries,
  SettleRequest: { ack: [lease] } satisfies messages.SettleRequest,
  SettleResults: { results: [{ outcome: 'acked' }] } satisfies messages.SettleResults,
  BrowsePage: {
    messages: [{ ...message, payload: { n: 1 }, state: 'ready', attempts: 0 }],
    looked: 1240,
  } satisfies messages.BrowsePage,
  RedriveRequest: { ids: ['7-1234'] },
  RetryRequest: { ids: ['7-1234'] },
  RetryResult: { retried: 1 },
  MatchesPage: { ids: ['7-1234'], looked: 40, unexamined: 0, newestAt: at('09:00:00') },
  DeleteMatchesRequest: {
    state: 'ready',
    search: 'json.project:88213',
    ids: ['7-1234'],
    newestAt: at('09:00:00'),
  },
  DeleteMatchesResult: { deleted: 1 },
  PostponeRequest: { search: 'json.project:88213', rate: '5/s', forMs: 3_600_000 },
  Postponement: {
    postponed: 10_560,
    ready: 440,
    rule: {
      by: 'ana',
      since: at('09:00:00'),
      until: at('10:00:00'),
      rate: '5/s',
      search: 'json.project:88213',
      count: 10_560,
      lastDueAt: at('09:35:12'),
      caughtUp: true,
      leftExpiring: 0,
      leftOverLimit: 0,
    },
  },
  RetryPostponedResult: { retried: 10_560, more: false },
  IncidentList: { incidents: [incident] },
  BrokerIncidents: {
    incidents: [{ group: { kind: 'queue', name: 'orders' }, ...incident }],
    total: 1,
    missingPartitions: 0,
  },
  BrokerCauses: {
    causes: [
      {
        id: '5f3a9c1e',
        kind: 'no_consumers',
        severity: 'warning',
        title: 'No consumers',
        advice: 'Start the workers.',
        facts: {},
        queues: 1,
        subscriptions: 0,
        messages: 9,
        affected: [
          {
            kind: 'queue',
            name: 'orders',
            severity: 'warning',
            problem: 'no_consumers',
            sentence: 'No consumers, 9 waiting.',
            paused: false,
            mayChange: true,
            messages: 9,
          },
        ],
      },
    ],
    total: 1,
    sampled: 0,
    missingPartitions: 0,
  },
  TakeBackRequest: { attempt: 1 },
  TakeBackResult: {
    consumer: 'mailer',
    attempt: 1,
    state: 'ready',
  } satisfies messages.TakeBackResult,
  FinishedPage: {
    messages: [{ ...message, payload: { n: 1 }, state: 'acked', endedAt: at('09:00:06') }],
    since: at('08:00:00'),
  },
  CorrectRequest: { messages: [{ payload: { card: 'new' } }] },
  CorrectResult: {
    id: '7-1240',
    partition: 7,
    offset: 1240,
    copies: 2,
  } satisfies messages.CorrectResult,
  RedriveResult: { redriven: 1 } satisfies messages.RedriveResult,
  MessageStatus: {
    ...message,
    payload: { n: 1 },
    groups: [{ kind: 'queue', name: 'orders', state: 'acked', attempts: 1 }],
  } satisfies messages.MessageStatus,
  FeedPage: {
    messages: [{ ...message, payload: { n: 1 }, queue: 'orders' }],
    cursor: 'f1-17',
    dropped: 0,
  } satisfies feeds.FeedPage,
  LatestMessages: {
    messages: [{ ...message, payload: { n: 1 }, queue: 'orders' }],
  } satisfies feeds.LatestMessages,
  FeedTicketRequest: { queue: 'orders' } satisfies feeds.FeedTicketRequest,
  FeedTicket: { ticket: 'q3JxWm0h…', expiresAt: at('08:01:30') } satisfies feeds.FeedTicket,
  CreateSchedule: {
    ...nightly,
    message: { payload: { kind: 'daily' } },
  } satisfies schedules.CreateSchedule,
  SchedulePatch: { paused: true } satisfies schedules.SchedulePatch,
  Schedule: schedule,
  ScheduleTimes: { nextTimes: ['08:00:00', '09:00:00', '10:00:00'].map(at) },
  SchedulePage: { schedules: [schedule] } satisfies schedules.SchedulePage,
  Receipt: receipt,
  MqttClient: client,
  MqttClientPage: { clients: [client], downNodes: [] } satisfies clients.MqttClientPage,
  DisconnectResult: { disconnected: true } satisfies clients.DisconnectResult,
  Cluster: cluster,
  ClusterEvents: {
    events: [
      {
        id: 'n1:mmq2x8w0:4',
        at: at('03:12:00'),
        node: 'n1',
        code: 'coordinator_back',
        level: 'info',
        text: 'ZooKeeper responds again, after 12 s.',
        facts: { seconds: 12 },
      },
    ],
    cursor: 'ZVt7Im4xIjpbIm1tcTJ4OHcwIiw1XX1d',
  } satisfies nodes.ClusterEvents,
  ClusterSettings: {
    closed: false,
    dropsAbsentQos0: false,
    historyMs: 3_600_000,
    historyBytes: 67_108_864,
    copies: 3,
    minInSync: 2,
  } satisfies nodes.ClusterSettings,
  ClusterSettingsPatch: { closed: false } satisfies nodes.ClusterSettingsPatch,
  KeyReplacement: {
    endedSessions: 3,
    endedTokens: [{ id: 'mS2dQ0s6R1yqgIhJtQm9aQ', username: 'ana', name: 'shop' }],
    keptTokens: [],
    olderTokens: [],
  } satisfies nodes.KeyReplacement,
  LeaderWish: { node: 'n2' } satisfies nodes.LeaderRequest,
  Health: { status: 'ok' } satisfies nodes.Health,
} as const;
