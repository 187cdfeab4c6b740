import { Outcome } from '../../../../proto/log/protobuf-types.ts';
import type { GroupDispatcher } from '../../dispatch/group-dispatcher.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { isStaged } from '../../postpone/postponed-state-lookups.ts';
import type { InputOf, UnleasedState } from '../input-and-effect-types.ts';
import type { LeaderContext } from '../leader-context.ts';
import { settledEntry } from '../settle-entries.ts';

/**
 * Whether a message of the group is in a state, as far as the partition state knows. A leased
 * message counts as ready.
 */
export function isInState(group: DeliveryGroup, state: UnleasedState, offset: number): boolean {
  if (isStaged(group, offset)) {
    return state === 'postponed' || state === 'scheduled';
  }
  if (state === 'postponed') {
    return group.scheduled.get(offset)?.isPostponed === true;
  }
  return state === 'ready' ? group.stateOf(offset) === 'waiting' : group[state].has(offset);
}

/**
 * Deletes those messages of a request that are still in its state. A leased message is in none of
 * these states.
 */
export function deleteMessages(
  leader: LeaderContext,
  dispatcher: GroupDispatcher,
  input: InputOf<'deleteMessages'>,
) {
  const { id, state, by } = input;
  const { group, leases, ending } = dispatcher;
  // An uncommitted entry decides the state of such a message.
  if (input.messages.some(({ offset }) => ending.has(offset))) {
    leader.locks.defer(input);
    return;
  }
  const messages = input.messages
    .filter(({ offset }) => isInState(group, state, offset) && !leases.has(offset))
    .map((message) => ({ ...message, isReturned: !group.isWaitingInOrder(message.offset) }));
  if (messages.length === 0) {
    leader.done(id, 0);
    return;
  }
  const last = leader.endUnleased(
    dispatcher,
    messages,
    settledEntry(group.id, Outcome.DROPPED_DELETED, messages, by),
  );
  // The other work on dead letters, such as a redrive, waits only for a locked group.
  if (state === 'dead') {
    leader.locks.lockUntil(last, dispatcher);
  }
  leader.respondWhenCommitted(id, last, () => messages.length);
}
