// An incident as home and `chasqui why` report it: a fact, its culprit, and an action. Each is one
// sentence. Everything else is evidence, which follows where there is space.
//
// The counts come from the list of incidents. The culprits come from a comparison, which is read
// less often. So a culprit's sentence gives up its own count while the two differ.

import { adviceOf, findingLinesOf } from '../../../proto/shared/diagnosis/advice.ts';
import type { Advice } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { missingComparisonText } from '../../../proto/shared/diagnosis/comparison/missing-comparison.ts';
import { withoutCount } from '../../../proto/shared/diagnosis/comparison/sample-proportion-text.ts';
import type { WaitFinding } from '../../../proto/shared/diagnosis/comparison/wait-findings.ts';
import { isThrottling } from '../../../proto/shared/diagnosis/error-pattern.ts';
import {
  capitalized,
  deadLetterCountText,
  splitFirstSentence,
} from '../../../proto/shared/diagnosis/format-text.ts';
import {
  repairKeyOf,
  throttlingAdvice,
} from '../../../proto/shared/diagnosis/groups/failure-advice.ts';
import { queueRowOf } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import { groupCount } from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';
import type { AffectedGroup, BrokerCause, CurrentIncident, Reason } from '../../client/client.ts';
import { commaCountText, thousandsText } from '../../text/number-text.ts';
import { adviceOfBroker, groupNameOf } from './add-findings-to-cause.ts';
import { causesInGroup } from './current-incidents.ts';
import { groupsText } from './fetch-broker-causes.ts';

/** A sentence about a culprit. `search` selects its messages, and `name` is that of a worker. */
export interface Culprit {
  readonly sentence: string;
  readonly search?: string | undefined;
  readonly name?: string;
}

export interface IncidentReport {
  /** The incident's summary. That of an error leaves out a culprit that has its own sentence. */
  readonly summary: string | undefined;
  /** Undefined if the incident's title says all. */
  readonly fact: string | undefined;
  /** A queue may have two at once, such as a flood and slow jobs. */
  readonly culprits: readonly Culprit[];
  /**
   * The advice for each cause. The first cause explains the others, so its advice is the action.
   */
  readonly advice: readonly Advice[];
  /** The sentences about the other causes and the other queues. */
  readonly otherFacts: readonly string[];
  readonly evidence: readonly string[];
  /** The time of the comparison, if it comes from the record of the incident. */
  readonly examinedAt: string | undefined;
}

/** The part of a report that one cause has. */
interface CauseReport {
  readonly culprits: readonly Culprit[];
  readonly evidence: readonly string[];
  readonly advice: Advice;
  readonly examinedAt?: string | undefined;
}

/** Reports on an incident in one of its groups. `verdict` is that group's, with its comparison. */
export function buildIncidentReport(
  incident: CurrentIncident,
  group: AffectedGroup | undefined,
  verdict: readonly Reason[],
): IncidentReport {
  const causes = causesInGroup(incident, group);
  const [fact, ...otherFacts] = factsOf(incident, causes, verdict);
  const reports = causes.map((cause) => reportOnCause(cause, verdict));

  // The rest of a culprit's finding is its best evidence.
  const found = reports.flatMap(({ culprits }) => culprits);
  const split = found.map(({ sentence }) => splitFirstSentence(sentence));
  const evidence = [...split.map(([, rest]) => rest), ...reports.flatMap((one) => one.evidence)];

  const lead = causes[0]!;
  return {
    summary: lead.kind === 'error' && found.length > 0 ? lead.title : incident.summary,
    fact,
    culprits: found.map((culprit, index) => ({ ...culprit, sentence: split[index]![0] })),
    advice: reports.map(({ advice }) => advice),
    otherFacts,
    evidence: [...new Set(evidence.filter(Boolean))],
    examinedAt: reports.find((one) => one.examinedAt)?.examinedAt,
  };
}

function reportOnCause(cause: BrokerCause, verdict: readonly Reason[]): CauseReport {
  const [group] = cause.affected;
  const ofBroker = adviceOfBroker(cause);
  if (cause.kind === 'error') {
    return reportOnError(cause, group!, verdict);
  }

  const reason = ofBroker ? undefined : verdict.find((one) => one.cause === group?.problem);
  if (reason === undefined) {
    return { culprits: [], evidence: [], advice: ofBroker ?? { text: cause.advice } };
  }
  const advice = adviceOf(reason, groupNameOf(group!), undefined, verdict);
  return { ...culpritsOfReason(reason, group!), advice, examinedAt: reason.examinedAt };
}

const namesCulprit = ({ kind }: WaitFinding): boolean => kind !== 'alike' && kind !== 'uncompared';

/** The culprits that a comparison names. Without any, the change that made a queue late is one. */
function culpritsOfReason({ findings = [], ...reason }: Reason, { messages }: AffectedGroup) {
  const details = findingLinesOf(reason);
  const remarks = findings.filter((one) => !namesCulprit(one)).map(({ sentence }) => sentence);
  const culprits = findings.filter(namesCulprit).map((finding): Culprit => {
    const { state, sentence, search, having = 0, of } = finding;
    const isOutdated = state === 'ready' && having > 0 && of !== messages;
    return {
      search,
      sentence: isOutdated ? withoutCount(sentence, { having, of }, state) : sentence,
    };
  });

  if (
    culprits.length === 0 &&
    details[0] &&
    queueRowOf(reason.cause)?.namesCulprit?.(reason.facts)
  ) {
    return { culprits: [{ sentence: details[0] }], evidence: [...remarks, ...details.slice(1)] };
  }
  return { culprits, evidence: [...remarks, ...details] };
}

/** Reports on an error. Its retries come by themselves, so its dead letters go first. */
function reportOnError(
  cause: BrokerCause,
  group: AffectedGroup,
  verdict: readonly Reason[],
): CauseReport {
  const found = verdict.flatMap((reason) => {
    const failure = reason.causes?.find(({ id }) => id === cause.id);
    return failure ? [{ reason, failure }] : [];
  });
  const wanted = cause.dead || !cause.retrying ? 'dead_letters' : 'failing';
  const { reason, failure } = found.find((one) => one.reason.cause === wanted) ?? found[0] ?? {};
  if (reason === undefined || failure === undefined) {
    const live = verdict.find((one) => one.cause === group.problem);
    const missing = live && missingComparisonText(live);
    return { culprits: [], evidence: missing ? [missing] : [], advice: adviceOnError(cause) };
  }

  const values = failure.shared.map(({ sentence, search, failed }) => {
    const share = { having: failed, of: failure.compared.failed };
    const isCurrent = failure.count === group.messages;
    return { search, sentence: isCurrent ? sentence : withoutCount(sentence, share, 'failed') };
  });
  const groupPrefix = groupCount(cause) > 1 ? `${groupLabel(group)}: ` : '';
  const suspects = [...failure.workers, ...values];
  const [culprit, ...others] = suspects;

  const own = adviceOf(reason, groupNameOf(group), failure, verdict);
  return {
    culprits: culprit ? [{ ...culprit, sentence: groupPrefix + culprit.sentence }] : [],
    evidence: [...others.map(({ sentence }) => sentence), failure.note ?? ''],
    advice: adviceOnError(cause, own, reason.cause === wanted),
    examinedAt: culprit && reason.examinedAt,
  };
}

/**
 * The advice for all messages of an error. `own` is that of one queue, and `isForAll` says whether
 * it is about the right messages: the dead letters, or else the retries.
 */
function adviceOnError(cause: BrokerCause, own?: Advice, isForAll = false): Advice {
  const { id, title, dead = 0, retrying = 0, estimated } = cause;
  const isAlone = groupCount(cause) === 1 && isForAll;
  if (isThrottling(title)) {
    return (isAlone && own) || throttlingAdvice;
  }
  if (dead + retrying === 0) {
    return own ?? { text: cause.advice };
  }

  const key = repairKeyOf(dead ? 'dead' : 'retrying', dead || retrying, estimated);
  if (isAlone && own?.repair) {
    return { ...own, key };
  }

  // Evidence from some messages does not make a repair of all safe.
  const text = own && !own.repair?.isSafe ? own.text : cause.advice;
  const command = ['cause', dead ? 'redrive' : 'retry', id];
  return { text, key, repair: { command, isSafe: false } };
}

const groupLabel = ({ kind, name }: AffectedGroup): string => `${capitalized(kind)} ${name}`;

/** The facts of an incident, the main one first. `causes` are those of `causesInGroup`. */
function factsOf(
  incident: CurrentIncident,
  causes: readonly BrokerCause[],
  verdict: readonly Reason[],
): string[] {
  const lead = causes[0]!;
  const {
    details = [],
    affected: [group],
  } = lead;
  if (group === undefined) {
    return [...details];
  }

  const isExpiring = causes.some(({ kind }) => kind === 'expiring');
  const losses = verdict.filter(({ cause }) => isExpiring && cause === 'messages_lost');
  const others = [...causes.slice(1).map(causeSentence), ...losses.map(({ sentence }) => sentence)];

  const own = group.short ?? group.sentence;
  if (groupCount(incident) === 1) {
    return [...details, lead.kind === 'error' ? errorTotals(lead) : own, ...others];
  }

  // The keys of an error act on all its queues. Other keys act on the chosen one.
  const inGroup = `${groupLabel(group)}: ${own}`;
  const counts = lead.kind === 'error' ? [errorTotals(lead)] : [inGroup, messageTotals(lead)];
  const elsewhere = incident.causes
    .filter(({ id }) => !causes.some((cause) => cause.id === id))
    .map(({ title, queues, subscriptions }) => `${title}: ${groupsText(queues, subscriptions)}.`);
  return [...details, ...counts, ...others, ...elsewhere].filter(Boolean);
}

const causeSentence = ({ kind, title, affected: [own] }: BrokerCause): string =>
  kind === 'error' ? `Failing: ${title}. ${own!.sentence}` : own!.sentence;

const messageTotals = ({ messages }: BrokerCause): string =>
  messages ? `${commaCountText(messages, 'message')} in all.` : '';

/** The messages of an error in each state. */
function errorTotals(cause: BrokerCause): string {
  const { retrying = 0, lastAttempt, dead = 0, messages = 0, affected } = cause;
  const moved = messages - retrying - dead;
  const target = groupCount(cause) > 1 ? 'other queues' : affected[0]?.movedTo;
  const amounts = [
    retrying && `${thousandsText(retrying)} waiting for a retry`,
    lastAttempt && `${thousandsText(lastAttempt)} on the last attempt`,
    dead && deadLetterCountText(dead),
    moved > 0 && deadLetterCountText(moved, target),
  ].filter(Boolean);

  if (amounts.length === 0) {
    return 'Recent attempts failed, but no message is waiting for a retry.';
  }
  return `${cause.estimated ? 'About ' : ''}${amounts.join(', ')}.`;
}
