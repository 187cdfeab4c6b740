import { type Static, Type } from 'typebox';
import { limits } from '../limits.ts';
import { type HarmClass, harms } from '../shared/diagnosis/cause-harm-ranking.ts';
import { clientRows } from '../shared/diagnosis/client-causes.ts';
import { nodeRows } from '../shared/diagnosis/cluster/node-causes.ts';
import {
  Counter,
  component,
  exactObject,
  Instant,
  optionalBoolean,
  optionalInteger,
  optionalString,
} from './common-schemas.ts';

const count = (description: string) => Type.Integer({ minimum: 0, description });
const optionalCount = (description: string) => optionalInteger({ minimum: 0, description });

export const Severity = Type.Union(
  [Type.Literal('failure'), Type.Literal('warning'), Type.Literal('fine')],
  {
    description:
      '`fine` is no trouble: a wait or failures that the options allow, or dead letters older than an hour',
  },
);

const messageCounts = {
  messages: optionalCount(
    'The messages that the cause concerns. Absent if their number is unknown',
  ),
  retrying: optionalCount('For an error: the messages that wait for a retry'),
  lastAttempt: optionalCount(
    'For an error: the part of `retrying` whose next attempt is the last one',
  ),
  dead: optionalCount('For an error: the dead letters'),
  estimated: optionalBoolean({ description: 'true: the counts of messages come from a sample' }),
};

export const AffectedGroup = component('AffectedGroup', {
  kind: Type.Union([Type.Literal('queue'), Type.Literal('subscription')]),
  name: Type.String(),
  severity: Severity,
  problem: Type.String({
    description: 'The `cause` of the finding in its own verdict, such as `no_leader`',
  }),
  sentence: Type.String({ description: 'The effect of the cause on this queue or subscription' }),
  short: optionalString({
    description: 'In an incident: `sentence` without the words of the title',
  }),
  paused: Type.Boolean(),
  mayChange: Type.Boolean({ description: 'You may retry, redrive, pause and resume it' }),
  movedTo: optionalString({
    description:
      'The queue to which its dead letters have moved. They count in `messages`, not in `dead`',
  }),
  examinedAt: Type.Optional({
    ...Instant,
    description:
      'Set if the record of an incident has findings about this problem: the time of that sample. Its own verdict has them, with `compare` and `recorded`',
  }),
  ...messageCounts,
});
export type AffectedGroup = Static<typeof AffectedGroup>;

export const BrokerCause = component('BrokerCause', {
  id: Type.String({
    description:
      'The same on every node and at any time. `cause:ID` finds the messages of an error',
  }),
  kind: Type.String({
    description: `error, ${[...nodeRows, ...clientRows].map(({ cause }) => cause).join(', ')}, or a \`cause\` of a verdict. More may be added`,
  }),
  severity: Severity,
  title: Type.String({ description: 'The cause in a few words, without counts' }),
  details: Type.Optional(
    Type.Array(Type.String(), {
      description:
        'For a node or a link: what was measured, and the missing replicas. For devices and programs: the clients. For a topic: the effect',
    }),
  ),
  advice: Type.String({ description: 'Human-readable advice' }),
  facts: Type.Record(Type.String(), Type.Union([Type.String(), Type.Number()]), {
    description:
      'The names in the title, such as `node`, `peer`, `user`, `topic`, `host` or `budget`, and the metrics of an unhealthy node',
  }),
  queues: count('All affected queues, listed or not'),
  subscriptions: count('All affected subscriptions, listed or not'),
  ...messageCounts,
  affected: Type.Array(Type.Unsafe<AffectedGroup>(Type.Ref('AffectedGroup')), {
    description: 'The worst first',
  }),
});
export type BrokerCause = Static<typeof BrokerCause>;

export const CurrentIncident = component('CurrentIncident', {
  id: Type.String({
    description: 'The same on every node. It changes when incidents merge or split',
  }),
  harm: Type.Unsafe<HarmClass>({
    type: 'string',
    enum: [...harms],
    description:
      'The worst effect: the broker fails, messages are lost or refused, they are late, attempts fail, there is only a risk, `drop-oldest` drops messages, or none',
  }),
  title: Type.String({ description: 'The state of its queues, such as `Late`, or else its cause' }),
  summary: optionalString({
    description: 'The culprit in a few words. It has values and errors only if you may browse',
  }),
  since: Type.Optional({ ...Instant, description: 'The start, if it is known' }),
  queues: count('All affected queues, listed or not'),
  subscriptions: count('All affected subscriptions, listed or not'),
  causes: Type.Array(Type.Unsafe<BrokerCause>(Type.Ref('BrokerCause')), {
    description: "The causes, with this incident's queues only. The first explains the others",
  }),
});
export type CurrentIncident = Static<typeof CurrentIncident>;

export const BrokerCauses = component('BrokerCauses', {
  causes: Type.Array(Type.Unsafe<BrokerCause>(Type.Ref('BrokerCause')), {
    description: 'The worst first',
  }),
  incidents: Type.Optional(
    Type.Array(Type.Unsafe<CurrentIncident>(Type.Ref('CurrentIncident')), {
      description: 'With `byIncident`: the current incidents, the worst harm first',
    }),
  ),
  total: count('All causes or incidents, listed or not'),
  sampled: count(
    'The queues and subscriptions with too many errors to read them all. A rare cause may be missing',
  ),
  missingPartitions: {
    ...Counter,
    description: 'The partitions that did not respond. Their messages are not counted',
  },
});
export type BrokerCauses = Static<typeof BrokerCauses>;

export const BrokerCausesQuery = exactObject({
  cause: optionalString({
    pattern: '^[0-9a-f]{8}$',
    description: `Lists only the cause with this id, with all its queues and subscriptions instead of the worst ${limits.affectedListed}`,
    examples: ['5f3a9c1e'],
  }),
  byIncident: optionalBoolean({
    description: 'true: list `incidents`, and leave `causes` empty. Ignored with `cause`',
  }),
  nodesOnly: optionalBoolean({
    description:
      'true: list only nodes, links and disks, and ask no partition. A cut-off node serves this too',
  }),
  limit: optionalInteger({
    minimum: 1,
    maximum: limits.pageLimitMax,
    description: `The maximum number of causes to list. Default ${limits.causesListed}`,
  }),
});
export type BrokerCausesQuery = Static<typeof BrokerCausesQuery>;
