// Copies definitions from the catalog into a partition's log, and seals queues before they are
// deleted as empty.

import type { DefinitionChange } from '../catalog/partition-definition-updates.ts';
import { encodeDefinition } from '../groups/group-definition.ts';
import { encodeTopicDefinition } from '../topics/topic-stream.ts';
import { hasWaitingMessagesIn } from '../topics/waiting-messages.ts';
import type { InputOf } from './input-and-effect-types.ts';
import type { LeaderContext } from './leader-context.ts';
import type { ScheduleRunner } from './schedule-runner.ts';

/**
 * Copies catalog changes into the partition's log, and responds with the number of entries after
 * the commit. Only the last entry records the progress, so a leader that takes over in the middle
 * repeats the whole batch.
 */
export function applyDefinitions(
  leader: LeaderContext,
  runs: ScheduleRunner,
  input: InputOf<'applyDefinitions'>,
): void {
  // A removal waits until an uncommitted operation on its group has finished.
  const mustWait = input.changes.some(
    (change) => change.type === 'remove' && leader.locks.isLocked(change.group),
  );
  if (mustWait) {
    leader.locks.defer(input);
    return;
  }
  const changes = input.changes.filter((change) => changesSomething(leader, change));
  const { inboxes = [] } = input;
  const count = inboxes.length + changes.length;
  const last = leader.log.logEnd + count - 1;
  const progress = () => (leader.log.logEnd === last ? input.upTo : 0);
  for (const inbox of inboxes) {
    leader.append({ inboxDefined: { ...inbox, catalogApplied: progress() } });
  }
  for (const change of changes) {
    appendChange(leader, runs, change, progress());
  }
  if (count === 0) {
    leader.done(input.id, 0);
  } else {
    leader.respondWhenCommitted(input.id, last, () => count);
  }
}

function changesSomething(leader: LeaderContext, change: DefinitionChange): boolean {
  const { state, locks } = leader;
  if (change.type === 'removeTopic') {
    return state.topics.has(change.topic) && !locks.isRemoving(change.topic);
  }
  if (change.type === 'removeSchedule') {
    return state.schedules.byId.has(change.schedule);
  }
  if (change.type === 'remove') {
    return leader.liveGroup(change.group) !== undefined;
  }
  const { id, catalogOffset } = change.definition;
  const known = {
    define: state.groups,
    defineTopic: state.topics,
    defineSchedule: state.schedules.byId,
  }[change.type].get(id);
  // The change may come from a catalog replica that is older than this log. It must not bring back
  // a removed id.
  return known === undefined
    ? !state.hasRemoved(id)
    : known.definition.catalogOffset < catalogOffset;
}

function appendChange(
  leader: LeaderContext,
  runs: ScheduleRunner,
  change: DefinitionChange,
  catalogApplied: number,
): void {
  if (change.type === 'define') {
    leader.append({ groupDefined: { ...encodeDefinition(change.definition), catalogApplied } });
  } else if (change.type === 'defineTopic') {
    leader.append({
      topicDefined: { ...encodeTopicDefinition(change.definition), catalogApplied },
    });
  } else if (change.type === 'defineSchedule') {
    runs.holdUntil(
      change.definition.id,
      leader.append({ scheduleDefined: { ...change.definition, catalogApplied } }),
    );
  } else if (change.type === 'removeSchedule') {
    runs.holdUntil(
      change.schedule,
      leader.append({ scheduleRemoved: { id: change.schedule, catalogApplied } }),
    );
  } else {
    appendRemoval(leader, change, catalogApplied);
  }
}

type Removal = Extract<DefinitionChange, { type: 'remove' | 'removeTopic' }>;

function appendRemoval(leader: LeaderContext, change: Removal, catalogApplied: number): void {
  const id = change.type === 'remove' ? change.group : change.topic;
  const removed = { id, catalogOffset: change.catalogOffset, by: change.by, catalogApplied };
  const offset = leader.append(
    change.type === 'remove' ? { groupRemoved: removed } : { topicRemoved: removed },
  );
  if (change.type !== 'remove') {
    leader.locks.removeAt(offset, id);
    return;
  }

  const dispatcher = leader.dispatcherOf(leader.state.groups.get(id)!);
  leader.endLeasesWith(dispatcher.leases.values(), 'remove', offset);
  leader.locks.removeAt(offset, id, dispatcher);
}

/**
 * Closes an empty queue to new messages before its deletion. `definedAt` is the version of the
 * queue that the caller saw. Succeeds if the queue is closed already.
 */
export function sealQueue(leader: LeaderContext, { id, group, definedAt }: InputOf<'seal'>): void {
  // The seal is an entry because the next leader must know of it. Seal and removal both name the
  // definition that the caller saw. A newer definition cancels both, and the order of the catalog
  // decides which came first.
  const { state } = leader;
  const queue = leader.liveGroup(group);
  const appended = leader.sealing.get(group);
  const tryLater = (detail: string) => leader.refuse(id, 'partition_unavailable', detail);
  const respondAt = (offset: number) => leader.respondWhenCommitted(id, offset, () => 0);
  if (queue === undefined && (state.groups.has(group) || state.hasRemoved(group))) {
    leader.refuse(id, 'queue_not_found');
  } else if (queue === undefined) {
    tryLater('The queue is being created.');
  } else if (queue.definition.catalogOffset > definedAt) {
    tryLater('The queue was altered meanwhile.');
  } else if ((queue.seal?.definedAt ?? -1) >= definedAt) {
    leader.done(id, 0);
  } else if (appended !== undefined && appended.definedAt >= definedAt) {
    respondAt(appended.offset);
  } else if (holdsMessages(leader, group)) {
    leader.refuse(id, 'queue_not_empty');
  } else {
    respondAt(appendSeal(leader, group, definedAt));
  }
}

/**
 * Closes an empty, auto-created topic to new messages, so that its deletion cannot lose a
 * concurrent publish.
 */
export function sealTopic(leader: LeaderContext, { id, group, definedAt }: InputOf<'seal'>): void {
  const { state, log, locks } = leader;
  const topic = state.topics.get(group)!;
  const hasMessages =
    topic.hasMessages || state.retained.count(group) > 0 || hasWaitingMessagesIn(state)(topic);
  if (locks.isRemoving(group)) {
    leader.refuse(id, 'topic_not_found');
  } else if (hasMessages || log.suffix().some(({ entry }) => entry.message?.stream === group)) {
    leader.refuse(id, 'topic_in_use');
  } else {
    leader.respondWhenCommitted(id, appendSeal(leader, group, definedAt), () => 0);
  }
}

/**
 * Whether a queue has messages or dead letters. Uncommitted ones count, because their senders may
 * get a receipt.
 */
function holdsMessages({ state, log }: LeaderContext, id: number): boolean {
  const { live, dead } = state.groups.get(id)!;
  return live + dead.count > 0 || log.suffix().some(({ entry }) => entry.message?.stream === id);
}

function appendSeal(leader: LeaderContext, group: number, definedAt: number): number {
  const { sealing, pending } = leader;
  const offset = leader.append({ groupSealed: { group, definedAt } });
  sealing.set(group, { definedAt, offset });
  pending.add(offset, () => {
    if (sealing.get(group)?.offset === offset) {
      sealing.delete(group);
    }
  });
  return offset;
}
