// Judges a queue or subscription by the rows of its causes.

import { sumOf } from '../../sum.ts';
import {
  type CauseAllowance,
  type CauseFacts,
  type PublicQueueStats,
  type QueueCauseRow,
  type Reason,
  type Severity,
  shownFacts,
} from '../cause-definition.ts';
import type { CauseEffect } from '../cause-harm-ranking.ts';
import { listedCausesMax } from '../comparison/failure-cause-types.ts';
import { instantOf } from '../format-text.ts';
import { failureRows } from './failure-cause-definitions.ts';
import { allowedWait } from './finding-tolerances.ts';
import type { GroupHealth } from './health-facts.ts';
import { lostMessagesRow } from './lost-messages.ts';
import { postponedRow } from './postponed-messages.ts';
import { warningRows } from './queue-warnings.ts';
import { keepingUpRow } from './throughput-causes.ts';

export type { Reason, Severity };

const problemRows = [...failureRows, ...warningRows, postponedRow, lostMessagesRow];

/** The rows of all causes of a queue or subscription, the worst first. */
export const queueRows = [...problemRows, keepingUpRow];

export type Cause = (typeof queueRows)[number]['cause'];

/** All causes, the worst first. */
export const causes: readonly string[] = queueRows.map(({ cause }) => cause);

/** The row of a cause. Undefined for a cause that only a newer node knows. */
export const queueRowOf = (cause: string): QueueCauseRow | undefined =>
  queueRows[causes.indexOf(cause)];

/**
 * All findings, worst first. Never empty. They have private facts only for a caller who may read
 * the messages.
 */
export function verdictOf(health: GroupHealth, mayRead: boolean): Reason[] {
  const findings = problemRows.flatMap((row) => findingOf(row, health) ?? []);
  const troubles = findings.filter(isTrouble);
  const waits = findings
    .filter((one) => !isTrouble(one) && one.allowance?.flag === allowedWait.flag)
    .filter(({ row }) => !row.isAside?.(health));

  // The reason for an allowed wait says more than the plain numbers.
  const main = [...troubles, ...waits];
  if (main.length === 0) {
    main.push(findingOf(keepingUpRow, health)!);
  }

  const others = findings.filter((one) => !main.includes(one));
  return [...main, ...others].map((finding) => reasonOf(finding, health, mayRead));
}

interface Finding {
  readonly row: QueueCauseRow;
  readonly since?: number | undefined;
  readonly facts: CauseFacts;
  readonly severity: Severity;
  readonly allowance?: CauseAllowance | undefined;
}

const isTrouble = ({ severity }: Finding): boolean => severity !== 'fine';

/**
 * Applies the rule of a row. A finding that may follow from an unhealthy node is left out, because
 * it would blame others.
 */
function findingOf(row: QueueCauseRow, health: GroupHealth): Finding | undefined {
  const found = row.find(health);
  const { sickness } = health.symptoms;
  if (found === undefined || (sickness && row.mayFollowFrom?.(sickness, found.facts))) {
    return undefined;
  }

  const severity = severityInRow(row, found.facts);
  const allowance = severity === 'fine' ? undefined : row.allowance?.(found.facts);
  return { ...found, row, allowance, severity: allowance?.covers(health) ? 'fine' : severity };
}

/** The severity of a finding that no allowance covers. */
function severityInRow(row: QueueCauseRow, facts: CauseFacts): Severity {
  if (row.isHarmless?.(facts)) {
    return 'fine';
  }
  return failureRows.some((one) => one === row) ? 'failure' : 'warning';
}

function reasonOf(finding: Finding, health: GroupHealth, mayRead: boolean): Reason {
  const { row, since, severity, allowance } = finding;
  const { now, counts, rates, options, paused } = health;
  const queue = {
    now,
    counts,
    rates,
    options,
    paused,
    ageMs: since === undefined ? undefined : now - since,
  };
  const facts = shownFacts(row, finding.facts, mayRead);

  const details = row.details?.(facts, queue) ?? [];
  if (!isTrouble(finding) && allowance?.isChosen(health)) {
    details.push(`This is within ${allowance.flag}.`);
  }
  const offer = isTrouble(finding) && allowance?.offer(health);

  return {
    cause: row.cause,
    severity,
    since: since === undefined ? null : instantOf(since),
    facts,
    sentence: row.sentence(facts, queue),
    ...(details.length > 0 && { details }),
    ...(offer && { allowWith: `${allowance!.flag} ${offer}` }),
  };
}

/**
 * Gives a finding the count of its comparison. That was read a moment later than the verdict, and
 * messages may have failed meanwhile. An estimate does not replace an exact count.
 */
export function withComparedCount(reason: Reason, queue: PublicQueueStats): Reason {
  const { causes: failures = [] } = reason;
  const row = queueRowOf(reason.cause)!;
  const sum = sumOf(failures, ({ count }) => count);
  if (row.countedBy === undefined || sum === 0 || failures.some(({ isEstimate }) => isEstimate)) {
    return reason;
  }
  const before = Number(reason.facts[row.countedBy]);
  const count = failures.length < listedCausesMax ? sum : Math.max(sum, before);
  if (count === before) {
    return reason;
  }
  const facts = { ...reason.facts, [row.countedBy]: count };
  return { ...reason, facts, sentence: row.sentence(facts, queue) };
}

/** The number of messages that a finding is about, if it counts any. */
export function messageCountOf({ cause, facts }: Reason): number | undefined {
  const count = facts[queueRowOf(cause)?.countedBy ?? ''];
  return typeof count === 'number' ? count + Number(facts.runnable ?? 0) : undefined;
}

type Found = Pick<Reason, 'cause' | 'facts'>;

/** The effect of a finding. A cause that only a newer node knows counts as a failure. */
export function effectOf({ cause, facts }: Found): CauseEffect {
  const { effect = 'failing' } = queueRowOf(cause) ?? {};
  return typeof effect === 'function' ? effect(facts) : effect;
}

/** The title of a cause as the part of a sentence. */
export function titleClauseOf(cause: string): string | undefined {
  const title = queueRowOf(cause)?.title;
  return title && title[0]!.toLowerCase() + title.slice(1);
}

/** A finding in a few words that fit after a colon. Undefined if its effect says all. */
export function findingSummaryOf({ cause, facts }: Found): string | undefined {
  const row = queueRowOf(cause);
  return row?.summary ? row.summary(facts) : titleClauseOf(cause);
}

/** The sentence of a finding, without the words of its title. */
export const shortSentenceOf = ({ cause, facts, sentence }: Reason): string =>
  queueRowOf(cause)?.short?.(facts) ?? sentence;

/**
 * The rank of a finding among all, from 0 for the worst. A cause from a newer node is the last
 * warning.
 */
export function findingRankOf(reason: Reason): number {
  if (reason.severity === 'fine') {
    return causes.length;
  }
  return causes.includes(reason.cause) ? causes.indexOf(reason.cause) : problemRows.length;
}

/** The rank of the worst cause among the problems, or -1 if there is none. */
function worstProblem(health: GroupHealth): number {
  return problemRows.findIndex((row) => {
    const found = findingOf(row, health);
    return found !== undefined && isTrouble(found);
  });
}

/** A number that sorts by the worst cause, then by `backlog`. */
export function troubleScore(health: GroupHealth, backlog: number): number {
  const worst = worstProblem(health);
  return (worst < 0 ? 0 : problemRows.length - worst) * 2 ** 40 + backlog;
}

/**
 * 2 for a failure, 1 for a warning, and otherwise 0. A list in this order stands still while
 * messages come and go.
 */
export function severityScore(health: GroupHealth): number {
  const worst = worstProblem(health);
  if (worst < 0) {
    return 0;
  }
  return worst < failureRows.length ? 2 : 1;
}
