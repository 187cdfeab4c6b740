// The keys of a cause. Each acts on the cause's own messages and queues.

import { clientRowOf } from '../../../proto/diagnosis/client-causes.ts';
import { isThrottling } from '../../../proto/diagnosis/error-pattern.ts';
import type { BrokerCause } from '../../client/client.ts';
import {
  adviceOfBroker,
  type Examined,
  examine,
  groupNameOf,
  withExamined,
} from '../../operations/examine-group.ts';
import { hasCode } from '../../operations/has-code.ts';
import { counted, thousandsText } from '../../text/numbers.ts';
import { openDeadLetters } from '../messages/dead-letters.ts';
import { offeredValues } from '../messages/postpone-actions.ts';
import { redriveMany } from '../messages/repair-actions.ts';
import type { Action } from '../page.ts';
import type { PollCall, Reading } from '../polls.ts';
import { type VerbUse, verbAction } from '../run-verb.ts';
import type { Screen } from '../screen.ts';
import { fetchGroup, groupActions, type ListedGroup } from '../views/queues/queues.ts';
import { showResource } from '../views/resource-page.ts';
import { hasOneGroup, isOfCluster } from './causes.ts';
import { readCompared, readComparison } from './comparison.ts';

/** Reads the queue or subscription that a cause affects most. */
export function readWorstGroup(
  screen: Screen,
  { affected: [worst] }: BrokerCause,
): Reading<ListedGroup> | undefined {
  const fetch = (call: PollCall) => fetchGroup(screen.client, groupNameOf(worst!), call);
  return worst && screen.read(`group ${worst.kind} ${worst.name}`, fetch, { delayMs: 60 });
}

/**
 * Reads the findings and the advice for the queue or subscription that a cause affects most. The
 * findings are read less often than the list of causes. If a finding repeats a count, the cause
 * gets the finding's older counts, so the two agree.
 */
export function readExamined(
  screen: Screen,
  listed: BrokerCause,
): { cause: BrokerCause; worst?: Examined } {
  const [group] = listed.affected;
  if (group === undefined || adviceOfBroker(listed)) {
    return { cause: listed };
  }
  const named = groupNameOf(group);
  const live = () => readWorstGroup(screen, listed)?.value?.why ?? [];
  const worst =
    examine(listed, group, readComparison(screen, named).value ?? []) ??
    examine(listed, group, readCompared(screen, named, live()));
  if (worst === undefined) {
    return { cause: listed };
  }
  const count = thousandsText(worst.group.messages ?? 0);
  const isCountedTwice = worst.findings.some(
    (finding) => listed.kind === 'error' || finding.includes(count),
  );
  return { cause: isCountedTwice ? withExamined(listed, [worst]) : listed, worst };
}

/** The actions that repair a cause, the most useful first. */
export function repairsOf(screen: Screen, listed: BrokerCause): Action[] {
  const { cause, worst } = readExamined(screen, listed);
  const { id, kind, queues, subscriptions, affected } = cause;
  const count = queues + subscriptions;
  if (kind === 'error') {
    return errorRepairs(screen, cause);
  }
  if (kind === 'paused' && count > 1) {
    return [
      onAll(screen, id, {
        verb: 'cause resume',
        key: 'resume',
        label: `resume ${thousandsText(count)}`,
      }),
    ];
  }
  const [key] = worst?.advice[0]?.key ?? [];
  if (key === 'postpone') {
    return [offeredPostponement(screen, worst!)];
  }
  const isRepair = (action: Action) =>
    action.key === key || (key === 'deadLetters' && action.key === 'redriveAll');
  const actions =
    kind === 'blocked_key' ? retryOfBlocker(screen, cause) : actionsOnWorst(screen, cause);
  const ofWorst = key === undefined ? [] : actions.filter(isRepair);
  return ofWorst.map((action) => ({
    ...action,
    inFooter: true,
    label: count > 1 ? `${action.label} in ${affected[0]!.name}` : action.label,
  }));
}

/**
 * All actions on a cause. A cause with one queue also has the other keys of that queue. A cause
 * with several has the options of the worst one.
 */
export function causeActions(screen: Screen, cause: BrokerCause): Action[] {
  const repairs = repairsOf(screen, cause);
  const isRepair = ({ key }: Action) => repairs.some((each) => each.key === key);
  const others = actionsOnWorst(screen, cause).filter(
    ({ key }) => hasOneGroup(cause) || key === 'options',
  );
  return [...repairs, openAction(screen, cause), ...others.filter((action) => !isRepair(action))];
}

/** The action that opens the view with more about a cause. */
export function openAction(screen: Screen, cause: BrokerCause): Action {
  const { kind, facts, affected } = cause;
  const open = (label: string, run: () => void): Action => ({
    key: 'open',
    label,
    inFooter: true,
    run,
  });
  if (kind === 'quota_full') {
    return open('see the quota', () => screen.show('users', String(facts.user)));
  }
  if (clientRowOf(kind)?.isOfPrograms) {
    return open('see the user', () => screen.show('users', facts.clientUser?.toString()));
  }
  if (clientRowOf(kind) !== undefined) {
    return open('see the clients', () => screen.show('clients'));
  }
  if (isOfCluster(cause) || affected.length === 0) {
    return open('see the nodes', () => screen.show('cluster', facts.node?.toString()));
  }
  const { noun, name } = groupNameOf(affected[0]!);
  return open('go there', () => showResource(screen, noun, name));
}

/** The actions on the queue or subscription that a cause affects most. */
export function actionsOnWorst(screen: Screen, cause: BrokerCause): Action[] {
  const { value, error } = readWorstGroup(screen, cause) ?? {};
  const isGone = hasCode(error, 'queue_not_found') || hasCode(error, 'subscription_not_found');
  return value && !isGone ? groupActions(screen, groupNameOf(cause.affected[0]!).noun, value) : [];
}

/**
 * The action that postpones the culprit of a wait, as the advice offers it. Its question shows the
 * counts.
 */
function offeredPostponement(screen: Screen, { group, advice }: Examined): Action {
  const { noun, name } = groupNameOf(group);
  const values = { name, ...offeredValues(advice[0]!.repair!.command) };
  return verbAction(screen, {
    verb: `${noun} postpone`,
    key: 'postpone',
    label: 'postpone',
    values,
    inFooter: true,
    isJob: true,
  });
}

/** The action that retries only the message that blocks a key. */
function retryOfBlocker(screen: Screen, cause: BrokerCause): Action[] {
  const group = readWorstGroup(screen, cause)?.value;
  if (group === undefined) {
    return [];
  }
  const { noun, name } = groupNameOf(cause.affected[0]!);
  const id = String(
    group.why.find((reason) => reason.cause === 'blocked_key')?.facts.message ?? '',
  );
  const refusal =
    (id === '' || !group.retrying) && 'No message that blocks a key waits for a retry.';
  const label = `retry ${id}`.trim();
  return [
    verbAction(screen, {
      verb: `${noun} retry`,
      key: 'retry',
      label,
      refusal,
      values: { name, id },
    }),
  ];
}

/** An action on all queues of a cause. Its question shows their number. */
const onAll = (screen: Screen, id: string, use: VerbUse & Pick<Action, 'refusal'>): Action =>
  verbAction(screen, { ...use, values: { cause: id }, inFooter: true, isJob: true });

function errorRepairs(screen: Screen, cause: BrokerCause): Action[] {
  const { id, retrying = 0, dead = 0, affected } = cause;
  const { noun, name } = groupNameOf(affected[0]!);
  const isOne = hasOneGroup(cause);
  const search = `cause:${id}`;
  const about = cause.estimated ? '~' : '';
  const repair = (
    key: 'retry' | 'pause' | 'resume',
    label: string,
    refusal: string | false,
  ): Action => {
    if (!isOne) {
      return onAll(screen, id, { verb: `cause ${key}`, key, label, refusal });
    }
    const values = key === 'retry' ? { name, id: '', search } : { name };
    return verbAction(screen, {
      verb: `${noun} ${key}`,
      key,
      label,
      refusal,
      values,
      inFooter: true,
    });
  };
  const noDead = dead === 0 && 'This cause has no dead letters.';
  const redrive = {
    key: 'redriveAll',
    label: `redrive ${about}${thousandsText(dead)}`,
    refusal: noDead,
  } as const;
  const redriveOne = redriveMany(
    { noun, name },
    `${about}${counted(dead, 'dead letter')} with this error`,
    { search },
  );
  const withDead = groupNameOf(affected.find((group) => group.dead) ?? affected[0]!);
  const showDead = () => openDeadLetters(screen, withDead.noun, withDead.name, search);
  const burst = isThrottling(cause.title) && 'A retry would repeat the burst. Set a rate instead.';
  const isPaused = affected.some(({ paused }) => paused);
  return [
    repair(
      'retry',
      `retry ${about}${thousandsText(retrying)}`,
      retrying ? burst : 'No message of this cause waits for a retry.',
    ),
    { key: 'deadLetters', label: 'dead letters', inFooter: true, refusal: noDead, run: showDead },
    isOne
      ? verbAction(screen, { ...redriveOne, ...redrive, inFooter: true })
      : onAll(screen, id, { ...redrive, verb: 'cause redrive' }),
    repair('resume', 'resume', !isPaused && 'No queue of this cause is paused.'),
    repair('pause', 'pause', isOne && isPaused && `${name} is already paused. Z resumes.`),
  ];
}
