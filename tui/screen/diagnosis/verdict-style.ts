import { adviceOf, anyQueue } from '../../../proto/shared/diagnosis/advice.ts';
import { effects, type HarmClass } from '../../../proto/shared/diagnosis/cause-harm-ranking.ts';
import {
  causes,
  effectOf,
  findingRankOf,
  queueRowOf,
  type Reason,
  type Severity,
} from '../../../proto/shared/diagnosis/groups/verdict.ts';
import type { CurrentIncident, Queue, Subscription } from '../../client/client.ts';
import type { KeyMeaning } from '../key-bindings.ts';
import { isLeaderless } from '../messages/message-model.ts';
import { type Line, span } from '../terminal/styled-line.ts';
import { wrapWords } from '../terminal/text-width.ts';
import type { StyleToken } from '../terminal/theme.ts';

interface VerdictStyle {
  readonly sign: string;
  readonly token: StyleToken;
}

/** The sign and colour of each severity. */
export const severityStyles: Readonly<Record<Severity, VerdictStyle>> = {
  failure: { sign: '✖', token: 'danger' },
  warning: { sign: '!', token: 'warn' },
  fine: { sign: '✔', token: 'ok' },
};

/** The style of a harmless fact, or of a trouble that is over. */
export const harmlessStyle: VerdictStyle = { sign: '·', token: 'muted' };

/** All styles, the worst first. Every list of troubles has this order. */
const styles = [severityStyles.failure, severityStyles.warning, harmlessStyle, severityStyles.fine];

/** The style of a trouble. A failure of the broker, or a loss of messages, is always a failure. */
function troubleStyle(harm: HarmClass, severity: Severity): VerdictStyle {
  if (harm === 'broker' || harm === 'lost') {
    return severityStyles.failure;
  }
  return harm === 'dropped' ? harmlessStyle : severityStyles[severity];
}

/** The sign and colour of a finding. */
export function reasonStyle(reason: Reason): VerdictStyle {
  const { severity } = reason;
  if (severity !== 'fine') {
    return troubleStyle(effects[effectOf(reason)].harm, severity);
  }
  return harmlessStyle;
}

/** The sign and colour of an incident: those of its worst cause. */
export function incidentStyle({ harm, causes: own }: CurrentIncident): VerdictStyle {
  // The harm already says whether a full queue refuses messages, or only drops them.
  const fails = own.some(({ kind, severity }) => severity === 'failure' && kind !== 'full');
  return troubleStyle(harm, fails ? 'failure' : 'warning');
}

/** The sign and colour of a queue's or subscription's worst trouble, if it has any. */
export function worstStyle(why: readonly Reason[]): VerdictStyle | undefined {
  const [worst] = troublesIn(why);
  return worst && reasonStyle(worst);
}

const styleRank = (style: VerdictStyle = severityStyles.fine): number => styles.indexOf(style);

/** Sorts rows by their signs, the worst first. Rows with the same sign keep their order. */
export function worstFirst<Row>(
  rows: readonly Row[],
  styleOfRow: (row: Row) => VerdictStyle | undefined,
): Row[] {
  return rows.toSorted((a, b) => styleRank(styleOfRow(a)) - styleRank(styleOfRow(b)));
}

/** A number above 0 that is larger for a worse trouble: by its sign, and then by its cause. */
export const weightOf = (trouble: Reason): number =>
  (styles.length - styleRank(reasonStyle(trouble))) * causes.length - findingRankOf(trouble);

/** Wraps a sentence behind its sign. Only the sign has the colour. */
export function linesWithSign({ sign, token }: VerdictStyle, text: string, width: number): Line[] {
  return wrapWords(text, width - 4).map((words, row) => [
    span(` ${row === 0 ? sign : ' '} `, token),
    span(words),
  ]);
}

type Count = 'ready' | 'leased' | 'retrying' | 'dead';

/** The count of messages that a finding is about. A finding about a node or a quota has none. */
function countOf({ cause }: Reason): Count | undefined {
  const { countedBy, example, edge } = queueRowOf(cause) ?? {};
  if (edge === 'dead') {
    return 'dead';
  }
  if (example === 'leased') {
    return 'leased';
  }
  if (countedBy === 'retrying') {
    return 'retrying';
  }
  return countedBy !== undefined || cause === 'full' ? 'ready' : undefined;
}

/** The colour of a number that shows these counts: that of the worst trouble about one of them. */
export function countToken(
  why: readonly Reason[],
  ...counts: readonly Count[]
): StyleToken | undefined {
  const trouble = troublesIn(why).find((reason) =>
    counts.some((count) => count === countOf(reason)),
  );
  return trouble && reasonStyle(trouble).token;
}

/**
 * A stat of a queue or subscription, or `?` while it has no leader, because nobody knows its value
 * then.
 */
export const statOrUnknown = (group: Queue | Subscription | undefined, text: string): string =>
  group !== undefined && isLeaderless(group) ? '?' : text;

/** The keys that the advice for a queue's or subscription's troubles names, the worst first. */
export const advisedKeys = (why: readonly Reason[]): KeyMeaning[] =>
  troublesIn(why).flatMap((reason) => adviceOf(reason, anyQueue, undefined, why).key?.[0] ?? []);

/** The findings that need attention, worst first. */
export function troublesIn(why: readonly Reason[]): readonly Reason[] {
  if (why[0]?.cause === 'keeping_up') {
    return [];
  }
  return why
    .filter((reason) => reason.severity !== 'fine')
    .sort((a, b) => weightOf(b) - weightOf(a));
}
