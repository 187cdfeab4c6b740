import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { groupOptions } from '../options.ts';
import { causes } from '../shared/diagnosis/groups/verdict.ts';
import { groupSorts } from '../shared/text/search/list-sort-and-filter.ts';
import { Severity } from './broker-causes.ts';
import {
  Counter,
  component,
  Duplicates,
  exactObject,
  Instant,
  ListQuery,
  oneOf,
  optionalBoolean,
  optionalInteger,
  optionalString,
  optionInputs,
  optionOutputs,
  overviewQuery,
  PartialPagePosition,
  QueueName,
  Traffic,
} from './common-schemas.ts';
import { publicRuleFields } from './search-matches.ts';

export const QueueOptionsPatch = component('QueueOptionsPatch', optionInputs(groupOptions));
export type QueueOptionsPatch = Static<typeof QueueOptionsPatch>;
export const CreateQueue = component('CreateQueue', {
  name: QueueName,
  ...optionInputs(groupOptions),
});
export type CreateQueue = Static<typeof CreateQueue>;

export const MessageCounts = exactObject(
  {
    accepted: Counter,
    ready: Counter,
    leased: Counter,
    scheduled: Counter,
    acked: Counter,
    dead: Counter,
    expired: Counter,
    dropped: Counter,
  },
  { $id: 'Counts', description: 'accepted is the sum of all the others, exactly.' },
);

export const Verdict = Type.Array(
  exactObject({
    cause: Type.String({
      description: `${causes.join(', ')}. More may be added`,
    }),
    severity: Severity,
    allowWith: optionalString({
      description: 'The option that declares this trouble normal, such as `--late-after 1h`',
    }),
    since: Type.Unsafe<string | null>({
      type: ['string', 'null'],
      description: 'An instant, or null if unknown',
    }),
    facts: Type.Record(Type.String(), Type.Union([Type.String(), Type.Number()])),
    sentence: Type.String(),
    details: Type.Optional(
      Type.Array(Type.String(), { description: 'The sentences that follow the first one' }),
    ),
  }),
  {
    examples: [
      [
        {
          cause: 'paused',
          severity: 'warning',
          since: '2030-01-31T12:00:00.000Z',
          facts: { ready: 9 },
          sentence: 'Paused, 9 waiting.',
        },
      ],
    ],
  },
);

/** The response fields that queues and subscriptions share. */
export const groupFields = {
  name: Type.String(),
  id: Counter,
  owner: Type.String(),
  createdAt: Instant,
  counts: MessageCounts,
  retrying: Type.Optional({
    ...Counter,
    description: 'The part of `counts.scheduled` that waits for a retry',
  }),
  postponed: Type.Optional({
    ...Counter,
    description: 'The part of `counts.scheduled` that was postponed',
  }),
  postponedEarlier: Type.Optional({
    ...Counter,
    description: 'The part of `postponed` that waits under earlier rules. Absent if there is none',
  }),
  runnable: Type.Optional({
    ...Counter,
    description:
      'The part of `postponed` that its rule would let an idle worker have now. Absent without `postponed`',
  }),
  postponeRule: Type.Optional(
    exactObject(publicRuleFields, { description: 'Its search is at `GET …/postponement`' }),
  ),
  bytes: Counter,
  rates: exactObject({ inPerSecond: Type.Number(), outPerSecond: Type.Number() }),
  duplicates: Type.Optional(Duplicates),
  sendToAck: Type.Optional(
    exactObject(
      { medianMs: Counter, p99Ms: Counter },
      { description: 'The latency from send to ack of recent messages' },
    ),
  ),
  consumers: Counter,
  paused: Type.Boolean({ description: 'Delivery is paused. Existing leases can still be settled' }),
  pending: Type.Boolean(),
  foreign: optionalBoolean({
    description: 'true: another user owns it, and has neither shared it nor given you a grant',
  }),
  webhookSetBy: optionalString({ description: 'The user who set the URL of the webhook' }),
  tokenOutdated: optionalBoolean({
    description: 'true: the webhook stops with your older token. Set its URL again',
  }),
  deadToOutdated: optionalBoolean({
    description: 'true: `deadTo` has stopped, or stops with your older token. Set it again',
  }),
  webhookHeaderNames: Type.Optional(
    Type.Array(Type.String(), { description: 'Only if you may set the webhook' }),
  ),
  webhookStopped: Type.Optional(
    exactObject(
      { owner: Type.String(), setBy: optionalString(), endedToken: optionalString() },
      {
        description:
          'The webhook pushes nothing, because `setBy` or else `owner` lacks the permission',
      },
    ),
  ),
  why: Type.Optional(Verdict),
  traffic: Type.Optional(Traffic),
  oldestAt: Type.Optional({
    ...Instant,
    description:
      'When the oldest unsettled message was published. Lists include it only with `oldest=true`',
  }),
  readySince: Type.Optional({
    ...Instant,
    description:
      'When the oldest ready message became ready. It comes with `oldestAt`, if a message is ready',
  }),
  meanRunMs: Type.Optional({
    ...Counter,
    description: 'The mean time from a delivery to its end, of the latest jobs',
  }),
};

export const Queue = component('Queue', {
  ...groupFields,
  partition: Counter,
  options: exactObject(optionOutputs(groupOptions)),
});
export type Queue = Static<typeof Queue>;

/** The query fields that lists of queues and of subscriptions share. */
export const listGroupsQuery = {
  sort: Type.Optional(
    oneOf(
      [...groupSorts],
      'depth and bytes: unsettled messages. ready, leased, scheduled, dead: messages in that state. in, out, and rate for both: messages per second. trouble: the worst cause of `why`, then the backlog. severity: failures, then warnings, then the rest, each by name. oldest: the age of the oldest message',
    ),
  ),
  ...overviewQuery,
  why: optionalBoolean({
    description:
      'true: include `why` and `oldestAt`, and respond even if partitions have no leader. `search`, `seconds`, `sort=trouble` and `sort=severity` imply it',
  }),
  oldest: optionalBoolean({
    description: 'true: include `oldestAt`. The node may have to read messages for it',
  }),
};

export const ListQueuesQuery = exactObject({
  owner: optionalString({
    maxLength: limits.usernameLengthMax,
    description: '`me` or a user name',
  }),
  prefix: optionalString({ maxLength: limits.nameLengthMax }),
  ...listGroupsQuery,
  ...ListQuery,
});
export type ListQueuesQuery = Static<typeof ListQueuesQuery>;
export const QueuePage = component('QueuePage', {
  queues: Type.Array(Type.Ref('Queue')),
  ...PartialPagePosition,
});
export type QueuePage = { queues: Queue[] } & PartialPagePosition;

export const DeleteQueueQuery = exactObject({ ifEmpty: optionalBoolean() });
export const PurgeRequest = component('PurgeRequest', {
  scope: Type.Optional(
    oneOf(
      ['waiting', 'dead', 'all'],
      'waiting (default): ready, leased and scheduled; dead: dead letters',
    ),
  ),
});
export type PurgeRequest = Static<typeof PurgeRequest>;
export const PurgeResult = component('PurgeResult', { dropped: Counter });
export type PurgeResult = Static<typeof PurgeResult>;

const attemptCounts = {
  acks: Counter,
  failures: { ...Counter, description: 'Failed attempts, including leases that ran out' },
  meanRunMs: optionalInteger({
    minimum: 0,
    description: 'The mean time from a delivery to its end',
  }),
  since: { ...Instant, description: 'When the counts began. They are in the memory of the leader' },
};

export const Consumer = component('Consumer', {
  consumer: Type.String(),
  user: Type.String(),
  waiting: Counter,
  leased: Counter,
  leaseUntil: Type.Optional(Instant),
  ...Type.Partial(Type.Object(attemptCounts)).properties,
  processes: Type.Optional(
    Type.Array(Type.String(), {
      description:
        'host:pid of each process that reports it. The counts and this field need permission to read messages',
    }),
  ),
});
export type Consumer = Static<typeof Consumer>;
export const ConsumerList = component('ConsumerList', {
  consumers: Type.Array(Type.Ref('Consumer')),
});
export type ConsumerList = { consumers: Consumer[] };

export const WorkerInfo = component('WorkerInfo', {
  name: Type.String({
    description: 'The name that the program chose, or else `process`, or else the user',
  }),
  consumer: Type.String(),
  user: Type.String(),
  process: optionalString({ description: 'host:pid' }),
  ...attemptCounts,
  lastAt: { ...Instant, description: 'The end of the last attempt, or now if there was none' },
  hasLeft: Type.Boolean({
    description: 'The worker does not wait, has no lease, and has ended no attempt for 5 s',
  }),
});
export type WorkerInfo = Static<typeof WorkerInfo>;
export const WorkerList = component('WorkerList', { workers: Type.Array(Type.Ref('WorkerInfo')) });
export type WorkerList = { workers: WorkerInfo[] };

export const StatsQuery = exactObject({
  scope: Type.Optional(oneOf(['top', 'names'])),
  names: Type.Optional(
    Type.Array(QueueName, {
      maxItems: limits.pageLimitMax,
      description: 'repeatable; with scope=names',
    }),
  ),
  limit: optionalInteger({ minimum: 1, maximum: limits.pageLimitMax }),
  cursor: optionalString({ maxLength: 512 }),
  seconds: overviewQuery.seconds,
  waitMs: optionalInteger({ minimum: 0, maximum: limits.waitMsMax }),
});
export type StatsQuery = Static<typeof StatsQuery>;
export const Stats = component('Stats', {
  cursor: Type.String(),
  at: Instant,
  node: exactObject({
    queues: Counter,
    messages: Counter,
    dead: Type.Integer({ minimum: 0, description: 'Dead letters of all queues and subscriptions' }),
    inPerSecond: Type.Number(),
    outPerSecond: Type.Number(),
    redeliveredPerSecond: Type.Number({
      description: 'Deliveries of messages that had been delivered before',
    }),
    rssBytes: Counter,
    topics: optionalInteger({ description: 'With `seconds`' }),
    subscriptions: optionalInteger({ description: 'With `seconds`' }),
    missingPartitions: optionalInteger({
      description: 'With `seconds`: leaderless partitions, which the totals omit',
    }),
    fullQuotas: Type.Optional(
      Type.Array(exactObject({ user: Type.String(), sentence: Type.String() }), {
        description:
          'Full byte quotas: your own, and for an admin up to 100. Absent if there are none',
      }),
    ),
    droppedPublishes: Type.Optional(
      Type.Array(exactObject({ user: Type.String(), sentence: Type.String() }), {
        description:
          'MQTT publishes refused in the last five minutes, by user and node: your own, and for an admin up to 100',
      }),
    ),
    traffic: Type.Optional(Traffic),
    programs: optionalInteger({
      minimum: 0,
      description: 'Programs that use this node, besides the caller',
    }),
  }),
  queues: Type.Array(Type.Ref('Queue')),
});
export type Stats = Omit<Static<typeof Stats>, 'queues'> & { queues: Queue[] };
