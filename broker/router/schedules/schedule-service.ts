import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import { requireMayUseName } from '../../core/catalog/access/creation-rules.ts';
import { requireMayCreate } from '../../core/catalog/access/resource-access.ts';
import { delegationOf, replacesToken } from '../../core/catalog/access/run-as-permissions.ts';
import type { QueueRecord } from '../../core/catalog/catalog-record.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import {
  destinationOf,
  explainScheduleRefusal,
  mayUseSchedule,
  queueOfSchedule,
  type ScheduleAction,
} from '../../core/schedules/schedule-permissions.ts';
import {
  messageOfRun,
  type ScheduleRecord,
  scheduleOf,
} from '../../core/schedules/schedule-record.ts';
import type { LastRun } from '../../core/schedules/schedule-table.ts';
import { ambiguityOf, nextThreeTimes } from '../../runtime/schedules/cron-times.ts';
import type { SchedulePart } from '../../runtime/schedules/read-schedule-progress.ts';
import type { CatalogService } from '../catalog-service.ts';
import { checkName } from '../input-checks.ts';
import { LeaderSurvey } from '../lists/leader-survey.ts';
import type { ListPage } from '../lists/list-types.ts';
import { pageByName, wordSearch } from '../lists/page-by-name.ts';
import type { Receipt } from '../messages/message-types.ts';
import { resultOf } from '../messages/send-messages.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import { ignoreRefusal } from '../topics/retry-temporary-errors.ts';
import { changedSchedule, messageOf } from './schedule-definition.ts';
import type * as api from './schedule-types.ts';

const pauseBatchSize = 200;

/**
 * The router's calls for schedules. Definitions are in the catalog, and progress is in the
 * partition of the queue.
 */
export class ScheduleService implements api.ScheduleCalls {
  readonly #catalog: CatalogService;

  constructor(catalog: CatalogService) {
    this.#catalog = catalog;
  }

  async create(actor: Actor, name: string, schedule: api.NewSchedule): Promise<api.ScheduleView> {
    const catalog = this.#catalog;
    const { queue } = schedule;
    checkName(name);
    await this.#catchUp();
    const { now } = catalog.runtime;
    const blank = scheduleOf({ name, queue, owner: actor.user, createdAt: now });
    const changed = changedSchedule(blank, schedule, now, catalog.state.schedules.get(name));
    // A schedule stays after its token has ended, so the permission to publish is not enough.
    requireMayCreate(actor, queue);
    const queueId = catalog.find(actor, 'send', 'queue', queue).id;
    const scheduleDefined = { ...changed, ...ties(queueId, actor.token?.id) };
    if (catalog.state.schedules.get(name)) {
      throw new BrokerError('schedule_exists');
    }
    requireMayUseName(catalog.state, actor, name);
    if (catalog.state.schedules.size >= limits.schedulesMax) {
      const detail = `The cluster has ${limits.schedulesMax} schedules (schedulesMax).`;
      throw new BrokerError('limit_reached', { detail });
    }
    const id = await catalog.append({ scheduleDefined });
    const record = catalog.state.scheduleById(id);
    // Another creation of the same name came first in the log.
    if (record === undefined) {
      throw new BrokerError('schedule_exists');
    }
    // A failure shows as `pending`. After an error, the client would retry and get
    // `schedule_exists`.
    await this.#portOf(record).applyCatalog(record.catalogOffset).catch(ignoreRefusal);
    return this.#view(actor, record);
  }

  async get(actor: Actor, name: string): Promise<api.ScheduleView> {
    const caughtUp = this.#catchUp();
    // While the catalog is unavailable, this node's replica is good enough for a schedule that it
    // knows.
    await (this.#catalog.state.schedules.get(name) ? caughtUp.catch(ignoreRefusal) : caughtUp);
    return this.#view(actor, this.#find(actor, 'browse', name));
  }

  async list(actor: Actor, query: api.ListSchedules): Promise<ListPage<api.ScheduleView>> {
    const catalog = this.#catalog;
    catalog.mustServe();
    const { state } = catalog;
    const matches = wordSearch(query.search);
    const isHidden = (record: ScheduleRecord) => !mayUseSchedule(state, actor, 'browse', record);
    const isShown = (record: ScheduleRecord) =>
      (query.queue ?? record.queue) === record.queue &&
      matches(`${record.name} ${record.queue}`) &&
      !isHidden(record);
    const page = pageByName(state.schedules, catalog.resolveOwner(query), isShown);
    const counted = query.part && { hidden: state.schedules.sorted().filter(isHidden).length };
    return { ...page, ...counted, items: await this.#views(actor, page.items) };
  }

  async update(actor: Actor, name: string, patch: api.SchedulePatch): Promise<api.ScheduleView> {
    const catalog = this.#catalog;
    const isPause = Object.keys(patch).join() === 'paused';
    for (;;) {
      await this.#catchUp();
      const before = this.#find(actor, isPause ? 'pause' : 'alter', name);
      if (actor.scope && !(isPause && patch.paused)) {
        catalog.find(actor, 'send', 'queue', before.queue);
      }
      const tied = this.#tiesAfter(actor, before, isPause, patch.paused === false);
      const changed = { ...changedSchedule(before, patch, catalog.runtime.now), ...tied };
      const offset = await catalog.append({
        scheduleDefined: { ...changed, ifDefinedAt: before.catalogOffset },
      });
      const record = catalog.state.scheduleById(before.id);
      // Another change raced with this one. Applying the patch again keeps both.
      if (record?.catalogOffset !== offset) {
        continue;
      }
      await this.#portOf(record).applyCatalog(offset);
      return this.#view(actor, record);
    }
  }

  firstTimes(timing: api.SchedulePatch): number[] {
    return nextThreeTimes(changedSchedule(scheduleOf({}), timing, this.#catalog.runtime.now));
  }

  async delete(actor: Actor, name: string): Promise<void> {
    await this.#catchUp();
    const record = this.#find(actor, 'delete', name);
    const offset = await this.#catalog.append({ scheduleRemoved: { id: record.id } });
    this.#catalog.recordLoss('deleted', actor, record);
    try {
      await this.#portOf(record).applyCatalog(offset);
    } catch (error) {
      if (!(error instanceof BrokerError)) {
        throw error;
      }
      const detail = 'The schedule is deleted, but its partition has not applied that yet.';
      throw new BrokerError('outcome_unknown', { detail });
    }
  }

  async run(actor: Actor, name: string): Promise<Receipt> {
    const catalog = this.#catalog;
    await this.#catchUp();
    const record = this.#find(actor, 'pause', name);
    const queue = catalog.find(actor, 'send', 'queue', record.queue);
    if (queueOfSchedule(catalog.state, record) === undefined) {
      const detail =
        'The queue of this schedule was deleted. Resume the schedule to use the new queue of that name.';
      throw new BrokerError('queue_not_found', { detail });
    }
    const port = this.#portOf(record);
    // A sender may read its own message, so a caller who may not read the schedule must not become
    // the sender.
    const by = mayUseSchedule(catalog.state, actor, 'browse', record) ? actor.user : record.owner;
    const messages = [messageOfRun(record, { stream: queue.id, by }, catalog.runtime.now)];
    const reply = expectReply(
      'published',
      await port.request({ type: 'publish', messages, producer: undefined }),
    );
    const result = resultOf(port.partition, reply.outcomes[0]!, reply.copies);
    if ('error' in result) {
      throw new BrokerError(result.error.code, result.error);
    }
    return result;
  }

  /**
   * Chooses the queue and the token of a changed schedule. Only resuming ties it to a new queue of
   * the same name.
   */
  #tiesAfter(actor: Actor, before: ScheduleRecord, isPause: boolean, resumes: boolean) {
    const catalog = this.#catalog;
    const { state } = catalog;
    let queue = queueOfSchedule(state, before);
    if (resumes) {
      queue ??= catalog.find(actor, 'send', 'queue', before.queue);
    }
    const takesOver =
      !isPause || (resumes && before.token && mayUseSchedule(state, actor, 'alter', before));
    return ties(queue?.id ?? before.queueId, takesOver ? actor.token?.id : before.token);
  }

  #catchUp(): Promise<void> {
    this.#catalog.mustServe();
    return this.#catalog.catchUp();
  }

  #find(actor: Actor, action: ScheduleAction, name: string): ScheduleRecord {
    const { state } = this.#catalog;
    const record = state.schedules.get(name);
    if (record === undefined) {
      throw new BrokerError('schedule_not_found');
    }
    if (!mayUseSchedule(state, actor, action, record)) {
      throw new BrokerError('forbidden', { detail: explainScheduleRefusal(state, actor, record) });
    }
    return record;
  }

  #portOf({ queue }: ScheduleRecord): PartitionPort {
    return this.#catalog.ports.ofName(queue);
  }

  async #view(actor: Actor, record: ScheduleRecord): Promise<api.ScheduleView> {
    const view = (await this.#views(actor, [record]))[0]!;
    return view.nextAt && !view.stopped
      ? { ...view, nextTimes: nextThreeTimes({ ...record, nextAt: view.nextAt }) }
      : view;
  }

  async #views(actor: Actor, records: readonly ScheduleRecord[]): Promise<api.ScheduleView[]> {
    const survey = new LeaderSurvey(this.#catalog);
    const responses = [...Map.groupBy(records, (record) => this.#portOf(record))].map(
      ([port, own]) =>
        survey.ask(port, { type: 'schedules', ids: own.map(({ id }) => id) }).catch(ignoreRefusal),
    );
    const parts = new Map(
      (await Promise.all(responses))
        .flatMap((response) => response ?? [])
        .map((part) => [part.id, part]),
    );
    const { state, runtime } = this.#catalog;
    return records.map((record) => {
      const { reason: stopped } = destinationOf(state, record, runtime.now);
      const paused = record.paused || stopped === 'queue_not_found';
      const view = viewOf(
        { ...record, paused },
        parts.get(record.id),
        this.#portOf(record).partition,
      );
      const may = (action: ScheduleAction) => mayUseSchedule(state, actor, action, record);
      const isReplaced = replacesToken(state, actor, delegationOf(state, record, 'schedule'));
      const outdated = isReplaced && may('alter') && { tokenOutdated: true };
      return { ...view, ...(stopped && { stopped }), ...outdated, ...(!may('browse') && hidden) };
    });
  }
}

/** Replaces the message in the response to a caller who may pause a schedule, but not read it. */
const hidden = {
  message: {
    payload: Buffer.alloc(0),
    contentType: 'application/octet-stream',
    key: '',
    headers: [],
  },
  messageHidden: true,
} as const;

/** The stored fields that tie a schedule to its queue and to a token. */
const ties = (queueId = 0, token = '') => ({ queueId, token });

/**
 * Pauses the schedules of a queue that was just deleted. A schedule for which that fails skips its
 * runs instead.
 */
export async function pauseSchedulesOf(
  catalog: CatalogService,
  { id, name }: QueueRecord,
): Promise<void> {
  const { state } = catalog;
  const own = [...state.schedules.values()].filter(
    ({ queue, queueId = id }) => queue === name && queueId === id,
  );
  const pause = (schedule: ScheduleRecord) => {
    const paused = { ...schedule, ...ties(id, schedule.token), paused: true, nextAt: 0 };
    return catalog.append({
      scheduleDefined: { ...paused, ifDefinedAt: schedule.catalogOffset },
    });
  };
  while (own.length > 0) {
    await Promise.all(own.splice(0, pauseBatchSize).map(pause)).catch(ignoreRefusal);
  }
}

function viewOf(
  record: ScheduleRecord,
  part: SchedulePart | undefined,
  partition: number,
): api.ScheduleView {
  const { name, id, owner, createdAt, queue, cron, timezone, everyMs, paused } = record;
  const pending = part === undefined || part.catalogOffset < record.catalogOffset;
  const doubt = ambiguityOf(record)?.message;
  return {
    name,
    id,
    owner,
    createdAt,
    queue,
    ...(everyMs > 0 ? { everyMs } : { cron, timezone }),
    missed: record.skipMissed ? 'skip' : 'once',
    ...(record.skipOverlap && { overlap: 'skip' }),
    ...(doubt && {
      warning: `The schedule ${name} runs as before, but perhaps not when you expect. ${doubt}`,
    }),
    paused,
    message: messageOf(record),
    nextAt: (!pending && !paused && part.nextAt) || undefined,
    lastRun: part?.lastRun && lastRunView(part.lastRun, partition),
    sent: part?.sent ?? 0,
    skipped: part?.skipped ?? 0,
    pending,
  };
}

function lastRunView({ at, dueAt, offset, reason }: LastRun, partition: number): api.LastRunView {
  const outcome = reason ? { skipped: reason } : { messageId: formatMessageId(partition, offset) };
  return { at, dueAt: dueAt || undefined, ...outcome };
}
