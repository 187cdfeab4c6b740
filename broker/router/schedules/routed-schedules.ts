import { limits } from '../../../proto/limits.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { mayCreate } from '../../core/catalog/allowed.ts';
import { mustTakeName } from '../../core/catalog/creation.ts';
import type { Actor } from '../../core/catalog/may.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import { messageOfRun, type ScheduleRecord, scheduleOf } from '../../core/schedule/schedule-record.ts';
import { mayUseSchedule, type ScheduleAction } from '../../core/schedule/schedule-rights.ts';
import type { LastRun } from '../../core/schedule/schedule-table.ts';
import type { SchedulePart } from '../../runtime/schedules/schedule-parts.ts';
import type { Directory } from '../directory.ts';
import { checkName } from '../input-checks.ts';
import type { ListPage } from '../lists/list-types.ts';
import { pageOfNames, wordSearch } from '../lists/page-of-names.ts';
import { Survey } from '../lists/survey.ts';
import type { Receipt } from '../messages/message-types.ts';
import { resultOf } from '../messages/send-messages.ts';
import { expectReply, type PartitionPort } from '../partition-ports.ts';
import { ignoreRefusal } from '../topics/retry.ts';
import { changedSchedule, messageOf } from './schedule-definition.ts';
import type * as api from './schedule-types.ts';

/** The router's calls for schedules. Definitions are in the catalog, and progress is in the partition of the queue. */
export class RoutedSchedules implements api.ScheduleCalls {
  readonly #directory: Directory;

  constructor(directory: Directory) {
    this.#directory = directory;
  }

  async create(actor: Actor, name: string, schedule: api.NewSchedule): Promise<api.ScheduleView> {
    const directory = this.#directory;
    const { queue } = schedule;
    checkName(name);
    await this.#catchUp();
    const { now } = directory.runtime;
    const blank = scheduleOf({ name, queue, owner: actor.user, createdAt: now });
    const scheduleDefined = changedSchedule(blank, schedule, now);
    // A schedule outlives the token that creates it, so the right to publish is not enough.
    mayCreate(actor, queue);
    directory.find(actor, 'send', 'queue', queue);
    if (directory.catalog.schedules.get(name)) throw new BrokerError('schedule_exists');
    mustTakeName(directory.catalog, actor, name);
    if (directory.catalog.schedules.size >= limits.schedulesMax) {
      const detail = `The cluster has ${limits.schedulesMax} schedules (schedulesMax).`;
      throw new BrokerError('limit_reached', { detail });
    }
    const id = await directory.append({ scheduleDefined });
    const record = directory.catalog.scheduleById(id);
    // Another creation of the same name came first in the log.
    if (record === undefined) throw new BrokerError('schedule_exists');
    // A failure shows as `pending`. After an error, the client would retry and get `schedule_exists`.
    await this.#portOf(record).applyCatalog(record.catalogOffset).catch(ignoreRefusal);
    return this.#view(record);
  }

  async get(actor: Actor, name: string): Promise<api.ScheduleView> {
    const caughtUp = this.#catchUp();
    // While the catalog is unavailable, this node's copy is good enough for a schedule that it knows.
    await (this.#directory.catalog.schedules.get(name) ? caughtUp.catch(ignoreRefusal) : caughtUp);
    return this.#view(this.#find(actor, 'browse', name));
  }

  async list(actor: Actor, query: api.ListSchedules): Promise<ListPage<api.ScheduleView>> {
    const directory = this.#directory;
    directory.mustServe();
    const { catalog } = directory;
    const matches = wordSearch(query.search);
    const isShown = (record: ScheduleRecord) =>
      (query.queue ?? record.queue) === record.queue &&
      matches(`${record.name} ${record.queue}`) &&
      mayUseSchedule(catalog, actor, 'browse', record);
    const page = pageOfNames(catalog.schedules, directory.resolveOwner(query), isShown);
    return { ...page, items: await this.#views(page.items) };
  }

  async update(actor: Actor, name: string, patch: api.SchedulePatch): Promise<api.ScheduleView> {
    const directory = this.#directory;
    const isPause = Object.keys(patch).join() === 'paused';
    for (;;) {
      await this.#catchUp();
      const before = this.#find(actor, isPause ? 'pause' : 'alter', name);
      // Each run checks the owner's right to send, but not the right of the token that made this change.
      if (actor.scope && !(isPause && patch.paused)) directory.find(actor, 'send', 'queue', before.queue);
      const changed = changedSchedule(before, patch, directory.runtime.now);
      const offset = await directory.append({ scheduleDefined: { ...changed, ifDefinedAt: before.catalogOffset } });
      const record = directory.catalog.scheduleById(before.id);
      // Another change raced with this one. Applying the patch again keeps both.
      if (record?.catalogOffset !== offset) continue;
      await this.#portOf(record).applyCatalog(offset);
      return this.#view(record);
    }
  }

  async delete(actor: Actor, name: string): Promise<void> {
    await this.#catchUp();
    const record = this.#find(actor, 'delete', name);
    const offset = await this.#directory.append({ scheduleRemoved: { id: record.id } });
    this.#directory.noteLoss('deleted', actor, record);
    try {
      await this.#portOf(record).applyCatalog(offset);
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
      const detail = 'The schedule is deleted, but its partition has not applied that yet.';
      throw new BrokerError('outcome_unknown', { detail });
    }
  }

  async run(actor: Actor, name: string): Promise<Receipt> {
    const directory = this.#directory;
    await this.#catchUp();
    const record = this.#find(actor, 'pause', name);
    const queue = directory.find(actor, 'send', 'queue', record.queue);
    const port = this.#portOf(record);
    const messages = [messageOfRun(record, { stream: queue.id, by: actor.user }, directory.runtime.now)];
    const reply = expectReply('published', await port.request({ type: 'publish', messages, producer: undefined }));
    const result = resultOf(port.partition, reply.outcomes[0]!, reply.copies);
    if ('error' in result) throw new BrokerError(result.error.code, result.error);
    return result;
  }

  #catchUp(): Promise<void> {
    this.#directory.mustServe();
    return this.#directory.catchUp();
  }

  #find(actor: Actor, action: ScheduleAction, name: string): ScheduleRecord {
    const { catalog } = this.#directory;
    const record = catalog.schedules.get(name);
    if (record === undefined) throw new BrokerError('schedule_not_found');
    if (!mayUseSchedule(catalog, actor, action, record)) throw new BrokerError('forbidden');
    return record;
  }

  #portOf({ queue }: ScheduleRecord): PartitionPort {
    return this.#directory.ports.ofName(queue);
  }

  async #view(record: ScheduleRecord): Promise<api.ScheduleView> {
    return (await this.#views([record]))[0]!;
  }

  async #views(records: readonly ScheduleRecord[]): Promise<api.ScheduleView[]> {
    const survey = new Survey(this.#directory);
    const answers = [...Map.groupBy(records, (record) => this.#portOf(record))].map(([port, own]) =>
      survey.ask(port, { type: 'schedules', ids: own.map(({ id }) => id) }).catch(ignoreRefusal),
    );
    const parts = new Map(
      (await Promise.all(answers)).flatMap((answer) => answer ?? []).map((part) => [part.id, part]),
    );
    return records.map((record) => viewOf(record, parts.get(record.id), this.#portOf(record).partition));
  }
}

function viewOf(record: ScheduleRecord, part: SchedulePart | undefined, partition: number): api.ScheduleView {
  const { name, id, owner, createdAt, queue, cron, timezone, everyMs, paused } = record;
  const pending = part === undefined || part.catalogOffset < record.catalogOffset;
  return {
    ...{ name, id, owner, createdAt, queue },
    ...(everyMs > 0 ? { everyMs } : { cron, timezone }),
    missed: record.skipMissed ? 'skip' : 'once',
    paused,
    message: messageOf(record),
    nextAt: (!pending && part.nextAt) || undefined,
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
