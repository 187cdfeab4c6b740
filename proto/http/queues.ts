import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { groupOptions } from '../options.ts';
import { Counter, exact, Instant, ListPlace, ListQuery, optionInputs, optionOutputs, QueueName } from './shared.ts';

export const QueueOptionsPatch = exact(optionInputs(groupOptions), { $id: 'QueueOptionsPatch' });
export type QueueOptionsPatch = Static<typeof QueueOptionsPatch>;
export const CreateQueue = exact({ name: QueueName, ...optionInputs(groupOptions) }, { $id: 'CreateQueue' });
export type CreateQueue = Static<typeof CreateQueue>;

export const Counts = exact(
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

/** What a queue and a subscription show of themselves. */
export const groupView = {
  name: Type.String(),
  id: Counter,
  owner: Type.String(),
  createdAt: Instant,
  counts: Counts,
  bytes: Counter,
  rates: exact({ inPerSecond: Type.Number(), outPerSecond: Type.Number() }),
  consumers: Counter,
  paused: Type.Boolean({ description: 'Nothing is handed out; what is leased may be settled' }),
  pending: Type.Boolean(),
  oldestAt: Type.Optional({
    ...Instant,
    description:
      'When the oldest message that has not ended was published. Told of one that is asked for, and in lists with `oldest=true`',
  }),
};

export const Queue = exact(
  { ...groupView, partition: Counter, options: exact(optionOutputs(groupOptions)) },
  { $id: 'Queue' },
);
export type Queue = Static<typeof Queue>;

/** Of a list of queues or subscriptions. */
export const listGroupsQuery = {
  oldest: Type.Optional(
    Type.Boolean({ description: 'true: also tells `oldestAt` of each, for which the node may have to read messages' }),
  ),
};

export const ListQueuesQuery = exact({
  owner: Type.Optional(Type.String({ maxLength: limits.usernameLengthMax, description: '`me` or a user name' })),
  prefix: Type.Optional(Type.String({ maxLength: limits.nameLengthMax })),
  sort: Type.Optional(
    Type.Union(
      [
        Type.Literal('name'),
        Type.Literal('depth'),
        Type.Literal('bytes'),
        Type.Literal('ready'),
        Type.Literal('leased'),
        Type.Literal('scheduled'),
        Type.Literal('dead'),
        Type.Literal('consumers'),
        Type.Literal('rate'),
        Type.Literal('in'),
        Type.Literal('out'),
      ],
      {
        description:
          'By name, by the messages that have not ended (depth) or their bytes, by those in one state, by consumers, or by messages a second: all (rate), in, or out',
      },
    ),
  ),
  order: Type.Optional(Type.Union([Type.Literal('asc'), Type.Literal('desc')])),
  ...listGroupsQuery,
  ...ListQuery,
});
export type ListQueuesQuery = Static<typeof ListQueuesQuery>;
export const QueuePage = exact({ queues: Type.Array(Type.Ref('Queue')), ...ListPlace }, { $id: 'QueuePage' });
export type QueuePage = { queues: Queue[] } & ListPlace;

export const DeleteQueueQuery = exact({ ifEmpty: Type.Optional(Type.Boolean()) });
export const PurgeRequest = exact(
  {
    scope: Type.Optional(
      Type.Union([Type.Literal('waiting'), Type.Literal('dead'), Type.Literal('all')], {
        description: 'waiting (default): ready, leased and scheduled; dead: dead letters',
      }),
    ),
  },
  { $id: 'PurgeRequest' },
);
export type PurgeRequest = Static<typeof PurgeRequest>;
export const PurgeResult = exact({ dropped: Counter }, { $id: 'PurgeResult' });
export type PurgeResult = Static<typeof PurgeResult>;

export const Consumer = exact(
  {
    consumer: Type.String(),
    user: Type.String(),
    waiting: Counter,
    leased: Counter,
    leaseUntil: Type.Optional(Instant),
  },
  { $id: 'Consumer' },
);
export type Consumer = Static<typeof Consumer>;
export const ConsumerList = exact({ consumers: Type.Array(Type.Ref('Consumer')) }, { $id: 'ConsumerList' });
export type ConsumerList = { consumers: Consumer[] };

export const StatsQuery = exact({
  scope: Type.Optional(Type.Union([Type.Literal('top'), Type.Literal('names')])),
  names: Type.Optional(
    Type.Array(QueueName, { maxItems: limits.pageLimitMax, description: 'repeatable; with scope=names' }),
  ),
  limit: Type.Optional(Type.Integer({ minimum: 1, maximum: limits.pageLimitMax })),
  cursor: Type.Optional(Type.String({ maxLength: 512 })),
  waitMs: Type.Optional(Type.Integer({ minimum: 0, maximum: limits.waitMsMax })),
});
export type StatsQuery = Static<typeof StatsQuery>;
export const Stats = exact(
  {
    cursor: Type.String(),
    at: Instant,
    node: exact({
      queues: Counter,
      messages: Counter,
      dead: Type.Integer({ minimum: 0, description: 'Dead letters of all queues and subscriptions' }),
      inPerSecond: Type.Number(),
      outPerSecond: Type.Number(),
      redeliveredPerSecond: Type.Number({ description: 'Deliveries of messages that had been delivered before' }),
      rssBytes: Counter,
      programs: Type.Optional(
        Type.Integer({ minimum: 0, description: 'Programs that use this node, besides the caller' }),
      ),
    }),
    queues: Type.Array(Type.Ref('Queue')),
  },
  { $id: 'Stats' },
);
export type Stats = Omit<Static<typeof Stats>, 'queues'> & { queues: Queue[] };
