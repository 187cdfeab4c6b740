import { type Static, Type } from 'typebox';
import {
  Counter,
  Duplicates,
  exactObject,
  Instant,
  optionalBoolean,
  optionalString,
} from './common-schemas.ts';
import { Verdict } from './queues.ts';

/** `GET /v1/queues/{name}/why` */
export const WhyQuery = exactObject({
  compare: optionalBoolean({
    description:
      'true: add `causes` to the reasons `failing` and `dead_letters`, and `findings` to a wait. The node reads a sample of messages',
  }),
  recorded: optionalBoolean({
    description:
      'true, with `compare`: take the comparison from the record of the present incident, and read a sample only if there is none. Use it to poll, or to ask about many queues',
  }),
});
export type WhyQuery = Static<typeof WhyQuery>;

const SharedValue = exactObject({
  search: Type.String({
    description: 'The search that selects the failed messages with this value',
  }),
  failed: { ...Counter, description: 'The compared failed messages that have it' },
  acked: { ...Counter, description: 'The compared successes that have it' },
  sentence: Type.String(),
});

const SickWorker = exactObject({
  name: Type.String({ description: 'The name that the program chose, or host:pid, or a host' }),
  processes: Counter,
  failures: { ...Counter, description: 'The failed attempts with this cause' },
  attempts: Counter,
  others: exactObject({ workers: Counter, failures: Counter, attempts: Counter }),
  since: { ...Instant, description: 'When the counts began' },
  isFailing: Type.Boolean({ description: 'false: the worker has left or recovered' }),
  sentence: Type.String(),
});

const FailureCause = exactObject({
  id: Type.String({ description: 'The search `cause:ID` selects the messages' }),
  error: Type.String({ description: 'The errors in one line, with # where they differ' }),
  count: { ...Counter, description: 'The dead letters, or the messages that wait for a retry' },
  isEstimate: Type.Boolean({ description: 'true: `count` is estimated from a sample' }),
  sentence: Type.String(),
  compared: exactObject({ failed: Counter, acked: Counter, isSample: Type.Boolean() }),
  shared: Type.Array(SharedValue, { description: 'Empty if chance would explain every pattern' }),
  workers: Type.Array(SickWorker, {
    description: 'The workers that failed far more often than the others',
  }),
  succeedsAgain: Type.Optional(
    Type.Boolean({
      description:
        'true: there is evidence that a retry or a redrive of these messages would succeed now',
    }),
  ),
  note: optionalString({ description: 'A remark on a comparison without a result' }),
});

const causes = Type.Array(FailureCause, {
  description: 'The most common causes. Absent without permission to read the messages',
});

const WaitFinding = exactObject({
  kind: Type.String({
    description:
      'priority: the jobs from `priority` upwards starve the others, which `search` selects. flood or slow: `search` selects the culprits. worker: the slow jobs are those of one worker or host, or `workers` finish no job. alike: no kind of message explains the change. uncompared: there was nothing to compare with. More may be added',
  }),
  state: Type.String({ description: 'The state of the counted messages: ready or leased' }),
  search: optionalString({
    description: 'The search that selects the messages which the sentence names',
  }),
  having: Type.Optional({ ...Counter, description: 'The counted messages that match `search`' }),
  of: { ...Counter, description: 'The counted messages' },
  isSample: Type.Boolean({ description: 'false: all messages in the state were counted' }),
  goesOn: optionalBoolean({ description: 'true: the messages of a flood still arrive' }),
  isAlone: optionalBoolean({ description: 'true: no other message waits behind a flood' }),
  priority: Type.Optional({
    ...Counter,
    description: 'The lowest priority of the jobs that starve the others',
  }),
  othersPriority: Type.Optional({
    ...Counter,
    description:
      'For a culprit in a queue that uses priorities: the lowest priority of the other messages',
  }),
  isUrgent: optionalBoolean({
    description: 'true: nearly all messages of a culprit have a priority above `othersPriority`',
  }),
  slots: Type.Optional({
    ...Counter,
    description: 'For slow jobs: the jobs that the workers run at once',
  }),
  runMs: Type.Optional({ ...Counter, description: 'The time that one of the slow jobs takes' }),
  workers: Type.Optional(
    Type.Array(Type.String(), { description: 'Up to ten workers that have jobs and finish none' }),
  ),
  sender: optionalString({ description: 'The user who sent most of a flood' }),
  sentence: Type.String(),
});

const findings = Type.Array(WaitFinding, {
  description: 'The strongest first. Absent without permission to read the messages',
});

/** The fields of an `Incident`. */
export const incidentFields = {
  kind: Type.String({ description: 'late or failing. More may be added' }),
  since: Instant,
  until: Type.Optional({ ...Instant, description: 'Absent while the incident lasts' }),
  examinedAt: {
    ...Instant,
    description: 'The time of the sample that gave `facts`, `findings` and `causes`',
  },
  worstWaitMs: Type.Optional({
    ...Counter,
    description: 'For late: the longest wait that was seen',
  }),
  worstFailedPercent: Type.Optional({
    ...Counter,
    description: 'For failing: the largest share of failed attempts that was seen',
  }),
  sentence: Type.String({ description: 'The incident without dates, values or errors' }),
  summary: optionalString({
    description:
      'The cause in a few words. It has values and errors only with permission to read the messages. Absent if no cause was found',
  }),
  facts: Verdict.items.properties.facts,
  findings: Type.Optional(findings),
  causes: Type.Optional(causes),
  isErased: optionalBoolean({
    description: 'true: a purge or a shorter history has removed `findings` and `causes`',
  }),
};

const refusals = Type.Array(
  exactObject({
    kind: Type.String({
      description: 'program_logins_fail, permission_refused. More may be added',
    }),
    title: Type.String(),
    details: Type.Array(Type.String(), { description: 'The first few programs' }),
    advice: Type.String(),
    facts: Verdict.items.properties.facts,
  }),
  {
    description:
      'Only in the first item: your programs that are refused here, or for an admin those of all users. They change no severity',
  },
);

export const ComparedVerdict = {
  ...Verdict,
  items: exactObject({
    ...Verdict.items.properties,
    missingComparison: optionalString({
      description:
        'incomplete: a partition did not respond, so `causes` or `findings` are missing. More may be added',
    }),
    causes: Type.Optional(causes),
    findings: Type.Optional(findings),
    examinedAt: Type.Optional({
      ...Instant,
      description:
        'Set if `causes` or `findings` come from the record of the incident: the time of that sample. The other fields are live',
    }),
    lastIncident: Type.Optional(
      exactObject(incidentFields, {
        description: 'Only in the first item: the latest incident that has ended',
      }),
    ),
    duplicates: Type.Optional(Duplicates),
    refusals: Type.Optional(refusals),
  }),
};
