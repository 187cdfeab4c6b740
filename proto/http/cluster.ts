import { type Static, Type } from 'typebox';
import { Counter, exact, Instant } from './shared.ts';

export const Cluster = exact(
  {
    id: Type.String(),
    coordinator: Type.String({ description: '`standalone`, or the scheme of its URL' }),
    coordinatorReachable: Type.Boolean({
      description: 'Without it everything goes on as it is, but nothing is repaired when something fails',
    }),
    controller: Type.Optional(Type.String({ description: 'The node that decides who leads what' })),
    featureLevel: Type.Optional(
      Type.Integer({ minimum: 1, description: 'Rises when all nodes offer a higher level. Absent from older nodes' }),
    ),
    /** Data partitions: the SDK computes where a queue lives. */
    partitionCount: Counter,
    underReplicated: Type.Integer({ minimum: 0, description: 'Partitions that lack a copy in sync, or a leader' }),
    refusingSends: Type.Optional(
      Type.Integer({
        minimum: 0,
        description:
          'Of the data partitions: those that take no messages now, for they have no leader, too few copies that answer, or no room. Absent from older nodes',
      }),
    ),
    nodes: Type.Array(
      exact({
        name: Type.String(),
        address: Type.String({ description: 'Where clients reach it; empty when it does not answer' }),
        version: Type.String(),
        featureLevel: Type.Optional(
          Type.Integer({
            minimum: 1,
            description: 'The highest feature level that the node offers; absent while it is down',
          }),
        ),
        startedAt: Type.Optional(Instant),
        live: Type.Boolean(),
        draining: Type.Boolean({ description: 'It gives up what it leads and keeps' }),
        leads: Type.Integer({ minimum: 0, description: 'Partitions' }),
        replicas: Type.Integer({ minimum: 0, description: 'Partitions of which it has a copy' }),
        freeBytes: Type.Optional(
          Type.Integer({ minimum: 0, description: 'What its store can still take; absent where that is not known' }),
        ),
      }),
      {
        description:
          'All nodes of the cluster, this one among them; any of them serves everything. A client that was given one address uses all of these from then on, in turn, asks for the list again now and then and when one of them is lost, and keeps the address it was given. It sends its token to no address that is less protected than the one it was given: not to http where it was given https, not to the network where it was given a loopback address',
      },
    ),
    partitions: Type.Array(
      exact({
        partition: Counter,
        leader: Type.String({ description: 'Empty: none at the moment' }),
        leaderEpoch: Counter,
        replicas: Type.Array(
          exact({
            node: Type.String(),
            inSync: Type.Boolean(),
            lag: Type.Optional(
              Type.Integer({ minimum: 0, description: 'Entries that its disk lacks; absent where that is not known' }),
            ),
          }),
        ),
        target: Type.Optional(Type.Array(Type.String(), { description: 'Where its replicas move' })),
        minInSync: Counter,
        highWatermark: Counter,
        logEnd: Counter,
      }),
    ),
    storage: exact({
      kind: Type.String(),
      bytes: Counter,
      freeBytes: Type.Optional(Counter),
      full: Type.Boolean({ description: 'Sends are refused with storage_full; what is left is for settlements' }),
      durability: Type.Record(Type.String(), Type.String(), {
        description: 'Settings of the store as it reports them; "weak": those that may lose what was confirmed',
      }),
    }),
  },
  { $id: 'Cluster' },
);
export type Cluster = Static<typeof Cluster>;

export const NodeName = Type.String({
  pattern: '^[A-Za-z0-9._-]{1,64}$',
  description: 'Name of a node',
  examples: ['n2'],
});

export const LeaderWish = exact({ node: NodeName }, { $id: 'LeaderWish' });
export type LeaderWish = Static<typeof LeaderWish>;

export const ClusterEventsQuery = exact({
  cursor: Type.Optional(
    Type.String({
      maxLength: 8_192,
      description: 'Of the last answer: gives what has happened since. Any node takes it',
    }),
  ),
});
export type ClusterEventsQuery = Static<typeof ClusterEventsQuery>;

export const ClusterEvents = exact(
  {
    events: Type.Array(
      exact({
        id: Type.String({ description: 'Nodes that report the same occurrence give it the same id' }),
        at: Instant,
        node: Type.String({ description: 'The node that reports it' }),
        code: Type.String({ description: 'Stable; the events page of the documentation lists them' }),
        level: Type.String({ description: '`info`, `warn` or `error`' }),
        text: Type.String({ description: 'What happened, for a person' }),
        facts: Type.Record(Type.String(), Type.Union([Type.String(), Type.Number()]), {
          description: 'The values in the text, by name',
        }),
      }),
      { description: 'Oldest first' },
    ),
    cursor: Type.String(),
  },
  { $id: 'ClusterEvents' },
);
export type ClusterEvents = Static<typeof ClusterEvents>;

export const Health = exact(
  {
    status: Type.Union([Type.Literal('ok'), Type.Literal('unavailable')]),
    reason: Type.Optional(Type.String()),
    warning: Type.Optional(Type.String({ description: 'It serves, and something is wrong all the same' })),
  },
  { $id: 'Health' },
);
export type Health = Static<typeof Health>;
