import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { replicationFactorMax } from '../shared/replication-factor-rules.ts';
import { nodeNamePattern } from '../shared/text/pattern-descriptions.ts';
import {
  Counter,
  component,
  exactObject,
  Instant,
  oneOf,
  optionalBoolean,
  optionalInteger,
  optionalString,
} from './common-schemas.ts';

const optionalCount = (description: string) => optionalInteger({ minimum: 0, description });

const NodeProblem = exactObject({
  kind: Type.String({
    description:
      'store_hung, store_slow, node_pauses, link_flaps, clock_wrong or clocks_differ. More may be added',
  }),
  peer: optionalString({
    description: 'The other end of the link, or the node whose clock differs',
  }),
  waitedMs: optionalCount('The time for which the store has not responded'),
  databaseError: optionalString({
    description: "The error of the store's database server, while the node waits for it",
  }),
  writeMs: optionalCount('The usual write latency, or the length of a stall if `outages` is set'),
  othersMs: optionalCount('The usual write latency on the other nodes'),
  returnsInMs: optionalCount(
    'Set if the store is fast again: the time until its replicas are in sync again',
  ),
  aheadMs: optionalInteger({ description: 'How far the clock is ahead. Negative if it is behind' }),
  apartMs: optionalCount('The difference between the two clocks'),
  outages: optionalCount(
    'The number of the latest pauses, stalls of the store, or outages of the link',
  ),
  lostMs: optionalCount('Their total time'),
  withinMs: optionalCount('The time from the first of them to the last'),
});

const Expiry = exactObject({
  kind: Type.String({ description: 'certificate or token' }),
  usedBy: Type.String({ description: 'The option of the certificate, or a use of the token' }),
  validTo: Type.Optional(Instant),
  name: optionalString({ description: 'The name of the token, unless it was deleted' }),
  user: optionalString(),
});

const CatchUp = exactObject({
  remainingBytes: optionalCount(
    'An estimate of the bytes that it must still copy; absent if unknown',
  ),
  totalBytes: optionalCount('The remaining and the copied bytes together; absent if unknown'),
  stalledMs: Type.Integer({
    minimum: 0,
    description: 'The time since the remaining bytes last fell to a new low',
  }),
  stopped: Type.Optional(
    oneOf(
      ['paused', 'diverged'],
      'The reason why it copies nothing. paused: its disk lacks the space. diverged: it has confirmed entries that its leader lacks',
    ),
  ),
  divergedFrom: optionalCount(
    'The offset from which it and its leader both have confirmed entries that the other lacks',
  ),
});

const Disk = exactObject({
  totalBytes: Counter,
  freeBytes: { ...Counter, description: 'The free space that the file system reports' },
  reusableBytes: { ...Counter, description: "The free space inside the store's files" },
  usedBytes: { ...Counter, description: "The size of the store's contents" },
  isBelowFloor: optionalBoolean({
    description: 'A database server lacks the free space for its own logs',
  }),
  hasBinaryLog: optionalBoolean({ description: 'MySQL or MariaDB writes a binary log to it' }),
  binaryLogBytes: optionalCount('The size of that log; absent if unknown'),
});

const spaceUnknown = optionalString({
  description: 'The reason why `freeBytes` is absent, if the store gives one',
});

export const Cluster = component('Cluster', {
  id: Type.String(),
  node: optionalString({ description: 'The node whose view this is' }),
  coordinator: Type.String({ description: '`standalone`, or the scheme of its URL' }),
  coordinatorReachable: Type.Boolean({
    description:
      'While it is unreachable, a partition refuses sends if a node with one of its replicas fails',
  }),
  coordinatorServers: Type.Optional(
    Type.Array(
      exactObject({
        address: optionalString({ description: 'Only for admins' }),
        up: Type.Boolean(),
      }),
      {
        description: 'The servers of ZooKeeper, if there are several',
      },
    ),
  ),
  controller: optionalString({ description: 'The node that elects leaders and places replicas' }),
  featureLevel: optionalInteger({
    minimum: 1,
    description: 'Rises when all nodes offer a higher level',
  }),
  /** Number of data partitions. The SDK needs it to compute the partition of a queue. */
  partitionCount: Counter,
  copies: optionalInteger({
    minimum: 0,
    description:
      'Replicas that each partition should have. A node that is down counts until it is drained',
  }),
  underReplicated: Type.Integer({
    minimum: 0,
    description:
      'Partitions that lack an in-sync replica, or a leader. The new replica of a move counts too',
  }),
  openMoves: optionalCount(
    'Partitions whose replicas are moving. Absent while a partition has no leader',
  ),
  refusingSends: optionalInteger({
    minimum: 0,
    description:
      'Data partitions that refuse sends because they have no leader, too few live replicas or no disk space',
  }),
  nodes: Type.Array(
    exactObject({
      name: Type.String(),
      address: Type.String({
        description: 'The last known URL for clients; empty if none is known',
      }),
      advertised: optionalString({
        description: 'Its `--advertise`: a further URL for clients, as from outside its network',
      }),
      version: Type.String(),
      zone: optionalString({
        description: 'Its `--zone`, or its last one while it is down; absent if it has none',
      }),
      featureLevel: optionalInteger({
        minimum: 1,
        description: 'The highest feature level that the node offers; absent while it is down',
      }),
      startedAt: Type.Optional(Instant),
      live: Type.Boolean({ description: 'It responds to the node whose view this is' }),
      stopped: Type.Optional(
        Type.Boolean({ description: 'It is not live, and has announced that it stops' }),
      ),
      waiting: optionalString({
        description: 'The reason why it has not joined although it runs, and the steps to fix that',
      }),
      cutOff: Type.Optional(
        Type.Boolean({ description: 'It reports that it is cut off, and serves no clients' }),
      ),
      unreachable: Type.Optional(
        Type.Array(Type.String(), {
          description: 'The nodes that it cannot hear or call, by its own report',
        }),
      ),
      draining: Type.Boolean({ description: 'Its leaders and replicas move to other nodes' }),
      leads: Type.Integer({ minimum: 0, description: 'Partitions that it leads' }),
      replicas: Type.Integer({ minimum: 0, description: 'Partitions of which it has a replica' }),
      movedReplicas: optionalCount(
        'Replicas that have moved away and that it has not deleted yet; absent if unknown',
      ),
      freeBytes: optionalInteger({
        minimum: 0,
        description: 'Free space in its store; absent if unknown',
      }),
      spaceUnknown,
      disk: Type.Optional({ ...Disk, description: 'The disk of its store; absent if unknown' }),
      usedUpBudgets: Type.Optional(
        Type.Array(Type.String(), {
          description: 'Its memory budgets that refuse calls; absent if there are none',
        }),
      ),
      overloaded: Type.Optional(Type.Boolean({ description: 'It refuses sends for lack of CPU' })),
      lacksCoordinator: Type.Optional(Type.Boolean({ description: 'It cannot reach ZooKeeper' })),
      expiries: Type.Optional(
        Type.Array(Expiry, {
          description:
            'Its certificates and tokens that end soon. Only admins and its user see a token',
        }),
      ),
      problems: Type.Optional(
        Type.Array(NodeProblem, {
          description: 'Its store, clock, pauses and links, if they are a problem',
        }),
      ),
      intermittent: Type.Optional(
        Type.Boolean({
          description: 'It is not live, but repeated pauses or a flapping link explain that',
        }),
      ),
    }),
    {
      description:
        'All nodes of the cluster. Any node serves every request. The SDK uses them all beside the address it was given, and refreshes the list periodically and when a node fails. It never sends its token to a less protected address: not from https to http, and not from loopback to the network. Before you send credentials to one of these addresses, check that its /healthz shows the same cluster and timeline in the header `Chasqui-Broker` as this response',
    },
  ),
  bridged: Type.Optional(
    Type.Array(Type.String(), { description: 'The nodes that only its peers can reach' }),
  ),
  partitions: Type.Array(
    exactObject({
      partition: Counter,
      leader: Type.String({ description: 'Empty: none at the moment' }),
      leaderEpoch: Counter,
      replicas: Type.Array(
        exactObject({
          node: Type.String(),
          inSync: Type.Boolean(),
          lag: optionalInteger({
            minimum: 0,
            description: 'Entries that the replica lags behind; absent if unknown',
          }),
          catchUp: Type.Optional({
            ...CatchUp,
            description: 'The progress of a replica that is not in sync; absent if unknown',
          }),
        }),
      ),
      target: Type.Optional(
        Type.Array(Type.String(), {
          description: 'The nodes that will have its replicas after the running move',
        }),
      ),
      divergedAfterMove: Type.Optional(
        Type.Array(Type.String(), {
          description:
            'The nodes that keep a moved replica, because it has confirmed entries that the leader lacks',
        }),
      ),
      minInSync: Counter,
      tooFewCopies: Type.Optional(
        Type.Boolean({
          description: 'Too few replicas respond to its leader to confirm a message',
        }),
      ),
      highWatermark: Counter,
      logEnd: Counter,
    }),
  ),
  storage: exactObject({
    kind: Type.String(),
    bytes: Counter,
    freeBytes: Type.Optional(Counter),
    spaceUnknown,
    full: Type.Boolean({
      description: 'Sends are refused with storage_full. The remaining space is kept for acks',
    }),
    durability: Type.Record(Type.String(), Type.String(), {
      description:
        'Durability settings of the store; "weak" lists the settings that may lose confirmed messages',
    }),
  }),
});
export type Cluster = Static<typeof Cluster>;

const settings = {
  closed: Type.Boolean({
    description: 'New queues, topics and subscriptions are private, and creating one needs a grant',
  }),
  dropsAbsentQos0: Type.Boolean({
    description: 'The session of an offline MQTT client keeps no QoS 0 messages',
  }),
  historyMs: Type.Optional(
    Type.Integer({
      minimum: limits.historyMsMin,
      maximum: limits.historyMsMax,
      description: 'How long finished messages are kept. It is also the default of keepResultsMs',
    }),
  ),
  historyBytes: Type.Optional(
    Type.Integer({
      minimum: limits.historyBytesMin,
      maximum: limits.historyBytesMax,
      description: 'The maximum size of finished messages in each partition',
    }),
  ),
  copies: optionalInteger({
    minimum: 1,
    maximum: replicationFactorMax,
    description:
      'The replication factor: the number of replicas of each partition. It can only rise, up to the number of running nodes',
  }),
};
const names = exactObject({
  count: Counter,
  names: Type.Array(Type.String(), { maxItems: limits.publicNamesMax }),
});

export const ClusterSettings = component('ClusterSettings', {
  ...settings,
  minInSync: optionalInteger({
    minimum: 1,
    description:
      'The number of replicas that must have a message before it is confirmed. When the replication factor is raised to three or more, 1 rises to 2 in each partition that has its new replicas',
  }),
  stillPublic: Type.Optional({
    ...exactObject({ queues: names, topics: names, subscriptions: names }),
    description: 'What every user may still use. Absent unless the broker is closed',
  }),
});
export type ClusterSettings = Static<typeof ClusterSettings>;
export const ClusterSettingsPatch = component(
  'ClusterSettingsPatch',
  Type.Partial(exactObject(settings)).properties,
);
export type ClusterSettingsPatch = Static<typeof ClusterSettingsPatch>;

export const NodeName = Type.String({
  pattern: nodeNamePattern,
  description: 'Name of a node',
  examples: ['n2'],
});

export const LeaderRequest = component('LeaderWish', { node: NodeName });
export type LeaderRequest = Static<typeof LeaderRequest>;

export const ClusterEventsQuery = exactObject({
  cursor: optionalString({
    maxLength: 8_192,
    description: 'The cursor of the last response, to get only newer events. Any node accepts it',
  }),
});
export type ClusterEventsQuery = Static<typeof ClusterEventsQuery>;

export const ClusterEvents = component('ClusterEvents', {
  events: Type.Array(
    exactObject({
      id: Type.String({ description: 'Nodes that report the same occurrence give it the same id' }),
      at: Instant,
      node: Type.String({ description: 'The node that reports it' }),
      code: Type.String({ description: 'Stable; the events page of the documentation lists them' }),
      level: Type.String({ description: '`info`, `warn` or `error`' }),
      text: Type.String({ description: 'A human-readable description' }),
      facts: Type.Record(Type.String(), Type.Union([Type.String(), Type.Number()]), {
        description: 'The values in the text, by name',
      }),
    }),
    { description: 'Oldest first' },
  ),
  cursor: Type.String(),
});
export type ClusterEvents = Static<typeof ClusterEvents>;

const tokenList = (description: string) =>
  Type.Array(exactObject({ id: Type.String(), username: Type.String(), name: Type.String() }), {
    description,
  });

export const KeyReplacement = component('KeyReplacement', {
  endedSessions: Type.Integer({
    minimum: 0,
    description: "Login sessions that have ended, including the caller's",
  }),
  endedTokens: tokenList(
    'Signed service tokens. They are deleted, and their users must create new ones',
  ),
  keptTokens: tokenList('Short service tokens. They still work'),
  olderTokens: tokenList(
    'Service tokens from before feature level 5, whose form is not stored. They stay listed, but only those that begin with `cq_` still work',
  ),
});
export type KeyReplacement = Static<typeof KeyReplacement>;

export const Health = component('Health', {
  status: Type.Union([Type.Literal('ok'), Type.Literal('unavailable')]),
  reason: optionalString(),
  waiting: Type.Optional(
    Type.Boolean({ description: 'The node has not joined its cluster, and may need an operator' }),
  ),
  warning: optionalString({ description: 'A problem that does not stop the node from serving' }),
});
export type Health = Static<typeof Health>;
