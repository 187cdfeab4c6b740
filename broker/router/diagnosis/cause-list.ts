import type { Severity } from '../../../proto/diagnosis/verdict.ts';
import type { AffectedGroup, BrokerCause } from '../../../proto/http/broker-causes.ts';
import { sumOf } from '../../../proto/sum.ts';

/** A cause without its totals. */
export interface Subject
  extends Pick<BrokerCause, 'id' | 'kind' | 'title' | 'details' | 'advice' | 'facts'> {
  /** The cause's place among causes of equal severity, from the lowest for the worst. */
  readonly rank: number;
  /** The least severity of a cause that is listed even if it affects no queue. */
  readonly severity?: Severity;
}

interface Collected {
  subject: Subject;
  readonly affected: AffectedGroup[];
}

const mixedAdvice = 'These queues need different repairs. Look at each one.';

const severities: readonly Severity[] = ['failure', 'warning', 'fine'];

type Weighed = Pick<AffectedGroup, 'severity' | 'messages'>;

const bySeverity = (a: Weighed, b: Weighed): number =>
  severities.indexOf(a.severity) - severities.indexOf(b.severity);
const byMessages = (a: Weighed, b: Weighed): number => (b.messages ?? 0) - (a.messages ?? 0);
const worstGroupFirst = (a: AffectedGroup, b: AffectedGroup): number =>
  bySeverity(a, b) || byMessages(a, b) || (a.name < b.name ? -1 : 1);

/** Collects queues and subscriptions under their causes, and adds up their messages. */
export class CauseList {
  readonly #causes = new Map<string, Collected>();

  subject(id: string): Subject | undefined {
    return this.#causes.get(id)?.subject;
  }

  /** Adds a cause, or gives it a new title. */
  add(subject: Subject, affected?: AffectedGroup): void {
    const collected = this.#causes.get(subject.id) ?? { subject, affected: [] };
    this.#causes.set(subject.id, collected);
    // The advice for one queue may harm another: more workers help a flood, but not a slow
    // database.
    const isAgreed = subject.advice === collected.subject.advice;
    collected.subject = {
      ...collected.subject,
      title: subject.title,
      ...(!isAgreed && { advice: mixedAdvice }),
    };
    if (affected) {
      collected.affected.push(affected);
    }
  }

  /**
   * Returns all causes, the worst first. A few retries in working queues are normal, and are left
   * out.
   */
  sorted(): BrokerCause[] {
    const rankOf = ({ id }: BrokerCause) => this.subject(id)!.rank;
    return Array.from(this.#causes.values(), withTotals)
      .filter(({ severity, dead, kind }) => severity !== 'fine' || dead || kind === 'dead_letters')
      .sort(
        (a, b) =>
          bySeverity(a, b) ||
          rankOf(a) - rankOf(b) ||
          byMessages(a, b) ||
          (a.title < b.title ? -1 : 1),
      );
  }
}

/** Returns a cause with only its worst `count` queues and subscriptions, in order. */
export function withWorst(cause: BrokerCause, count: number): BrokerCause {
  return { ...cause, affected: cause.affected.sort(worstGroupFirst).slice(0, count) };
}

function withTotals({ subject: { rank: _rank, ...subject }, affected }: Collected): BrokerCause {
  const hasSeverity = (severity: Severity) =>
    subject.severity === severity || affected.some((group) => group.severity === severity);
  const queues = affected.filter(({ kind }) => kind === 'queue').length;
  const cause: BrokerCause = {
    ...subject,
    severity: severities.find(hasSeverity) ?? 'fine',
    queues,
    subscriptions: affected.length - queues,
    affected,
  };
  for (const field of ['messages', 'retrying', 'lastAttempt', 'dead'] as const) {
    const isKnown = affected.length > 0 && affected.every((group) => group[field] !== undefined);
    if (isKnown) {
      cause[field] = sumOf(affected, (group) => group[field]!);
    }
  }
  if (affected.some(({ estimated }) => estimated)) {
    cause.estimated = true;
  }
  return cause;
}
