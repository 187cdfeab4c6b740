import { accessDeniedText } from '../../../proto/shared/text/access-denied-text.ts';
import { type Actor, may } from '../catalog/access/authorize.ts';
import { storedActor } from '../catalog/access/resource-access.ts';
import { delegationOf, setterProblem } from '../catalog/access/run-as-permissions.ts';
import type { CatalogState } from '../catalog/catalog-state.ts';
import type { ScheduleRecord } from './schedule-record.ts';

/** The actions on a schedule. `pause` includes resuming it and running it now. */
export type ScheduleAction = 'browse' | 'alter' | 'pause' | 'delete';

/**
 * Whether the actor may do an action on a schedule. The owner and admins may do everything, but
 * their tokens must cover the queue. Other users need the same permission on the queue. They may
 * never alter a schedule, because it sends in the owner's name.
 */
export function mayUseSchedule(
  catalog: CatalogState,
  actor: Actor,
  action: ScheduleAction,
  schedule: ScheduleRecord,
) {
  const asPrivateQueue = {
    name: schedule.queue,
    owner: schedule.owner,
    options: { private: true },
  };
  const { user, scope } = actor;
  const withoutGrants = { user, scope, admin: actor.admin || catalog.user(user)?.admin === true };
  // A token that may alter a schedule may also read it.
  if (may(withoutGrants, action, asPrivateQueue) || may(withoutGrants, 'alter', asPrivateQueue)) {
    return true;
  }
  const queue = queueOfSchedule(catalog, schedule);
  return action !== 'alter' && queue !== undefined && may(actor, action, queue);
}

/** Explains why `mayUseSchedule` has refused an action. */
export function explainScheduleRefusal(
  catalog: CatalogState,
  actor: Actor,
  schedule: ScheduleRecord,
): string {
  if (actor.scope !== undefined) {
    return 'This token may not do this to the schedule.';
  }
  const owner = mayUseSchedule(catalog, actor, 'browse', schedule) ? schedule.owner : undefined;
  return accessDeniedText('alter', { name: `The schedule ${schedule.name}`, owner });
}

/**
 * The queue to which a schedule belongs. Undefined after its deletion, even if a new queue has the
 * same name.
 */
export function queueOfSchedule(
  catalog: CatalogState,
  { id, owner, queue: name, queueId }: ScheduleRecord,
) {
  const queue = catalog.queues.get(name);
  if (queue === undefined) {
    return undefined;
  }
  // An older schedule has no id of its queue. A queue that is newer than the schedule must be its
  // owner's.
  return (queueId ? queue.id === queueId : queue.id < id || queue.owner === owner)
    ? queue
    : undefined;
}

/** The id of the queue to which a schedule sends, or the reason why it cannot send. */
export function destinationOf(catalog: CatalogState, schedule: ScheduleRecord, now: number) {
  const queue = queueOfSchedule(catalog, schedule);
  if (queue === undefined) {
    return { stream: 0, reason: 'queue_not_found' };
  }
  const maySend = (actor: Actor | undefined) => actor !== undefined && may(actor, 'send', queue);
  const reason = setterProblem(catalog, delegationOf(catalog, schedule, 'schedule')!, now, maySend);
  if (reason) {
    return { stream: 0, reason };
  }
  return maySend(storedActor(catalog, schedule.owner))
    ? { stream: queue.id, reason: '' }
    : { stream: 0, reason: 'forbidden' };
}
