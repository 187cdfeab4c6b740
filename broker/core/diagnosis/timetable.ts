// The examiner's timetable: when the next survey and each look are due, and whether the node has
// time for them. Times are monotonic ms.
import { sumOf } from '../../../proto/sum.ts';
import type { IncidentKind } from '../groups/incident-records.ts';

/**
 * A survey begins at least `ms` after the last, and so late that surveys take 1 % of the time. But
 * alerts rest on the surveys, so the pause is never longer than `msMax`.
 */
const surveyPause = { ms: 5_000, factor: 100, msMax: 60_000 };
/** The pause after a look doubles from `ms` up to `msMax`. */
const lookPause = { ms: 10_000, msMax: 300_000 };
/**
 * No look begins if the looks of the last minute have cost this much. The rest of 5 % is left for
 * the look that runs, the surveys, and the store's thread.
 */
const budget = { ms: 1_300, inMs: 60_000 };

export interface Trouble {
  readonly group: number;
  readonly kind: IncidentKind;
}

/** The next look at a lasting incident. */
export interface Look extends Trouble {
  dueAt: number;
  /** The pause before this look. 0 for the first one. */
  pauseMs: number;
  /** The state of the group at the last look whose result is in the record. */
  state?: string;
}

const keyOf = ({ group, kind }: Trouble): string => `${group} ${kind}`;

export class Timetable {
  #surveyAt: number;
  #looks = new Map<string, Look>();
  /** The earliest time at which a look may be due. It saves a search at each tick. */
  #lookAt = 0;
  #costs: { readonly at: number; readonly ms: number }[] = [];

  constructor(now: number) {
    this.#surveyAt = now + surveyPause.ms;
  }

  isSurveyDue(now: number): boolean {
    return now >= this.#surveyAt;
  }

  /** The look to take now. An incident without a look goes before those that have had one. */
  dueLook(now: number): Look | undefined {
    if (now < this.#lookAt || this.#spentBy(now) >= budget.ms) {
      return undefined;
    }

    let next: Look | undefined;
    this.#lookAt = Number.POSITIVE_INFINITY;
    for (const look of this.#looks.values()) {
      this.#lookAt = Math.min(this.#lookAt, look.dueAt);
      if (look.dueAt <= now && look.dueAt < (next?.dueAt ?? Number.POSITIVE_INFINITY)) {
        next = look;
      }
    }
    return next;
  }

  /** Charges a task, and sets the time of its repetition. */
  done(task: 'survey' | Look, beganAt: number, costMs: number): void {
    if (task === 'survey') {
      const { ms, factor, msMax } = surveyPause;
      this.#surveyAt = beganAt + Math.min(Math.max(ms, factor * costMs), msMax);
      return;
    }

    if (costMs > 0) {
      this.#costs.push({ at: beganAt + costMs, ms: costMs });
    }
    task.pauseMs = Math.min(2 * task.pauseMs || lookPause.ms, lookPause.msMax);
    task.dueAt = beganAt + task.pauseMs;
  }

  /** Plans looks at these incidents, and forgets all others. */
  keep(lasting: readonly Trouble[]): void {
    const lookOf = (trouble: Trouble): Look =>
      this.#looks.get(keyOf(trouble)) ?? { ...trouble, dueAt: 0, pauseMs: 0 };
    this.#looks = new Map(lasting.map((trouble) => [keyOf(trouble), lookOf(trouble)]));
    this.#lookAt = 0;
  }

  #spentBy(now: number): number {
    this.#costs = this.#costs.filter(({ at }) => now - at < budget.inMs);
    return sumOf(this.#costs, ({ ms }) => ms);
  }
}
