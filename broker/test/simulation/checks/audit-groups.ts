import type { ErrorCode } from '../../../../proto/error-catalogue.ts';
import type { Actor } from '../../../core/catalog/access/authorize.ts';
import type { GroupView } from '../../../router/lists/view-types.ts';
import type { MessageStatus } from '../../../router/messages/message-types.ts';
import type { Router } from '../../../router/router-interface.ts';
import type { BrowseState } from '../../../runtime/queries/partition-query-types.ts';
import { shownState } from '../models/naive-postponing.ts';
import {
  countsOf,
  intervalsNeeded,
  isHeld,
  isLive,
  liveIn,
  type NaiveQueue,
} from '../models/naive-queue.ts';
import { codeOf, isTransient } from '../world.ts';
import { auditFinished } from './audit-finished.ts';
import type { Audited } from './audited.ts';
import { compareStatus } from './compare-status.ts';

interface GroupPart {
  readonly partition: number;
  readonly queue: NaiveQueue;
}

/** A queue or subscription with its state in each partition. */
export interface LiveGroup {
  readonly name: string;
  readonly isSubscription: boolean;
  /** The group's parts, in partition order. */
  readonly parts: readonly GroupPart[];
}

export function liveGroups(simulation: Audited): LiveGroup[] {
  const parts = [...simulation.models].flatMap(([partition, { queues }]) =>
    [...queues.values()]
      .filter(({ isRemoved }) => !isRemoved)
      .map((queue) => ({ partition, queue })),
  );
  return [...Map.groupBy(parts, ({ queue }) => queue.id).values()].map((parts) => {
    const { name, filter } = parts[0]!.queue;
    return { name, isSubscription: filter !== '', parts };
  });
}

export async function auditGroup(simulation: Audited, group: LiveGroup): Promise<void> {
  await auditCounts(simulation, group);
  for (const { partition, queue } of group.parts) {
    auditIntervals(simulation, partition, queue);
    if (group.isSubscription) {
      auditLimit(simulation, queue);
      await auditFinished(simulation, partition, queue);
    }
    if (!group.isSubscription) {
      await auditMessages(simulation, partition, queue);
    }
  }
}

/** Checks that messages settled out of order use no more intervals than necessary. */
function auditIntervals({ stateOf, ledger }: Audited, partition: number, queue: NaiveQueue): void {
  const found = stateOf(partition)?.groups.get(queue.id)?.settled.count;
  const needed = intervalsNeeded(queue);
  ledger.checks += 1;
  if (found !== needed) {
    ledger.report('leaked', `${queue.name} keeps ${found} settled intervals and needs ${needed}`);
  }
}

/** Checks that an idle group is within its limits. The newest message may always stay. */
function auditLimit({ ledger }: Audited, queue: NaiveQueue): void {
  const { count, bytes } = liveIn(queue);
  const { limit, name } = queue;
  ledger.checks += 1;
  if (count > 1 && (count > limit.count || bytes > limit.bytes)) {
    const most = `${limit.count} messages and ${limit.bytes} bytes`;
    ledger.report(
      'overfull',
      `${name} holds ${count} messages of ${bytes} bytes and may hold ${most}`,
    );
  }
}

async function auditCounts(simulation: Audited, group: LiveGroup): Promise<void> {
  const { world, ledger } = simulation;
  const { name, isSubscription, parts } = group;
  const inspect = (router: Router): Promise<GroupView> =>
    isSubscription
      ? router.subscriptions.get(world.actor, name)
      : router.getQueue(world.actor, name);
  const view = await simulation.wait('an inspection', world.call('audit', inspect));
  if (view === undefined) {
    return;
  }
  ledger.checks += 1;
  const messages = parts.flatMap(({ queue }) => [...queue.former, ...queue.messages]);
  const live = messages.filter(isLive);
  const { waiting, ...rest } = countsOf({
    messages: messages.map((message) => ({ ...message, state: shownState(message) })),
  });
  if (isSubscription && view.counts.accepted !== rest.accepted) {
    const kind = view.counts.accepted < rest.accepted ? 'missed' : 'misdirected';
    ledger.report(
      kind,
      `${name} has been given ${view.counts.accepted} messages, of ${rest.accepted} that are its own`,
    );
  }
  const expected = { ...rest, ready: waiting, leased: 0 };
  const bytes = live.reduce((sum, { size }) => sum + size, 0);
  const oldestAt =
    live.length === 0 ? undefined : Math.min(...live.map(({ publishedAt }) => publishedAt));
  // With clock skew, the oldest message may not have the earliest timestamp.
  const isNear =
    oldestAt !== undefined && Math.abs((view.oldestAt ?? 0) - oldestAt) <= 2 * world.skewMs;
  const found = { ...view.counts, bytes: view.bytes, oldestAt: isNear ? oldestAt : view.oldestAt };
  if (sorted(found) !== sorted({ ...expected, bytes, oldestAt })) {
    ledger.report(
      'miscounted',
      `${name}: ${sorted(found)} and not ${sorted({ ...expected, bytes, oldestAt })}`,
    );
  }
  for (const state of ['ready', 'leased', 'scheduled', 'dead'] as const) {
    await auditBrowsing(simulation, group, state);
  }
}

async function auditBrowsing(
  simulation: Audited,
  { name, isSubscription, parts }: LiveGroup,
  state: BrowseState,
): Promise<void> {
  const { world, ledger } = simulation;
  const modelState = { ready: 'waiting', leased: undefined, scheduled: 'scheduled', dead: 'dead' }[
    state
  ];
  const wanted = parts.flatMap(({ partition, queue }) =>
    queue.messages
      .filter((message) => shownState(message) === modelState)
      .map(
        ({ offset, attempts, payload, reason }) =>
          `${partition}-${offset} ${attempts} ${payload} ${reason}`,
      ),
  );
  const found: string[] = [];
  let cursor: string | undefined;
  do {
    const query = { state, limit: 7, ...(cursor === undefined ? {} : { cursor }) };
    const page = await simulation.wait(
      'a page',
      world.call('audit', (router) =>
        (isSubscription ? router.subscriptions : router.queues).browse(world.actor, name, query),
      ),
    );
    if (page === undefined) {
      return;
    }
    for (const { id, attempts, payload, reason = '' } of page.items) {
      found.push(`${id} ${attempts} ${Buffer.from(payload)} ${reason}`);
    }
    cursor = page.cursor;
  } while (cursor !== undefined && found.length <= wanted.length);
  ledger.checks += 1;
  if (found.join() !== wanted.join()) {
    ledger.report('miscounted', `${state} in ${name}: ${found.join()} and not ${wanted.join()}`);
  }
}

/** Checks the status of every message that is unsettled or still in the history. */
async function auditMessages(
  simulation: Audited,
  partition: number,
  queue: NaiveQueue,
): Promise<void> {
  const { world, ledger } = simulation;
  for (const message of queue.messages) {
    if (ledger.anomalies.length > 0) {
      return;
    }
    const id = `${partition}-${message.offset}`;
    const status = await simulation.wait(
      'a status',
      world.call('audit', (router) => statusOf(router, world.actor, id)),
    );
    ledger.checks += 1;
    if (typeof status === 'string') {
      // The history may be trimmed during the call, so its start is read afterwards.
      const historyFrom = Math.max(
        simulation.models.get(partition)!.trimmed,
        simulation.movedAt.get(partition) ?? 0,
      );
      const isForgotten =
        status === 'message_gone' && !isHeld(message) && message.offset < historyFrom;
      if (!isForgotten) {
        ledger.report('lost', `the status of ${id}, ${message.state}, is ${status}`);
      }
    } else {
      compareStatus(simulation, id, message, status?.groups[0]);
    }
  }
}

/** Returns a message's status or an error code. Throws errors that a retry may resolve. */
export async function statusOf(
  router: Router,
  actor: Actor,
  id: string,
): Promise<MessageStatus | ErrorCode> {
  try {
    return await router.messageStatus(actor, id, { history: true });
  } catch (error) {
    const code = codeOf(error);
    if (code === undefined || isTransient(code)) {
      throw error;
    }
    return code;
  }
}

function sorted(record: Readonly<Record<string, unknown>>): string {
  return JSON.stringify(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)));
}
