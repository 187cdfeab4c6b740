// The examiner's schedule: when the next survey and each inspection are due, and whether the node
// has time for them. Times are monotonic ms.
import { sumOf } from '../../../../proto/shared/sum.ts';
import type { IncidentKind } from '../../groups/incident-records.ts';

/**
 * A survey begins at least `ms` after the last, and so late that surveys take 1 % of the time. But
 * alerts rest on the surveys, so the interval is never longer than `msMax`.
 */
const surveyInterval = { ms: 5_000, factor: 100, msMax: 60_000 };
/** The interval after an inspection doubles from `ms` up to `msMax`. */
const inspectionInterval = { ms: 10_000, msMax: 300_000 };
/**
 * No inspection begins if the inspections of the last minute have cost this much. The rest of 5 %
 * is left for the inspection that runs, the surveys, and the store's thread.
 */
const budget = { ms: 1_300, inMs: 60_000 };

export interface IncidentKey {
  readonly group: number;
  readonly kind: IncidentKind;
}

/** The next inspection of a lasting incident. */
export interface Inspection extends IncidentKey {
  dueAt: number;
  /** The delay before this inspection. 0 for the first one. */
  delayMs: number;
  /** The state of the group at the last inspection whose result is in the record. */
  state?: string;
}

const keyOf = ({ group, kind }: IncidentKey): string => `${group} ${kind}`;

export class InspectionSchedule {
  #surveyAt: number;
  #inspections = new Map<string, Inspection>();
  /** The earliest time at which an inspection may be due. It saves a search at each tick. */
  #nextDueAt = 0;
  #costs: { readonly at: number; readonly ms: number }[] = [];

  constructor(now: number) {
    this.#surveyAt = now + surveyInterval.ms;
  }

  isSurveyDue(now: number): boolean {
    return now >= this.#surveyAt;
  }

  /**
   * The inspection to run now. An incident without an inspection goes before those that have had
   * one.
   */
  dueInspection(now: number): Inspection | undefined {
    if (now < this.#nextDueAt || this.#spentBy(now) >= budget.ms) {
      return undefined;
    }

    let next: Inspection | undefined;
    this.#nextDueAt = Number.POSITIVE_INFINITY;
    for (const inspection of this.#inspections.values()) {
      this.#nextDueAt = Math.min(this.#nextDueAt, inspection.dueAt);
      if (inspection.dueAt <= now && inspection.dueAt < (next?.dueAt ?? Number.POSITIVE_INFINITY)) {
        next = inspection;
      }
    }
    return next;
  }

  /** Charges a task, and sets the time of its repetition. */
  done(task: 'survey' | Inspection, beganAt: number, costMs: number): void {
    if (task === 'survey') {
      const { ms, factor, msMax } = surveyInterval;
      this.#surveyAt = beganAt + Math.min(Math.max(ms, factor * costMs), msMax);
      return;
    }

    if (costMs > 0) {
      this.#costs.push({ at: beganAt + costMs, ms: costMs });
    }
    task.delayMs = Math.min(2 * task.delayMs || inspectionInterval.ms, inspectionInterval.msMax);
    task.dueAt = beganAt + task.delayMs;
  }

  /** Plans inspections of these incidents, and forgets all others. */
  keep(lasting: readonly IncidentKey[]): void {
    const inspectionOf = (trouble: IncidentKey): Inspection =>
      this.#inspections.get(keyOf(trouble)) ?? { ...trouble, dueAt: 0, delayMs: 0 };
    this.#inspections = new Map(lasting.map((trouble) => [keyOf(trouble), inspectionOf(trouble)]));
    this.#nextDueAt = 0;
  }

  #spentBy(now: number): number {
    this.#costs = this.#costs.filter(({ at }) => now - at < budget.inMs);
    return sumOf(this.#costs, ({ ms }) => ms);
  }
}
