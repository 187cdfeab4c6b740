// Adds a queue's own findings to a cause of the broker.
//
// The list of causes and a queue's verdict are two readings, and messages fail between them. A list
// must not say "33 dead letters" above "All 32 have currency JPY". So the verdict replaces all that
// the list has said about its queue.

import {
  adviceOf,
  comparedLines,
  findingLinesOf,
  type NamedGroup,
} from '../../../proto/shared/diagnosis/advice.ts';
import type { Advice } from '../../../proto/shared/diagnosis/cause-definition.ts';
import { clientRowOf } from '../../../proto/shared/diagnosis/client-causes.ts';
import { nodeRowOf } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import type { FailureCause } from '../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { missingComparisonText } from '../../../proto/shared/diagnosis/comparison/missing-comparison.ts';
import { failedCountText } from '../../../proto/shared/diagnosis/format-text.ts';
import { messageCountOf, shortSentenceOf } from '../../../proto/shared/diagnosis/groups/verdict.ts';
import {
  adviseOnTopicDedup,
  topicDedupFactsOf,
} from '../../../proto/shared/diagnosis/topic-dedup-cause.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { AffectedGroup, BrokerCause, Reason } from '../../client/client.ts';

/** The part of a cause that lies in one queue or subscription, according to its verdict. */
export interface GroupFindings {
  readonly group: AffectedGroup;
  /** The lines below the group's sentence. */
  readonly findings: readonly string[];
  /** The time of the comparison, if it comes from the record of an incident. */
  readonly examinedAt?: string | undefined;
  /** The advice. An error has one for its retries and one for its dead letters, once compared. */
  readonly advice: readonly Advice[];
}

export const groupNameOf = ({ kind, name }: Pick<AffectedGroup, 'kind' | 'name'>) =>
  ({ noun: kind === 'queue' ? 'queue' : 'sub', name }) as const satisfies NamedGroup;

/**
 * The advice for a cause that lies in the broker or in a topic. Undefined if it lies in its queues,
 * whose verdicts then advise.
 */
export function adviceOfBroker({ kind, facts }: BrokerCause): Advice | undefined {
  const ofTopic = topicDedupFactsOf({ kind, facts });
  return ofTopic
    ? adviseOnTopicDedup(ofTopic)
    : (nodeRowOf(kind) ?? clientRowOf(kind))?.advise(facts);
}

/** Finds a cause in the verdict of one of its groups. Undefined if the verdict does not have it. */
export function findCauseInGroup(
  cause: BrokerCause,
  group: AffectedGroup,
  reasons: readonly Reason[],
): GroupFindings | undefined {
  if (cause.kind === 'error') {
    return examineError(cause.id, group, reasons);
  }
  const reason = reasons.find((each) => each.cause === group.problem);
  if (reason === undefined) {
    return undefined;
  }
  const messages = messageCountOf(reason);
  const isCounted = group.messages !== undefined && typeof messages === 'number';
  const short = group.short && { short: shortSentenceOf(reason) };
  return {
    group: { ...group, sentence: reason.sentence, ...short, ...(isCounted && { messages }) },
    findings: findingLinesOf(reason),
    examinedAt: reason.examinedAt,
    advice: [adviceOf(reason, groupNameOf(group), undefined, reasons)],
  };
}

function examineError(
  id: string,
  group: AffectedGroup,
  reasons: readonly Reason[],
): GroupFindings | undefined {
  const found = reasons.flatMap((reason) => {
    const failure = reason.causes?.find((each) => each.id === id);
    return failure ? [{ reason, failure }] : [];
  });
  if (found.length === 0) {
    return uncompared(group, reasons);
  }
  const countOf = (cause: string) =>
    found.find(({ reason }) => reason.cause === cause)?.failure.count;
  // A verdict leaves out a few retries. No finding counts them then.
  const retrying = countOf('failing') ?? group.retrying ?? 0;
  // Dead letters that are newer than the verdict are still among its retries.
  const knowsDead = reasons.some(({ cause }) => cause === 'dead_letters');
  const dead = countOf('dead_letters') ?? (knowsDead ? (group.dead ?? 0) : 0);

  const isMixed = retrying > 0 && dead > 0;
  const failures = found.map(({ reason, failure }) =>
    isMixed ? withState(failure, reason) : failure,
  );
  const estimated = found.some(({ failure }) => failure.isEstimate);
  const { estimated: _listed, ...listed } = group;
  return {
    group: {
      ...listed,
      sentence: failedCountText(retrying, dead, estimated, group.movedTo),
      messages: retrying + dead,
      retrying,
      lastAttempt: Math.min(group.lastAttempt ?? 0, retrying),
      dead: group.movedTo ? 0 : dead,
      ...(estimated && { estimated }),
    },
    findings: [...new Set(failures.flatMap(comparedLines))],
    examinedAt: found.find(({ reason }) => reason.examinedAt)?.reason.examinedAt,
    advice: found.map(({ reason, failure }) => adviceOf(reason, groupNameOf(group), failure)),
  };
}

/** Says in each counting sentence of a comparison which of an error's messages it counts. */
function withState(failure: FailureCause, { cause }: Reason): FailureCause {
  const state = cause === 'failing' ? 'Retries' : 'Dead letters';
  const shared = failure.shared.map((one) => ({ ...one, sentence: `${state}: ${one.sentence}` }));
  return { ...failure, shared, ...(failure.note && { note: `${state}: ${failure.note}` }) };
}

/** The part of an error in a group whose comparison is missing. Undefined if it is not missing. */
function uncompared(group: AffectedGroup, reasons: readonly Reason[]): GroupFindings | undefined {
  const reason = reasons.find(({ cause }) => cause === group.problem);
  const sentence = reason && missingComparisonText(reason);
  return sentence ? { group, findings: [sentence], advice: [] } : undefined;
}

/** Replaces some of a cause's groups, by their index, and corrects its totals. */
export function withGroupFindings(
  cause: BrokerCause,
  examined: readonly (GroupFindings | undefined)[],
): BrokerCause {
  const affected = cause.affected.map((group, index) => examined[index]?.group ?? group);
  const corrected = { ...cause, affected };
  for (const field of ['messages', 'retrying', 'lastAttempt', 'dead'] as const) {
    const sum = (groups: readonly AffectedGroup[]) => sumOf(groups, (group) => group[field] ?? 0);
    if (cause[field] !== undefined) {
      corrected[field] = cause[field] - sum(cause.affected) + sum(affected);
    }
  }
  const isWhole = affected.length === cause.queues + cause.subscriptions;
  if (affected.some(({ estimated }) => estimated)) {
    corrected.estimated = true;
  } else if (isWhole) {
    delete corrected.estimated;
  }
  return corrected;
}
