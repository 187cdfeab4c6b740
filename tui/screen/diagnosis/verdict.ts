import { effects, type Harm } from '../../../proto/diagnosis/effects.ts';
import {
  causes,
  effectOf,
  type Reason,
  rankOf,
  rowOf,
  type Severity,
  severityOf,
} from '../../../proto/diagnosis/verdict.ts';
import type { CurrentIncident, Queue, Subscription } from '../../client/client.ts';
import { isLeaderless } from '../messages/message.ts';
import { type Line, span } from '../terminal/line.ts';
import { wrapWords } from '../terminal/text-width.ts';
import type { Token } from '../terminal/theme.ts';

interface VerdictLook {
  readonly sign: string;
  readonly token: Token;
}

/** The sign and colour of each severity. */
export const severityLooks: Readonly<Record<Severity, VerdictLook>> = {
  failure: { sign: '✖', token: 'danger' },
  warning: { sign: '!', token: 'warn' },
  fine: { sign: '✔', token: 'ok' },
};

/** The look of a harmless fact, or of a trouble that is over. */
export const harmlessLook: VerdictLook = { sign: '·', token: 'muted' };

/** The look of a trouble. Only a failure of the broker and lost or refused messages are red. */
function troubleLook(harm: Harm, severity: Severity): VerdictLook {
  if (harm === 'broker' || harm === 'lost') {
    return severityLooks.failure;
  }
  return harm === 'dropped' ? harmlessLook : { ...severityLooks[severity], token: 'warn' };
}

/** The sign and colour of a finding. */
export function lookOf(reason: Reason): VerdictLook {
  const severity = severityOf(reason);
  if (severity !== 'fine') {
    return troubleLook(effects[effectOf(reason)].harm, severity);
  }
  return harmlessLook;
}

/** The sign and colour of an incident. */
export const incidentLook = (incident: CurrentIncident & { hasEnded?: true }): VerdictLook =>
  incident.hasEnded ? severityLooks.fine : troubleLook(incident.harm, incident.causes[0]!.severity);

const tokenOrder: readonly Token[] = ['danger', 'warn', 'muted'];

/** A number above 0 that is larger for a worse trouble: by its colour, and then by its cause. */
export const weightOf = (trouble: Reason): number =>
  (tokenOrder.length - tokenOrder.indexOf(lookOf(trouble).token)) * causes.length - rankOf(trouble);

/** Wraps a sentence behind its sign. Only the sign has the colour. */
export function signedLines({ sign, token }: VerdictLook, text: string, width: number): Line[] {
  return wrapWords(text, width - 3).map((words, row) => [
    span(` ${row === 0 ? sign : ' '} `, token),
    span(words),
  ]);
}

type Count = 'ready' | 'leased' | 'retrying' | 'dead';

/** The count of messages that a finding is about. A finding about a node or a quota has none. */
function countOf({ cause }: Reason): Count | undefined {
  const { countedBy, example, edge } = rowOf(cause) ?? {};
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

/** The colour of a figure that shows these counts: that of the worst trouble about one of them. */
export function countToken(why: readonly Reason[], ...counts: readonly Count[]): Token | undefined {
  const trouble = troublesIn(why).find((reason) =>
    counts.some((count) => count === countOf(reason)),
  );
  return trouble && lookOf(trouble).token;
}

/** The colour of a figure that adds up all waiting messages. */
export const waitingToken = (why: readonly Reason[]) =>
  countToken(why, 'ready', 'leased', 'retrying');

/**
 * A figure of a queue or subscription, or `?` while it has no leader, because nobody knows the
 * figure then.
 */
export const knownText = (group: Queue | Subscription | undefined, text: string): string =>
  group !== undefined && isLeaderless(group) ? '?' : text;

/** The findings that need attention, worst first. */
export function troublesIn(why: readonly Reason[]): readonly Reason[] {
  if (why[0]?.cause === 'keeping_up') {
    return [];
  }
  return why
    .filter((reason) => severityOf(reason) !== 'fine')
    .sort((a, b) => weightOf(b) - weightOf(a));
}
