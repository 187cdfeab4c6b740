import type { AffectedGroup, BrokerCause } from '../../../proto/http/broker-causes.ts';
import {
  byMessages,
  bySeverity,
  type CauseDescription,
  withTotals,
  worstGroupFirst,
} from '../../../proto/shared/diagnosis/incidents/affected-groups.ts';

export interface CauseSubject extends CauseDescription {
  /** The cause's position among causes of equal severity, from the lowest for the worst. */
  readonly rank: number;
}

interface Collected {
  subject: CauseSubject;
  readonly affected: AffectedGroup[];
}

const mixedAdvice = 'These queues need different repairs. Look at each one.';

/** Collects queues and subscriptions under their causes, and adds up their messages. */
export class CauseCollector {
  readonly #causes = new Map<string, Collected>();

  subject(id: string): CauseSubject | undefined {
    return this.#causes.get(id)?.subject;
  }

  /** Adds a cause, or gives it a new title. */
  add(subject: CauseSubject, affected?: AffectedGroup): void {
    const collected = this.#causes.getOrInsert(subject.id, { subject, affected: [] });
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
    return Array.from(this.#causes.values(), causeOf)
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
export function withWorstGroups(cause: BrokerCause, count: number): BrokerCause {
  return { ...cause, affected: cause.affected.sort(worstGroupFirst).slice(0, count) };
}

const causeOf = ({ subject: { rank: _rank, ...words }, affected }: Collected): BrokerCause =>
  withTotals(words, affected);
