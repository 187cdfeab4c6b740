// The findings about the throughput of a queue or subscription: it is late, it falls behind, it
// waits for a node, or it has no cause. cause-definition.ts explains a row.

import { defineQueueCause } from '../cause-definition.ts';
import {
  checkNodesAdvice,
  databaseErrorText,
  healthProblemRowOf,
} from '../cluster/unhealthy-node-causes.ts';
import { capitalized, formatAge, formatCount, formatRate } from '../format-text.ts';
import {
  groupLatenessOf,
  hasBacklog,
  unservedCounts,
  unservedWait,
  waitingFacts,
  waitingText,
  waitsForJobs,
} from './count-waiting-messages.ts';
import { deliveryLimitOf } from './delivery-limits.ts';
import { isLosingMessages } from './failed-attempt-rules.ts';
import { allowedWait } from './finding-tolerances.ts';
import { type GroupHealth, hasConsumers, isConsumed, overdueMs } from './health-facts.ts';
import { growingHolder } from './lease-count-growth.ts';
import { changeFacts, changesIn } from './load-change-facts.ts';
import { changeLines } from './load-change-text.ts';
import { adviseOnWait, freeSlotsOf } from './wait-advice.ts';

const sendingMs = 5_000;

/** The facts about the limit of a backlog. */
function limitFacts(health: GroupHealth) {
  const limit = health.counts.ready > 0 ? deliveryLimitOf(health) : undefined;
  return { limit, maxLeased: limit === 'maxLeased' ? health.symptoms.maxLeased : undefined };
}

/** The rate of the acks, with `maxLeased` if that limits it. */
function outWords(outPerSecond: number, maxLeased: number | undefined): string {
  const limitHint = maxLeased
    ? `, limited to ${formatCount(maxLeased)} at once by --max-leased`
    : '';
  return `out ${formatRate(outPerSecond)}${limitHint}`;
}

type RateFacts = GroupHealth['rates'] &
  Parameters<typeof waitingText>[0] &
  Partial<Record<'lateAfterMs' | 'waitedMs' | 'newWaitMs' | 'maxLeased', number | undefined>>;

const waitText = ({ lateAfterMs = 0, waitedMs = 0, newWaitMs = 0 }: RateFacts): string =>
  waitedMs > lateAfterMs
    ? `the oldest message has waited ${formatAge(waitedMs)}`
    : `a new message waits about ${formatAge(newWaitMs)}`;

/** The rates of a queue that falls behind, or the wait in one that is late. */
function throughputText(facts: RateFacts): string {
  const out = outWords(facts.outPerSecond, facts.maxLeased);
  return facts.lateAfterMs === undefined
    ? `in ${formatRate(facts.inPerSecond)}, ${out}.`
    : `${waitText(facts)}. ${waitingText(facts)}, ${out}.`;
}

function shortThroughputText(facts: RateFacts): string {
  const out = outWords(facts.outPerSecond, facts.maxLeased);
  return facts.lateAfterMs === undefined
    ? `${waitingText(facts)}, in ${formatRate(facts.inPerSecond)}, ${out}.`
    : `${capitalized(waitText(facts))}: ${waitingText(facts)}, ${out}.`;
}

/**
 * The early warning: messages arrive faster than they leave. An owner who has set `lateAfterMs`
 * does not get it.
 */
function isFallingBehind(health: GroupHealth): boolean {
  const { rates, symptoms, options, now } = health;
  if (options.lateAfterMs !== undefined || rates.inPerSecond < rates.outPerSecond + 0.1) {
    return false;
  }
  // The arrivals include the messages that a rule postpones, and those that expire or are dropped.
  if (now < (symptoms.postponeRule?.until ?? now) || isLosingMessages(health)) {
    return false;
  }
  // The rate of a burst that has ended takes half a minute to fade.
  if (now - (symptoms.lastSend?.since ?? now) >= sendingMs) {
    return false;
  }
  const keptBack = (symptoms.blocked?.blocks ?? 0) + (symptoms.awaitingCancelled ?? 0);
  return hasBacklog(health, keptBack) && hasConsumers(health);
}

export const fallingBehindRow = defineQueueCause({
  cause: 'falling_behind',
  meaning:
    'With the fact `lateAfterMs`, the queue [is late](../why.md#find-out-why-jobs-are-late). Without it, this is an early warning: messages arrive faster than they are acked, and the consumers need over 5 s for the ready ones. `limit` is `workers`, `maxLeased` or `keyOrder`. `consumers` is set only if it is 0. `oldestJobMs` is set if a job has run far longer than recent ones.',
  since: 'the oldest ready message',
  find(health) {
    const { rates, symptoms, options, featureLevel } = health;
    const late = groupLatenessOf(health);
    // Programs that set `lateAfterMs` rely on this finding even if there are no consumers.
    const isWanted = isConsumed(health) || options.lateAfterMs !== undefined;
    if (!isWanted || !waitsForJobs(health) || (!late && !isFallingBehind(health))) {
      return undefined;
    }

    const limited = limitFacts(health);
    const { keys, changes } = symptoms;
    const hotKey = limited.limit === 'keyOrder' ? symptoms.hotKey : undefined;
    const key = hotKey && { ...hotKey, key: keys?.[hotKey.message] || undefined };
    const nobody = isConsumed(health) ? undefined : { consumers: 0 };
    const oldestJobMs = overdueMs(health);
    const facts = { ...unservedCounts(health), ...rates, ...late, ...nobody, ...changes, ...key };
    return {
      since: unservedWait(health)?.since ?? health.oldestAt,
      facts: { ...facts, ...limited, oldestJobMs, freeSlots: freeSlotsOf(health), featureLevel },
    };
  },
  facts: {
    ...waitingFacts,
    inPerSecond: 'public',
    outPerSecond: 'public',
    lateAfterMs: 'public',
    waitedMs: 'public',
    newWaitMs: 'public',
    limit: 'public',
    maxLeased: 'public',
    consumers: 'public',
    oldestJobMs: 'public',
    freeSlots: 'public',
    ...changeFacts,
    message: 'public',
    blocks: 'public',
    key: 'private',
    featureLevel: 'public',
  },
  // The rule finds nothing within the allowed wait. Without consumers, that row offers the option.
  allowance: ({ consumers }) =>
    consumers === 0 ? undefined : { ...allowedWait, covers: () => false },
  countedBy: 'ready',
  sentence: (facts) =>
    `${facts.lateAfterMs === undefined ? 'Falling behind' : 'Late'}: ${throughputText(facts)}`,
  details(facts, { now }) {
    const { blocks, key, message, oldestJobMs, lateAfterMs } = facts;
    const whose = key ? `the key "${key}"` : `the key of ${message}`;
    const isUnknown = changesIn(facts) === undefined && facts.consumers !== 0;
    return [
      blocks && `The order of keys limits delivery: ${whose} has the most waiting messages.`,
      ...changeLines(facts, now, oldestJobMs !== undefined),
      lateAfterMs &&
        isUnknown &&
        'There are no metrics from before the backlog, so it is not known what changed.',
      oldestJobMs && `The oldest job has run for ${formatAge(oldestJobMs)}.`,
    ].filter((line) => typeof line === 'string');
  },
  namesCulprit: ({ blocks, arrivalsRoseAt, runTimeRoseAt, workersFellAt }) =>
    Boolean(blocks ?? arrivalsRoseAt ?? runTimeRoseAt ?? workersFellAt),
  title: 'Falling behind',
  short: shortThroughputText,
  summary({ maxLeased, blocks, key }) {
    if (blocks !== undefined) {
      return `${key ? `key "${key}"` : 'a key'} runs one job at a time`;
    }
    return maxLeased ? 'limited by --max-leased' : undefined;
  },
  effect: ({ lateAfterMs }) => (lateAfterMs === undefined ? 'behind' : 'late'),
  role: 'afterFailures',
  heading: ({ lateAfterMs }) =>
    lateAfterMs === undefined ? undefined : { title: 'Late', names: { state: 'late' } },
  advise: adviseOnWait,
  mayFollowFrom: () => true,
});

export const waitsForNodeRow = defineQueueCause({
  cause: 'sick_node',
  meaning:
    'Sends and acks wait for an [unhealthy node](../why.md#unhealthy-nodes). `problem` is the `kind` of the cause in the broker. `ready` is set if the queue falls behind.',
  find(health) {
    const { sickness } = health.symptoms;
    if (sickness === undefined) {
      return undefined;
    }
    const { kind: problem, node, peer, peers, databaseError } = sickness;
    const isStuck = problem === 'store_hung' || fallingBehindRow.find(health) !== undefined;
    const ready = isStuck ? health.counts.ready : undefined;
    return { facts: { problem, node, peer, peers, databaseError, ready } };
  },
  facts: {
    problem: 'public',
    node: 'public',
    peer: 'public',
    peers: 'public',
    databaseError: 'public',
    ready: 'public',
  },
  countedBy: 'ready',
  sentence(facts) {
    const reason = healthProblemRowOf(facts.problem)?.title(facts) ?? `${facts.node} has a problem`;
    const error = facts.databaseError ? ` ${databaseErrorText(facts.databaseError)}` : '';
    return `${reason}, so sends and acks are delayed.${facts.ready ? ` ${formatCount(facts.ready)} waiting.` : ''}${error}`;
  },
  title: 'An unhealthy node delays sends and acks',
  short: ({ node, ready }) =>
    `Sends and acks are delayed by ${node}${ready ? `, with ${formatCount(ready)} waiting` : ''}.`,
  effect: 'unavailable',
  advise: ({ facts }) =>
    healthProblemRowOf(facts.problem)?.advise(facts) ?? checkNodesAdvice('Repair the node.'),
  edge: 'in',
  lacks: () => 'speed',
});

/**
 * The finding about a queue or subscription that has no cause. No rule covers every problem, so the
 * sentence gives numbers and no judgement.
 */
export const keepingUpRow = defineQueueCause({
  cause: 'keeping_up',
  meaning:
    'No other cause applies. `limit` is set if the queue has a backlog. `leasesGrow` is 1 if the leases have grown over the last minute, and one `consumer` holds most of them.',
  find(health) {
    const { ready, leased = 0 } = health.counts;
    const limited = hasBacklog(health) ? limitFacts(health) : undefined;
    const consumer = growingHolder(health.symptoms.leaseTrends ?? [], leased);
    const growth = consumer === undefined ? undefined : { leasesGrow: 1, consumer };
    return { facts: { ready, leased, ...health.rates, ...limited, ...growth } };
  },
  facts: {
    ready: 'public',
    leased: 'public',
    inPerSecond: 'public',
    outPerSecond: 'public',
    limit: 'public',
    maxLeased: 'public',
    leasesGrow: 'public',
    consumer: 'private',
  },
  isHarmless: () => true,
  sentence(facts, { paused }) {
    const { ready, leased, inPerSecond, outPerSecond, maxLeased, leasesGrow, consumer } = facts;
    const counts = `${formatCount(ready)} ready, ${formatCount(leased)} leased`;
    const rates = `in ${formatRate(inPerSecond)}, ${outWords(outPerSecond, maxLeased)}`;
    const numbers = `${paused ? 'Paused: ' : ''}${counts}, ${rates}.`;
    if (!leasesGrow) {
      return numbers;
    }

    const holder = consumer === undefined ? '' : `, and most are held by ${consumer}`;
    return `${numbers} Leases rose in the last minute${holder}.`;
  },
  title: 'No cause found',
  effect: 'none',
  advise: () => ({ text: '' }),
});
