import type { IRun, IScheduleState } from '../../../proto/log/protobuf-types.ts';
import { isSameTiming, type ScheduleRecord, scheduleOf } from './schedule-record.ts';

/** The newest run of a schedule. It sent the message at `offset`, or was skipped for `reason`. */
export interface LastRun {
  readonly at: number;
  /** The time for which the run was due. 0 if a user started it. */
  readonly dueAt: number;
  readonly offset: number;
  readonly reason: string;
}

/** The progress of a schedule. All times are in ms since 1970. */
export interface ScheduleProgress {
  /** When the next run is due. 0 if there is none, for example during a pause. */
  readonly nextAt: number;
  /** The due time of the newest run, sent or skipped. Runs that a user started do not count. */
  readonly lastDueAt: number;
  readonly lastRun: LastRun | undefined;
  readonly sent: number;
  readonly skipped: number;
}

export interface ScheduleState extends ScheduleProgress {
  readonly definition: ScheduleRecord;
  /**
   * The offset of the newest message, if the last run was skipped. Recorded only with
   * `skipOverlap`, otherwise 0.
   */
  readonly sentBefore: number;
}

/** The offset of a schedule's newest message. 0 if none is known. */
export const lastSent = ({ lastRun: run, sentBefore }: ScheduleState) =>
  run && !run.reason ? run.offset : sentBefore;

/**
 * The skip reason for a time that the previous definition has already run. Users do not see such a
 * skip.
 */
export const alreadyRun = 'already_run';

const noRuns = { lastDueAt: 0, lastRun: undefined, sent: 0, skipped: 0, sentBefore: 0 };

/**
 * The schedules of one partition, as part of its state. All times come from log entries, so
 * replicas agree.
 */
export class ScheduleTable {
  readonly byId = new Map<number, ScheduleState>();
  readonly #dirty: Set<number>;
  /** The cached result of `earliest`. Each change clears it. */
  #earliest: number | undefined;

  /** `dirty` collects the ids of the schedules that the next checkpoint must write. */
  constructor(dirty: Set<number>) {
    this.#dirty = dirty;
  }

  /** The earliest next time of all schedules. Infinity if none has one. */
  get earliest(): number {
    this.#earliest ??= [...this.byId.values()].reduce(
      (min, { nextAt }) => Math.min(min, nextAt || min),
      Infinity,
    );
    return this.#earliest;
  }

  /** The schedules that are due, the most overdue first. */
  due(now: number): ScheduleState[] {
    const due = [...this.byId.values()].filter(({ nextAt }) => nextAt > 0 && nextAt <= now);
    return due.sort((a, b) => a.nextAt - b.nextAt);
  }

  /**
   * Creates or changes a schedule. Its next time stays, unless the timing changed or it was paused
   * or resumed.
   */
  define(definition: ScheduleRecord): void {
    const known = this.byId.get(definition.id);
    const keepsTime =
      known?.definition.nextAt === definition.nextAt && isSameTiming(known.definition, definition);
    this.#set({
      ...(known ?? noRuns),
      definition,
      nextAt: keepsTime ? known.nextAt : definition.nextAt,
    });
  }

  remove(id: number): void {
    if (this.byId.delete(id)) {
      this.#changed(id);
    }
  }

  /** Records a run that sent the message at `offset`, or that was skipped. */
  ran(run: IRun, offset: number, at: number): void {
    const known = this.byId.get(run.schedule ?? 0);
    // A user may start a run while the schedule is being created or deleted.
    if (known === undefined) {
      return;
    }
    const dueAt = run.dueAt ?? 0;
    const nextAt = run.nextAt ?? 0;
    const reason = run.reason ?? '';
    const advanced = dueAt > 0 && { nextAt, lastDueAt: dueAt };
    const count = reason ? { skipped: known.skipped + 1 } : { sent: known.sent + 1 };
    const sentBefore = reason && known.definition.skipOverlap ? lastSent(known) : 0;
    if (reason === alreadyRun) {
      this.#set({ ...known, nextAt });
    } else {
      this.#set({
        ...known,
        ...advanced,
        ...count,
        sentBefore,
        lastRun: { at, dueAt, offset, reason },
      });
    }
  }

  encode(id: number): IScheduleState | undefined {
    const state = this.byId.get(id);
    return state && { ...state, lastRun: state.lastRun ?? null };
  }

  restore({
    definition,
    nextAt,
    lastDueAt,
    lastRun: run,
    sent,
    skipped,
    sentBefore,
  }: IScheduleState): void {
    const record = scheduleOf(definition ?? {});
    const lastRun = run
      ? {
          at: run.at ?? 0,
          dueAt: run.dueAt ?? 0,
          offset: run.offset ?? 0,
          reason: run.reason ?? '',
        }
      : undefined;
    const numbers = {
      nextAt: nextAt ?? 0,
      lastDueAt: lastDueAt ?? 0,
      sent: sent ?? 0,
      skipped: skipped ?? 0,
    };
    this.byId.set(record.id, {
      definition: record,
      lastRun,
      ...numbers,
      sentBefore: sentBefore ?? 0,
    });
    this.#earliest = undefined;
  }

  #set(state: ScheduleState): void {
    this.byId.set(state.definition.id, state);
    this.#changed(state.definition.id);
  }

  #changed(id: number): void {
    this.#dirty.add(id);
    this.#earliest = undefined;
  }
}
