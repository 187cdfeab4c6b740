import type { ReportEvent } from '../../../proto/event-table.ts';
import { isSkipReason, skipReasons, skipText } from '../../../proto/schedule-options.ts';
import type { ReplyValue } from '../../core/partition/input-and-effect-types.ts';
import { planRun, type RunPlan } from '../../core/schedules/plan-run.ts';
import { destinationOf } from '../../core/schedules/schedule-permissions.ts';
import { alreadyRun, lastSent, type ScheduleState } from '../../core/schedules/schedule-table.ts';
import type { CatalogRunner, QueueRunner } from '../partition/partition-runner.ts';
import { nextCronTime } from './cron-times.ts';

/**
 * The most runs that start in one tick, over all partitions. The limit keeps other requests from
 * waiting long.
 */
const runsMax = 100;
/** The backoff of a partition's schedules after a round in which no run succeeded. */
const retryMs = 500;
/**
 * The most schedule events that a node reports per minute, so that they cannot flood its event log.
 */
const reportsMax = 10;

interface SchedulingNode {
  readonly catalog: CatalogRunner;
  readonly queueRunners: readonly QueueRunner[];
  readonly catalogClient: { catchUp(): Promise<void> };
  readonly definitions: { applyCatalog(runner: QueueRunner, upTo: number): Promise<void> };
  readonly events: { readonly record: ReportEvent };
  /**
   * The latest date that has certainly passed. Schedules go by it, because a run cannot be undone.
   */
  readonly earliest: number;
  readonly steadyNow: number;
}

/**
 * Runs the due schedules of the partitions that this node leads. An idle tick costs one comparison
 * per partition.
 */
export class Scheduler {
  /** The number of due runs since the node started. Skipped runs are counted by reason. */
  readonly runs = {
    sent: 0,
    skipped: Object.fromEntries(skipReasons.map((reason) => [reason, 0])),
  };
  readonly #node: SchedulingNode;
  /**
   * When each partition may begin its next round of runs, in monotonic time. Infinity during a
   * round.
   */
  readonly #resumeAt = new WeakMap<QueueRunner, number>();
  #reports = { minute: 0, count: 0 };

  constructor(node: SchedulingNode) {
    this.#node = node;
  }

  tick(): void {
    const { queueRunners, earliest, steadyNow } = this.#node;
    const isDue = ({ isServing, log }: QueueRunner) =>
      isServing && log.state.schedules.earliest <= earliest;
    const runners = queueRunners.filter(
      (runner) => isDue(runner) && steadyNow >= (this.#resumeAt.get(runner) ?? 0),
    );
    for (const runner of runners) {
      this.#resumeAt.set(runner, Number.POSITIVE_INFINITY);
      const resume = (hasRun: boolean) =>
        this.#resumeAt.set(runner, hasRun ? 0 : this.#node.steadyNow + retryMs);
      // A round fails if the leadership ends or the catalog is unavailable. The schedules then stay
      // due.
      this.#runDue(runner, Math.ceil(runsMax / runners.length)).then(resume, () => resume(false));
    }
  }

  /** Runs one round of a partition's due schedules, and returns whether any of them advanced. */
  async #runDue(runner: QueueRunner, max: number): Promise<boolean> {
    const { definitions, catalog } = this.#node;
    // A new leader may not have copied a pause or a deletion yet.
    await definitions.applyCatalog(runner, catalog.log.highWatermark - 1);
    const due = runner.log.state.schedules.due(this.#node.earliest).slice(0, max);
    const results = await Promise.allSettled(due.map((state) => this.#run(runner, state)));
    return results.some((result) => result.status === 'fulfilled' && result.value);
  }

  /** Sends or skips the due run of one schedule, and returns whether the schedule advanced. */
  async #run(runner: QueueRunner, state: ScheduleState): Promise<boolean> {
    const { catalog, catalogClient } = this.#node;
    const destination = () =>
      destinationOf(catalog.log.state, state.definition, this.#node.earliest);
    // The queue or the owner's permission may be newer than this node's replica of the catalog.
    if (destination().reason) {
      await catalogClient.catchUp();
    }
    const { stream, reason: obstacle } = destination();
    const plan = this.#plan(state);
    if (plan === undefined) {
      return false;
    }
    const append = async (reason: string) =>
      refusalIn(await runner.request({ type: 'runSchedule', plan: { ...plan, reason }, stream }));
    const last = state.definition.skipOverlap && lastSent(state);
    const isOpen = last && runner.log.state.groups.get(stream)?.attemptsOfLive(last) !== undefined;
    const reason = plan.reason || obstacle || (isOpen && 'overlap') || (await append(''));
    if (reason === '') {
      this.runs.sent++;
      return true;
    }
    if (reason === alreadyRun) {
      return (await append(reason)) === '';
    }
    if (!isSkipReason(reason) || (await append(reason)) !== '') {
      return false;
    }
    this.runs.skipped[reason]!++;
    if (reason !== state.lastRun?.reason) {
      this.#report(state, skipText(reason));
    }
    return true;
  }

  #plan(state: ScheduleState): RunPlan | undefined {
    try {
      return planRun(state, this.#node.earliest, nextCronTime);
    } catch {
      // The node that accepted the zone may have newer time zone data.
      this.#report(state, `this node does not know the time zone ${state.definition.timezone}`);
      return undefined;
    }
  }

  #report({ definition: { name, queue } }: ScheduleState, reason: string): void {
    const minute = Math.floor(this.#node.steadyNow / 60_000);
    if (this.#reports.minute !== minute) {
      this.#reports = { minute, count: 0 };
    }
    if (this.#reports.count++ < reportsMax) {
      this.#node.events.record('schedule_skipped', { name, queue, reason });
    }
  }
}

/** The error code with which a single message was refused. Empty if it is committed. */
function refusalIn(reply: ReplyValue): string {
  const outcome = reply.type === 'published' ? reply.outcomes[0]! : reply;
  return 'refused' in outcome ? outcome.refused : '';
}
