// The advice for messages that wait for their workers.
//
// A hung job keeps its worker's slot even after its lease has ended. So a take-back or a rule of
// postponement lets other jobs through only while some slot still works.

import { limits } from '../limits.ts';
import type { Advice, Asked } from './cause-row.ts';
import { changesIn, isRunTimeUsual } from './changes.ts';
import type { Health } from './health.ts';
import { withPostponeOffer } from './postpone-offer.ts';
import { culpritsIn, findingsIn } from './wait-findings.ts';

/** A worker is stuck after `ms` without the end of a job, and after `runs` of the longest job. */
export const stuckAfter = { ms: 10_000, runs: 2 };

const timeLimit = 'set a time limit (timeoutMs in the SDK, --job-timeout of queue work)';
const restart = `If jobs hang, restart their workers, and ${timeLimit}.`;
/** The error with which the SDK fails a job at its time limit. */
const timeLimitError = /^TimeoutError: The job took longer than /;

/** The fact `freeSlots`: 0 if jobs run, no consumer asks for more, and the acks have stopped. */
export function freeSlotsOf({ symptoms, now }: Health): 0 | undefined {
  const { areConsumersBusy, lastAck, contact } = symptoms;
  const limitMs = Math.max(stuckAfter.ms, stuckAfter.runs * (contact?.longestRunMs ?? 0));
  const isAcking = lastAck !== undefined && now - lastAck.since < limitMs;
  return areConsumersBusy && !isAcking ? 0 : undefined;
}

/** The advice if no worker polls. The SDK pauses a worker that has abandoned too many handlers. */
function startWorkersText(verdict: Asked['verdict']): string {
  const hasTimeouts = verdict.some(({ facts }) => timeLimitError.test(String(facts.error)));
  return hasTimeouts
    ? 'Start the workers. If hanging jobs have paused them, restart them.'
    : 'Start the workers.';
}

export function adviseOnNoConsumers({ facts, verdict, own }: Asked): Advice {
  if (facts.leased === undefined) {
    return { look: own('info'), text: startWorkersText(verdict) };
  }

  const text = `Start the workers. If they hang, restart them, and ${timeLimit}. The leased messages return when their leases end.`;
  return { look: own('browse', '--state', 'leased'), text };
}

export function adviseOnLongLease({ facts, own }: Asked): Advice {
  const message = String(facts.message);
  const advice = { look: ['message', 'status', message], text: restart };
  if (facts.freeSlots === 0) {
    return advice;
  }

  // A message that hangs because of its input would hang the next worker too.
  const repair = { command: own('take-back', message), isSafe: false };
  return { ...advice, repair, key: ['release', 'takes it back'] };
}

/** Advises on a queue or subscription that is late, or falls behind. */
export function adviseOnWait(asked: Asked): Advice {
  const { facts, own } = asked;
  const isHung = mayHang(asked);
  const advice = isHung
    ? { look: own('browse', '--state', 'leased'), text: restart }
    : adviseOnChanges(asked);

  // Hung, idle or missing workers gain nothing from a rule.
  const areAllHung = isHung && facts.freeSlots === 0;
  const areWorking = !areAllHung && facts.consumers !== 0 && facts.blocks === undefined;
  return areWorking ? withPostponeOffer(advice, asked) : advice;
}

/** Whether hung workers may explain a wait. Those in a record may have been restarted since. */
function mayHang({ facts, verdict }: Asked): boolean {
  const isOverdue =
    facts.oldestJobMs !== undefined || verdict.some(({ cause }) => cause === 'held_too_long');
  const areAllBusy = facts.freeSlots === 0;

  const stuck = verdict.find(({ findings }) => findings?.some(({ workers }) => workers));
  if (stuck === undefined) {
    return isOverdue && areAllBusy;
  }
  return isOverdue || areAllBusy || (!stuck.examinedAt && !hasSlowKind(verdict));
}

const hasSlowKind = (verdict: Asked['verdict']): boolean =>
  culpritsIn(verdict).some(({ kind }) => kind === 'slow');

/**
 * More workers are advised only if the run time is known not to have risen. Otherwise they may
 * overload a database. More arrivals must have been compared first, because a flood has a better
 * cure.
 */
function adviseOnChanges({ facts, reason, verdict, own }: Asked): Advice {
  const changes = changesIn(facts);
  if (changes?.runTimeRoseAt || hasSlowKind(verdict)) {
    const text =
      'Find out why the jobs take longer. Check the services that they call, and the latest deploy.';
    return { look: own('browse', '--state', 'leased'), text };
  }
  if (facts.blocks !== undefined) {
    const text =
      'The messages of one key run one at a time. Spread them over more keys, or make their jobs faster.';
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
  if (awaitsComparison && findingsIn(verdict).length === 0) {
    return {
      look: own('browse'),
      text: 'First find out whether one kind of message is the cause.',
    };
  }
  const isUsual = changes && isRunTimeUsual(changes) && facts.oldestJobMs === undefined;
  const add = isUsual
    ? 'Add consumers.'
    : 'Check that the jobs take no longer than usual, and then add consumers.';
  // A leader before release 0.8.0 does not name its limit.
  const doubt = facts.limit ? '' : ' If an option limits delivery, raise that limit instead.';
  return { look: own('consumers'), text: `${add}${doubt}` };
}

function adviseOnMaxLeased(maxLeased: number, own: Asked['own']): Advice {
  const look = own('consumers');
  if (maxLeased >= limits.leasedMax) {
    return { look, text: 'No queue can lease more. Spread the jobs over several queues.' };
  }

  const doubled = Math.min(2 * maxLeased, limits.leasedMax);
  return {
    look,
    text: 'More consumers would not help. Check that more jobs may run at once.',
    repair: { command: own('update', '--max-leased', String(doubled)), isSafe: false },
    key: ['options', 'raises the limit', 'maxLeased'],
  };
}
