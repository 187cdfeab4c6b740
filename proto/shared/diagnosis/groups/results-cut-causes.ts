// The warnings about results that a limit has deleted before their time. A queue that keeps the ids
// of acked jobs has a cause of its own, because its jobs may then run twice.

import { limits } from '../../../limits.ts';
import { type Advice, defineQueueCause } from '../cause-definition.ts';
import { formatAge, formatCount } from '../format-text.ts';
import type { ResultsCutSymptom } from './health-facts.ts';

type Limit = ResultsCutSymptom['limit'];

const reasons: Readonly<Record<Limit, string>> = {
  queueResults: `the queue had ${formatCount(limits.queueResultsMax)} results`,
  queueBytes: `the queue had ${limits.queueResultBytesMax / 2 ** 30} GiB of results`,
  partitionResults: `the partition had ${formatCount(limits.partitionResultsMax)} results`,
  disk: 'the disk was nearly full',
  historyBytes: 'the history reached --history-bytes',
};

/** Explains a limit. A newer leader may name one that this node does not know. */
const reasonOf = (limit: string): string => reasons[limit as Limit] ?? 'a limit was reached';

function adviceFor(limit: Limit): Advice {
  if (limit === 'historyBytes') {
    return { text: 'Ask an admin to run: chasqui cluster settings --history-bytes SIZE.' };
  }

  const key = ['options', 'shortens the time of results', 'keepResults'] as const;
  if (limit === 'disk') {
    return { text: 'Ask an admin to free disk space, or shorten --keep-results.', key };
  }
  return limit === 'queueBytes'
    ? { text: 'Shorten --keep-results, or return smaller results.', key }
    : { text: 'Shorten --keep-results, or spread the jobs over more queues.', key };
}

interface CutWords<Cause> {
  readonly cause: Cause;
  readonly symptom: 'keptIdsCut' | 'resultsCut';
  readonly meaning: string;
  readonly title: string;
  /** The subject of the sentence. */
  readonly lost: string;
  readonly consequence: string;
}

const defineCutCause = <const Cause extends string>(words: CutWords<Cause>) =>
  defineQueueCause({
    cause: words.cause,
    meaning: words.meaning,
    since: 'the last such end',
    find({ symptoms }) {
      const cut = symptoms[words.symptom];
      if (!cut) {
        return undefined;
      }
      const { since, partition, keptMs, limit, count, otherLimits } = cut;
      return { since, facts: { partition, keptMs, limit, count, otherLimits } };
    },
    facts: {
      partition: 'public',
      keptMs: 'public',
      limit: 'public',
      count: 'public',
      otherLimits: 'public',
    },
    sentence: ({ keptMs, limit }) =>
      `${words.lost} were kept for only ${formatAge(keptMs)}, because ${reasonOf(limit)}.`,
    details: ({ limit, count, otherLimits }) =>
      [
        words.consequence,
        count !== undefined && `So far, that concerns ${formatCount(count)} of the jobs.`,
        limit === 'partitionResults' && 'This queue had the most of them.',
        ...(otherLimits?.split(' ') ?? []).map(
          (other) => `Earlier, results also ended because ${reasonOf(other)}.`,
        ),
      ].filter((line) => line !== false),
    title: words.title,
    effect: 'forgettingIds',
    advise: ({ facts: { limit }, own }) => ({ look: own('info'), ...adviceFor(limit) }),
    edge: 'in',
  });

export const keptIdsCutRow = defineCutCause({
  cause: 'kept_ids_cut',
  symptom: 'keptIdsCut',
  meaning:
    'Like `results_cut`, for a queue with [kept ids](../results.md#kept-ids). For the acks of an older release, `limit` can also be `historyBytes`.',
  title: 'Ids end early',
  lost: 'The ids and results of finished jobs',
  consequence: 'A job that is sent again after that time runs twice.',
});

export const resultsCutRow = defineCutCause({
  cause: 'results_cut',
  symptom: 'resultsCut',
  meaning:
    'Within the last hour, results [ended before their time](../results.md#how-long-a-result-is-kept). `limit` is `queueResults`, `queueBytes`, `partitionResults` or `disk`. `otherLimits` lists the further limits that were reached.',
  title: 'Results end early',
  lost: 'Results',
  consequence: 'A sender that asks after that time gets result_gone.',
});
