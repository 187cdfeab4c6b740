import type { ErrorCode } from '../../../../proto/error-catalogue.ts';
import type { Router } from '../../../router/router-interface.ts';
import type {
  ScheduleMessage,
  SchedulePatch,
  ScheduleView,
} from '../../../router/schedules/schedule-types.ts';
import type { NaivePartition } from '../models/naive-partition.ts';
import { cronPeriods, type NaiveSchedule, scheduledPayload } from '../models/naive-schedules.ts';
import type { Random } from '../random.ts';
import { attempt, lostCallMs, type Participant, sleepRandomly, type World } from '../world.ts';

interface Surroundings {
  readonly world: World;
  readonly models: ReadonlyMap<number, NaivePartition>;
  count(what: string): void;
}

const names = ['hourly', 'nightly', 'weekly'];
/** How long a healed cluster may take to run a due schedule. */
const patienceMs = 60_000;
const expected: readonly ErrorCode[] = [
  ...(['schedule_exists', 'schedule_not_found', 'queue_not_found', 'queue_full'] as const),
  ...(['payload_too_large', 'expires_before_due'] as const),
];

/**
 * A client that manages schedules for the queues of other clients. The model of the log checks
 * their runs.
 */
export class ScheduleClient implements Participant {
  readonly name = 'planner';
  readonly #around: Surroundings;
  readonly #world: World;
  readonly #random: Random;
  /** The time until which a call whose response was lost may still take effect. */
  #unsureUntil = 0;

  constructor(around: Surroundings, random: Random) {
    this.#around = around;
    this.#world = around.world;
    this.#random = random;
  }

  async run(): Promise<void> {
    const maxDelayMs = this.#random.pick([200, 1_500]);
    while (!this.#world.isEnding) {
      const name = this.#random.pick(names);
      await Promise.all(
        Array.from({ length: this.#random.chance(0.2) ? 2 : 1 }, () => this.#change(name)),
      );
      await sleepRandomly(this.#world, this.#random, maxDelayMs);
    }
    await this.#world.time.wait(Math.max(0, this.#unsureUntil - this.#world.time.now));
    await this.#awaitDueRuns();
    // The audits that follow need idle partitions.
    for (const name of names) {
      await this.#pauseAndCompare(name);
    }
  }

  #change(name: string): Promise<unknown> {
    const { actor, queues } = this.#world;
    const random = this.#random;
    const definition = {
      ...this.#timing(),
      queue: random.pick(queues.names),
      message: this.#message(name),
    };
    const patch = random.pick([
      this.#timing(),
      { message: definition.message },
      { paused: random.chance(0.3) },
    ]);
    const chore = random.weighted({ create: 6, update: 4, run: 1, delete: 1 });
    return this.#attempt(`${chore}s ${name}`, ({ schedules }) => {
      if (chore === 'create') {
        return schedules.create(actor, name, definition);
      }
      return chore === 'update'
        ? schedules.update(actor, name, patch)
        : schedules[chore](actor, name);
    });
  }

  #timing(): SchedulePatch {
    const random = this.#random;
    const when = random.chance(0.5)
      ? { cron: random.pick(Object.keys(cronPeriods)) }
      : { everyMs: random.between(1_000, 1_500) };
    return { ...when, missed: random.pick(['once', 'skip'] as const) };
  }

  #message(name: string): ScheduleMessage {
    const random = this.#random;
    return {
      payload: Buffer.from(scheduledPayload + name),
      contentType: 'text/plain',
      headers: [],
      key: random.pick(['', name]),
      ...random.pick([
        {},
        {},
        { delayMs: 300 },
        { ttlMs: 800 },
        { priority: 5 },
        { maxAttempts: 1 },
      ]),
    };
  }

  #standing(): NaiveSchedule[] {
    return [...this.#around.models.values()].flatMap(({ schedules }) => [
      ...schedules.standing.values(),
    ]);
  }

  /** Checks that no schedule has stalled: every time that is due now gets its run. */
  async #awaitDueRuns(): Promise<void> {
    const { time, ledger } = this.#world;
    const begunAt = time.now;
    const overdue = () => this.#standing().filter(({ nextAt }) => nextAt > 0 && nextAt <= begunAt);
    while (overdue().length > 0 && time.now < begunAt + patienceMs) {
      await time.wait(200);
    }
    ledger.checks += 1;
    for (const { definition, nextAt } of overdue()) {
      ledger.report('lost', `${definition.name} never ran for ${nextAt}`);
    }
  }

  /** Pauses a schedule, and compares its counts with the model. */
  async #pauseAndCompare(name: string): Promise<void> {
    const { actor, time, ledger } = this.#world;
    const modelled = () => this.#standing().find(({ definition }) => definition.name === name);
    for (;;) {
      let view: ScheduleView | 'absent' | undefined;
      await this.#attempt(`pauses ${name}`, async ({ schedules }) => {
        view = await schedules.update(actor, name, { paused: true }).catch((error) => {
          if (error.code === 'schedule_not_found') {
            return 'absent' as const;
          }
          throw error;
        });
      });
      if (view === 'absent' && modelled() === undefined) {
        return;
      }
      if (typeof view === 'object' && !view.pending) {
        const { sent, skipped, dueTimes = [] } = modelled() ?? {};
        ledger.checks += 1;
        for (const _ of dueTimes) {
          this.#around.count('scheduled run');
        }
        if (view.sent === sent && view.skipped === skipped) {
          return;
        }
        return ledger.report(
          'miscounted',
          `${name} shows ${view.sent} + ${view.skipped} runs, not ${sent} + ${skipped}`,
        );
      }
      await time.wait(200);
    }
  }

  async #attempt(what: string, work: (router: Router) => Promise<unknown>): Promise<void> {
    const outcome = await attempt(this.#world, `${this.name} ${what}`, expected, async (router) => {
      await work(router);
    });
    if (outcome === 'lost') {
      this.#unsureUntil = this.#world.time.now + lostCallMs;
    }
  }
}
