// The advice for messages that have failed. A retry or a redrive costs each message an attempt, and
// may crash a worker again. It is the next step only with evidence that it will work now.
// Otherwise the advice names what to fix first.

import { deadHeaderPrefix } from '../../../options.ts';
import { searchTerm, termsOf } from '../../text/search/search-term.ts';
import type { Advice, AdviceInput, AdvisedCommand } from '../cause-definition.ts';
import type { FailureCause } from '../comparison/failure-cause-types.ts';
import { isRemoteError, isThrottling } from '../error-pattern.ts';
import { formatCount } from '../format-text.ts';
import { isLeaseExpiryError } from './failed-attempt-rules.ts';

const states = {
  retrying: { verb: 'retry', key: 'retry', does: 'retries', noun: 'failed message' },
  dead: { verb: 'redrive', key: 'redriveAll', does: 'redrives', noun: 'dead letter' },
} as const;

type State = keyof typeof states;

/** The advice for an error such as HTTP 429. The broker does not know the service's limit. */
export const throttlingAdvice: Advice = {
  text: 'Set --rate below the limit of the service that refuses the calls.',
  more: 'Workers can also wait as the service asks: set --max-hold, and nack with a hold.',
  key: ['options', 'sets a rate', 'rate'],
  keyHint: 'Choose one below the limit of the service that refuses the calls.',
};

/** The key that repairs `count` messages, such as "redrives the 15 dead letters". */
export function repairKeyOf(state: State, count: number, isEstimate = false): Advice['key'] {
  const { key, does, noun } = states[state];
  const amount = `${isEstimate ? 'about' : 'the'} ${formatCount(count)} ${noun}s`;
  return [key, `${does} ${count === 1 ? `the ${noun}` : amount}`];
}

const errorOf = ({ facts, failure }: AdviceInput): string =>
  failure?.error ?? String(facts.error ?? '');

/**
 * Advises on the messages that wait for a retry or on the dead letters: on those of one error, if
 * it is given.
 */
export function adviseOnFailures(state: State, input: AdviceInput): Advice {
  const { facts, failure, own } = input;
  const count = failure?.count ?? Number(facts[state]);
  const isThrottled = isThrottling(errorOf(input));
  const mend = isThrottled ? throttlingAdvice : { text: toMend(input) };

  // The failed messages may be ready again, or acked. Then none can be shown or retried.
  if (count === 0) {
    return { ...mend, look: own('consumers', '--workers') };
  }
  if (typeof facts.deadTo === 'string') {
    return { ...mend, ...adviseOnMoved(facts.deadTo, input) };
  }

  const look = inspectionCommand(state, input);
  const command = own(states[state].verb, ...searchOfError(input));
  // One success says nothing about a burst. Retries come by themselves, each at its own time.
  if (isThrottled) {
    const slowly = { command: [...command, '--rate', '1/s'], isSafe: false };
    return { ...mend, look, repair: state === 'dead' ? slowly : undefined };
  }

  const key = repairKeyOf(state, count, failure?.isEstimate);
  if (!failure?.succeedsAgain || unhealthyWorkers(failure).length > 0) {
    return { ...mend, look, repair: { command, isSafe: false }, key };
  }
  const text = 'Messages like these now succeed.';
  return { look, text, repair: { command, isSafe: true, isForScripts: true }, key, keyHint: text };
}

const unhealthyWorkers = (failure: FailureCause | undefined): string[] =>
  failure?.workers.filter(({ isFailing }) => isFailing).map(({ name }) => name) ?? [];

/** Advises on dead letters that have moved to the queue `target`. */
function adviseOnMoved(target: string, input: AdviceInput): Pick<Advice, 'look' | 'repair'> {
  const { failure, own } = input;
  const [noun, , name = ''] = own('info');
  const source = searchTerm(
    { header: deadHeaderPrefix + (noun === 'queue' ? 'queue' : 'subscription') },
    name,
  );
  // A moved letter has another sender, and no address.
  const isKept = (search: string) =>
    !termsOf(search).some(({ field }) => /^(exact\.)?(sender|address)$/.test(field ?? ''));
  const shared = failure?.shared.find(({ search }) => isKept(search));
  const search = [source, shared?.search ?? searchOfError(input)[1]].filter(Boolean).join(' ');
  const look = ['queue', 'browse', target, '--search', search];
  // The command moves all messages of the target, whatever their source and their error.
  return {
    look,
    repair:
      noun === 'queue' ? { command: ['queue', 'move', target, name], isSafe: false } : undefined,
  };
}

function toMend(input: AdviceInput): string {
  const { facts, failure } = input;
  const unhealthy = unhealthyWorkers(failure);
  if (unhealthy.length > 0) {
    return `Stop or repair ${unhealthy.join(' and ')}.`;
  }
  if (failure?.workers.length) {
    return 'Check that the remaining workers can run such messages.';
  }
  if (isLeaseExpiryError(errorOf(input))) {
    if (facts.lateAcks) {
      return 'Raise the lease.';
    }
    return 'Check the logs for workers that crashed or hung, and for a node that stalled.';
  }
  if (!failure?.shared.length) {
    return 'Fix the cause of the error.';
  }
  return isRemoteError(failure.error)
    ? 'Check the service that these jobs call, and the values that they give it.'
    : 'Make the workers accept such messages.';
}

function inspectionCommand(state: State, input: AdviceInput): AdvisedCommand {
  const { failure, own } = input;
  const shared = failure?.shared[0];
  if (shared) {
    return own('browse', '--state', state, '--search', shared.search);
  }
  if (unhealthyWorkers(failure).length > 0) {
    return own('consumers', '--workers');
  }
  return own('browse', '--state', state, ...searchOfError(input));
}

/**
 * The options that select the messages of one error. None are needed if all messages have that
 * error.
 */
function searchOfError({ reason, failure }: AdviceInput): string[] {
  if (failure === undefined || (reason.causes?.length === 1 && !failure.isEstimate)) {
    return [];
  }
  return ['--search', `cause:${failure.id}`];
}
