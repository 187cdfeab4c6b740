// The data with which a queue's waiting and running messages are compared with earlier ones.

import { msOf } from '../../../../proto/shared/diagnosis/format-text.ts';
import { changesIn } from '../../../../proto/shared/diagnosis/groups/load-change-facts.ts';
import type { ReportedRule } from '../../../../proto/shared/diagnosis/groups/postponed-messages.ts';
import type { Reason } from '../../../../proto/shared/diagnosis/groups/verdict.ts';
import type { WorkerIdentity } from '../../../../proto/shared/diagnosis/worker-name.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import type { RecordedAttempt } from '../attempts/attempt-history.ts';
import { spreadIndexes } from '../failures/failure-sample-types.ts';
import type { Traits } from '../traits/message-traits.ts';

/** The thing for which the priorities of a queue compete. */
export type Shortage = 'workers' | 'rate';

/** The known changes of a queue. Times are ms since 1970. */
export interface WaitQuestion {
  /** Set if arrivals rose, or a rule may hide that: the time, and the rate per second before it. */
  readonly arrivals?: { readonly roseAt: number; readonly before: number } | undefined;
  /** Set if `arrivals` is only asked for because of a rule. */
  readonly mayNotHaveRisen?: boolean;
  /** The searches of a rule that postpones new messages. */
  readonly postponed?: readonly string[];
  readonly runTimeRoseAt?: number | undefined;
  /** Whether a job is leased for too long. */
  readonly isHeld: boolean;
  /** Set if some of the queue's present messages have a priority. */
  readonly usesPriorities?: boolean;
  /** Set if higher priorities may starve the lower ones. */
  readonly shortage?: Shortage | undefined;
}

export interface SampledSend extends Traits {
  /** The publish date, in ms. */
  readonly sentAt: number;
  readonly priority: number;
}

/** One delivery of a message. */
export interface SampledRun {
  readonly worker: WorkerIdentity;
  readonly startedAt: number;
  /** The run time, or the age of a job that still runs. */
  readonly ms: number;
  /** For a finished job: the time since the last one of the same worker ended. */
  readonly gapMs?: number;
  readonly outcome: 'acked' | 'failed' | 'running';
}

/** An even sample of `total` messages. */
export interface SampledSet<Message = SampledSend> {
  readonly messages: readonly Message[];
  readonly total: number;
}

/** One partition's sample. A set that the question does not need is empty. */
export interface WaitSample {
  readonly ready: SampledSet;
  /** The messages that were sent before arrivals rose, and since then, in any state. */
  readonly earlier: SampledSet;
  readonly arrived: SampledSet;
  readonly running: SampledSet<SampledSend & SampledRun>;
  readonly finished: readonly (SampledSend & SampledRun)[];
  /** Whether a ready, leased or scheduled message has a priority. */
  readonly usesPriorities?: boolean;
}

/** The question that needs no set, so that a leader reads no message for it. */
export const emptyQuestion: WaitQuestion = { isHeld: false };

/** The most messages of each set. The finished jobs before and after a rise are two sets. */
export const setLengthMax = 300;

/**
 * A message gets its date before it is stored, and counts as an arrival after that. So a rise may
 * have begun earlier.
 */
const storingMs = 2_000;

/**
 * The reasons in which workers may keep their jobs. A webhook's request that hangs ends by its
 * timeout, so it is never leased for too long.
 */
const hungCauses = ['held_too_long', 'no_consumers', 'webhook_down'];

/**
 * Turns the changes that the reasons name into a question. Undefined if there is nothing to ask.
 */
export function questionOf(
  waits: readonly Pick<Reason, 'cause' | 'facts'>[],
  rule?: ReportedRule,
  usesPriorities = false,
): WaitQuestion | undefined {
  const changes = waits.flatMap(({ facts }) => changesIn(facts) ?? []);
  const postponed = rule?.endsInMs ? rule.searches : [];
  // The arrivals include the postponed messages, and beside those a second flood may not show.
  const flooded =
    changes.find(({ arrivalsRoseAt }) => arrivalsRoseAt) ??
    changes.findLast(({ troubleSince }) => troubleSince && postponed.length > 0);
  // Under a rate, slower jobs make nobody wait.
  const slowed = waits
    .filter(({ cause }) => cause !== 'rate_limited')
    .map(({ facts }) => changesIn(facts))
    .find((change) => change?.runTimeRoseAt);
  const question = {
    arrivals: flooded && {
      roseAt: msOf(flooded.arrivalsRoseAt ?? flooded.troubleSince!) - storingMs,
      before: flooded.arrivalsBefore,
    },
    mayNotHaveRisen: flooded?.arrivalsRoseAt === undefined,
    postponed,
    runTimeRoseAt: slowed && msOf(slowed.runTimeRoseAt!),
    isHeld: waits.some(({ cause, facts }) => hungCauses.includes(cause) || 'oldestJobMs' in facts),
    ...(usesPriorities && { usesPriorities, shortage: shortageIn(waits) }),
  };
  return flooded || slowed || question.isHeld || question.shortage ? question : undefined;
}

/** The shortage behind a wait. Messages that wait for their key or for no consumer have none. */
function shortageIn(waits: readonly Pick<Reason, 'cause' | 'facts'>[]): Shortage | undefined {
  if (waits.some(({ cause }) => cause === 'rate_limited')) {
    return 'rate';
  }
  const areBusy = waits.some(
    ({ cause, facts }) =>
      cause === 'falling_behind' && facts.consumers !== 0 && facts.limit !== 'keyOrder',
  );
  return areBusy ? 'workers' : undefined;
}

export const asksForRuns = ({ runTimeRoseAt, isHeld }: WaitQuestion): boolean =>
  runTimeRoseAt !== undefined || isHeld;

/**
 * The start of the time whose messages count as earlier: five minutes, or longer until it has
 * enough of them.
 */
export function earlierFrom({ roseAt, before }: NonNullable<WaitQuestion['arrivals']>): number {
  return roseAt - Math.max(300_000, (1_000 * setLengthMax) / before);
}

/** Chooses at most `max` items, spread over all of them. */
export const spreadOver = <Item>(items: readonly Item[], max: number): Item[] =>
  spreadIndexes(items.length, max).map((index) => items[index]!);

/** The finished jobs of a leader's record. A message counts once, with its last attempt. */
export function finishedRuns(
  attempts: readonly RecordedAttempt[],
): (SampledRun & { readonly offset: number })[] {
  const runs = new Map<number, SampledRun & { readonly offset: number }>();
  const lastEnds = new Map<WorkerIdentity, number>();
  for (const { offset, worker, startedAt, endedAt, cause } of attempts) {
    const outcome = cause === undefined ? 'acked' : 'failed';
    const gapMs = endedAt - (lastEnds.get(worker) ?? startedAt);
    runs.set(offset, {
      offset,
      worker,
      startedAt,
      ms: Math.max(0, endedAt - startedAt),
      gapMs: Math.max(0, gapMs),
      outcome,
    });
    lastEnds.set(worker, endedAt);
  }
  return [...runs.values()];
}

/**
 * Chooses the finished jobs of a sample, so that the many jobs after a rise do not crowd out those
 * before it.
 */
export function chooseFinished<Item extends SampledRun>(
  all: readonly Item[],
  { runTimeRoseAt }: WaitQuestion,
  max: number,
) {
  const sets = Map.groupBy(all, ({ startedAt, ms }) => startedAt + ms > (runTimeRoseAt ?? 0));
  return [...sets.values()].flatMap((set) => spreadOver(set, max));
}

/**
 * Merges the sets of all partitions. It thins them until each message stands for the same number of
 * messages.
 */
export function mergeSets<Message>(sets: readonly SampledSet<Message>[]): SampledSet<Message> {
  const sampled = sets.filter(({ messages }) => messages.length > 0);
  const weight = Math.max(...sampled.map(({ messages, total }) => total / messages.length));
  return {
    messages: sampled.flatMap(({ messages, total }) =>
      spreadOver(messages, Math.round(total / weight)),
    ),
    total: sumOf(sets, ({ total }) => total),
  };
}
