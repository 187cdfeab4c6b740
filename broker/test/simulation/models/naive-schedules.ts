import { limits } from '../../../../proto/limits.ts';
import type { IEntry, IRun } from '../../../../proto/log/protobuf-types.ts';
import { must } from './naive-violation.ts';

type Definition = NonNullable<IEntry['scheduleDefined']>;

/**
 * The beginning of the payload of each simulated schedule. No other client sends such a payload.
 */
export const scheduledPayload = 'scheduled by ';

/** The cron expressions of simulated schedules, with the time between two of their runs. */
export const cronPeriods: Readonly<Record<string, number>> = {
  '* * * * * *': 1_000,
  '*/2 * * * * *': 2_000,
};

export interface NaiveSchedule {
  definition: Definition;
  nextAt: number;
  /** The due times that were sent or skipped. */
  readonly dueTimes: number[];
  sent: number;
  skipped: number;
}

const periodOf = ({ everyMs, cron }: Definition): number => everyMs || cronPeriods[cron ?? '']!;

/**
 * A simple model of a partition's schedules. It imports nothing from core. Each due time must be
 * sent or skipped exactly once, in order, and not early. Times may be left out only after a run
 * that was too late.
 */
export class NaiveSchedules {
  readonly standing = new Map<number, NaiveSchedule>();
  readonly #removed = new Set<number>();

  /** Applies an entry about a schedule. Returns false for any other entry. */
  apply({ scheduleDefined, scheduleRemoved, runSkipped, timestamp }: IEntry): boolean {
    if (scheduleDefined) {
      this.#define(scheduleDefined);
    } else if (runSkipped) {
      this.#skip(runSkipped, timestamp ?? 0);
    } else if (scheduleRemoved) {
      must(
        this.standing.delete(scheduleRemoved.id ?? 0),
        `the unknown schedule ${scheduleRemoved.id} is removed`,
      );
      this.#removed.add(scheduleRemoved.id ?? 0);
    } else {
      return false;
    }
    return true;
  }

  /** Applies the run that a message of this queue carries. */
  sent(run: IRun, queue: string, now: number): void {
    const schedule = run.dueAt ? this.#advance(run, now) : this.standing.get(run.schedule ?? 0);
    if (schedule === undefined) {
      return;
    }
    must(
      schedule.definition.queue === queue,
      `schedule ${run.schedule} sends to ${queue}`,
      'misdirected',
    );
    schedule.sent += 1;
  }

  #define(definition: Definition): void {
    const id = definition.id ?? 0;
    must(!this.#removed.has(id), `schedule ${id} is defined again after its removal`);
    const known = this.standing.get(id) ?? {
      definition: {} as Definition,
      nextAt: 0,
      dueTimes: [],
      sent: 0,
      skipped: 0,
    };
    const timing = (one: Definition) => `${one.cron} ${one.everyMs} ${one.nextAt}`;
    must(
      (definition.catalogOffset ?? 0) >= (known.definition.catalogOffset ?? 0),
      `schedule ${id} falls back`,
    );
    const nextAt =
      timing(definition) === timing(known.definition) ? known.nextAt : (definition.nextAt ?? 0);
    this.standing.set(id, { ...known, definition, nextAt });
  }

  #skip(run: IRun, now: number): void {
    const dueAt = run.dueAt ?? 0;
    const what = `schedule ${run.schedule} skips ${run.dueAt} as ${run.reason}`;
    if (run.reason === 'already_run') {
      const schedule = this.#dueSchedule(run, now);
      const last = schedule.dueTimes.at(-1) ?? 0;
      schedule.nextAt = run.nextAt ?? 0;
      must(
        dueAt <= last &&
          schedule.nextAt > last &&
          schedule.nextAt <= last + periodOf(schedule.definition),
        what,
        'lost',
      );
      return;
    }
    const schedule = this.#advance(run, now);
    const isMissed = schedule.definition.skipMissed && now - dueAt > limits.scheduleLateMsMax;
    must(run.reason === 'missed' ? isMissed : run.reason !== 'forbidden', what, 'lost');
    schedule.skipped += 1;
  }

  #dueSchedule({ schedule: id, dueAt }: IRun, now: number): NaiveSchedule {
    const schedule = this.standing.get(id ?? 0);
    must(schedule !== undefined, `schedule ${id} runs and does not exist`, 'phantom');
    must(!schedule.definition.paused, `schedule ${id} runs while it is paused`, 'unpaused');
    must(
      dueAt === schedule.nextAt,
      `schedule ${id} runs for ${dueAt} instead of ${schedule.nextAt}`,
      'doubled',
    );
    must(dueAt <= now, `schedule ${id} runs for ${dueAt} at ${now}`, 'early');
    return schedule;
  }

  #advance(run: IRun, now: number): NaiveSchedule {
    const schedule = this.#dueSchedule(run, now);
    const dueAt = run.dueAt ?? 0;
    const nextAt = run.nextAt ?? 0;
    const period = periodOf(schedule.definition);
    must(
      dueAt > (schedule.dueTimes.at(-1) ?? 0),
      `schedule ${run.schedule} runs for ${dueAt} again`,
      'doubled',
    );
    const latest = (now - dueAt > limits.scheduleLateMsMax ? now : dueAt) + period;
    const fits = nextAt > dueAt && nextAt <= latest && (nextAt - dueAt) % period === 0;
    must(fits, `schedule ${run.schedule} goes from ${dueAt} to ${nextAt} at ${now}`, 'lost');
    schedule.dueTimes.push(dueAt);
    schedule.nextAt = nextAt;
    return schedule;
  }
}
