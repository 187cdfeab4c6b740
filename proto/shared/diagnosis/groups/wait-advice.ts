// The advice for messages that wait for their workers.
//
// A hung job keeps its worker's slot even after its lease has ended. So a take-back or a rule of
// postponement lets other jobs through only while some slot still works.

import { limits } from '../../../limits.ts';
import type { Advice, AdviceInput } from '../cause-definition.ts';
import { culpritsIn, waitFindingsIn } from '../comparison/wait-findings.ts';
import type { GroupHealth } from './health-facts.ts';
import { changesIn, isRunTimeUsual } from './load-change-facts.ts';
import { withPostponeOffer } from './postpone-advice.ts';

/** A worker is stuck after `ms` without the end of a job, and after `runs` of the longest job. */
export const stuckAfter = { ms: 10_000, runs: 2 };

const timeLimit =
  'A time limit ends hung jobs: timeoutMs in the SDK, or --job-timeout of queue work.';
const restart = { text: 'If jobs hang, restart their workers.', more: timeLimit };
/** The error with which the SDK fails a job at its time limit. */
const timeLimitError = /^TimeoutError: The job took longer than /;

/** The fact `freeSlots`: 0 if jobs run, no consumer asks for more, and the acks have stopped. */
export function freeSlotsOf({ symptoms, now }: GroupHealth): 0 | undefined {
  const { areConsumersBusy, lastAck, contact } = symptoms;
  const limitMs = Math.max(stuckAfter.ms, stuckAfter.runs * (contact?.longestRunMs ?? 0));
  const isAcking = lastAck !== undefined && now - lastAck.since < limitMs;
  return areConsumersBusy && !isAcking ? 0 : undefined;
}

/** The advice if no worker polls. The SDK pauses a worker that has abandoned too many handlers. */
function startWorkersText(verdict: AdviceInput['verdict']): string {
  const hasTimeouts = verdict.some(({ facts }) => timeLimitError.test(String(facts.error)));
  return hasTimeouts
    ? 'Start the workers, or restart them if hung jobs have paused them.'
    : 'Start the workers.';
}

export function adviseOnNoConsumers({ facts, verdict, own }: AdviceInput): Advice {
  if (facts.leased === undefined) {
    return { look: own('info'), text: startWorkersText(verdict) };
  }

  return {
    look: own('browse', '--state', 'leased'),
    text: 'Start the workers, or restart them if they hang.',
    more: `The leased messages return when their leases end. ${timeLimit}`,
  };
}

export function adviseOnLongLease({ facts, own }: AdviceInput): Advice {
  const message = String(facts.message);
  const look = ['message', 'status', message];
  if (facts.freeSlots === 0) {
    return { look, ...restart };
  }

  return {
    look,
    text: 'Check that the message would not hang the next worker too.',
    more: `${restart.text} ${timeLimit}`,
    repair: { command: own('take-back', message), isSafe: false },
    key: ['release', `takes ${message} back from its worker`],
  };
}

/** Advises on a queue or subscription that is late, or falls behind. */
export function adviseOnWait(input: AdviceInput): Advice {
  const { facts, own } = input;
  const isHung = mayHang(input);
  const advice = isHung
    ? { look: own('browse', '--state', 'leased'), ...restart }
    : adviseOnChanges(input);

  // Hung, idle or missing workers gain nothing from a rule.
  const areAllHung = isHung && facts.freeSlots === 0;
  const areWorking = !areAllHung && facts.consumers !== 0 && facts.blocks === undefined;
  return areWorking ? withPostponeOffer(advice, input) : advice;
}

/** Whether hung workers may explain a wait. Those in a record may have been restarted since. */
function mayHang({ facts, verdict }: AdviceInput): boolean {
  const isOverdue =
    facts.oldestJobMs !== undefined || verdict.some(({ cause }) => cause === 'held_too_long');
  const areAllBusy = facts.freeSlots === 0;

  const stuck = verdict.find(({ findings }) => findings?.some(({ workers }) => workers));
  if (stuck === undefined) {
    return isOverdue && areAllBusy;
  }
  return isOverdue || areAllBusy || (!stuck.examinedAt && !hasSlowKind(verdict));
}

const hasSlowKind = (verdict: AdviceInput['verdict']): boolean =>
  culpritsIn(verdict).some(({ kind }) => kind === 'slow');

/**
 * More workers are advised only if the run time is known not to have risen. Otherwise they may
 * overload a database. More arrivals must have been compared first, because a flood has a better
 * cure.
 */
function adviseOnChanges({ facts, reason, verdict, own }: AdviceInput): Advice {
  const changes = changesIn(facts);
  if (changes?.runTimeRoseAt || hasSlowKind(verdict)) {
    const text = 'Check the services that the slow jobs call, and the latest deploy.';
    return { look: own('browse', '--state', 'leased'), text };
  }
  if (facts.blocks !== undefined) {
    const text = 'Spread these messages over more keys, or make their jobs faster.';
    return { look: own('browse', '--state', 'blocking'), text };
  }
  if (facts.maxLeased !== undefined) {
    return adviseOnMaxLeased(Number(facts.maxLeased), own);
  }
  if (changes?.workersFellAt) {
    return {
      look: own('consumers'),
      text: 'Find out why workers have left, and start any that are still missing.',
    };
  }
  if (facts.consumers === 0) {
    return { look: own('consumers'), text: startWorkersText(verdict) };
  }
  const awaitsComparison = changes?.arrivalsRoseAt || reason.missingComparison;
  if (awaitsComparison && waitFindingsIn(verdict).length === 0) {
    return {
      look: own('browse'),
      text: 'Find out whether one kind of message fills the queue.',
    };
  }
  const isUsual = changes && isRunTimeUsual(changes) && facts.oldestJobMs === undefined;
  const add = isUsual
    ? 'Add consumers.'
    : 'Check that the jobs take no longer than usual, and then add consumers.';
  return { look: own('consumers'), text: add };
}

function adviseOnMaxLeased(maxLeased: number, own: AdviceInput['own']): Advice {
  const look = own('consumers');
  if (maxLeased >= limits.leasedMax) {
    return { look, text: 'Spread the jobs over several queues: one cannot lease more.' };
  }

  const doubled = Math.min(2 * maxLeased, limits.leasedMax);
  return {
    look,
    text: 'Check that more jobs may run at once.',
    more: 'More consumers would not help.',
    repair: { command: own('update', '--max-leased', String(doubled)), isSafe: false },
    key: ['options', 'raises --max-leased', 'maxLeased'],
  };
}
