// Runs the steps of a leader's dispatchers, and performs the actions that they return.
import { type IMessage, Outcome } from '../../../proto/log/protobuf-types.ts';
import { scanLimit } from '../dispatch/backlog-reader.ts';
import type { DispatchAction } from '../dispatch/dispatch-context.ts';
import type { ExpiryScan } from '../dispatch/expiry-scan.ts';
import type { GroupDispatcher } from '../dispatch/group-dispatcher.ts';
import type { LeaseGrant, WaitingConsumer } from '../dispatch/leases/lease.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { InputOf } from './input-and-effect-types.ts';
import type { LeaderContext } from './leader-context.ts';
import { LeaderPart } from './leader-part.ts';

/** Wakes the dispatcher of a group when a commit may have given it something to deliver. */
export class DispatchRunner extends LeaderPart {
  override onArrived({ id }: DeliveryGroup, _offset: number, { dueAt }: IMessage): void {
    if (!dueAt) {
      this.#wakeGroup(id);
    }
  }

  override onFilled({ id }: DeliveryGroup): void {
    this.#wakeGroup(id);
  }

  override onOffered({ id }: DeliveryGroup, offsets: readonly number[]): void {
    const dispatcher = this.leader.dispatchers.get(id);
    for (const offset of offsets) {
      dispatcher?.returned(offset);
    }
    this.#wakeGroup(id);
  }

  /** Lets the messages of the ignored entry be delivered again. */
  override onIgnored({ id }: DeliveryGroup): void {
    this.leader.dispatchers.get(id)?.reset();
  }

  override onGroupDefined({ id }: DeliveryGroup): void {
    this.#wakeGroup(id);
  }

  /** Refuses the waiting consumers, and drops the dispatcher. */
  override onGroupRemoved(group: number): void {
    const { leader } = this;
    leader.rateLimits.remove(group);
    leader.backlogChanged(group);

    for (const waiter of leader.dispatchers.get(group)?.waiters.values() ?? []) {
      leader.waiterDeadlines.remove(waiter, waiter.deadline);
      leader.refuse(waiter.id, 'queue_not_found');
    }
    leader.dispatchers.delete(group);
  }

  #wakeGroup(group: number): void {
    const dispatcher = this.leader.dispatchers.get(group);
    if (dispatcher) {
      this.leader.wake(dispatcher);
    } else {
      this.leader.backlogChanged(group);
    }
  }
}

/** Lets a group deliver to its waiting consumers. */
export function runDispatcher(leader: LeaderContext, dispatcher: GroupDispatcher): void {
  finishStep(leader, dispatcher, dispatcher.pump(leader));
}

/** Lets each group deliver that `LeaderContext.wake` has named. */
export function runWokenDispatchers(leader: LeaderContext): void {
  for (const dispatcher of leader.takeAwake()) {
    runDispatcher(leader, dispatcher);
    leader.dropIfIdle(dispatcher);
  }
}

/** Starts a check of a group's oldest messages for expiry. */
export function startExpiryScan(leader: LeaderContext, dispatcher: GroupDispatcher): void {
  finishStep(leader, dispatcher, dispatcher.checkHead(leader));
}

/** Gives a dispatcher the result of its read. */
export function handleReadResult(
  leader: LeaderContext,
  input: InputOf<'scanned' | 'rowsRead'>,
): void {
  const dispatcher = leader.dispatchers.get(input.group);
  if (dispatcher === undefined) {
    return;
  }

  const actions =
    input.type === 'scanned'
      ? dispatcher.scanned(input.run, leader)
      : dispatcher.rowsRead(input.rows, leader);
  finishStep(leader, dispatcher, actions);
}

/** Ends the wait of a consumer that gets no message. */
export function endEmptyReceive(
  leader: LeaderContext,
  dispatcher: GroupDispatcher,
  waiter: WaitingConsumer,
): void {
  if (dispatcher.waiters.delete(waiter.id)) {
    respond(leader, dispatcher, waiter, []);
    watchLimits(leader, dispatcher);
    leader.dropIfIdle(dispatcher);
  }
}

function finishStep(
  leader: LeaderContext,
  dispatcher: GroupDispatcher,
  actions: readonly DispatchAction[],
): void {
  for (const action of actions) {
    perform(leader, dispatcher, action);
  }

  watchLimits(leader, dispatcher);
  leader.backlogChanged(dispatcher.group.id);
}

function watchLimits(leader: LeaderContext, dispatcher: GroupDispatcher): void {
  const areWaiting = dispatcher.waiters.size > 0 && !dispatcher.isReading;
  leader.bottleneckTracker.stepped(dispatcher, leader, areWaiting);
}

function perform(leader: LeaderContext, dispatcher: GroupDispatcher, action: DispatchAction): void {
  const { id } = dispatcher.group;
  switch (action.type) {
    case 'scan':
      leader.scan(id, action.from, scanLimit);
      return;
    case 'read':
      leader.rows(id, action.offsets, action.inOrder, 'dispatcher', action.test);
      return;
    case 'answer':
      respond(leader, dispatcher, action.waiter, action.grants);
      return;
    case 'sendToReserve':
      leader.endReceive(action.waiter, { grants: [], neededBytes: action.neededBytes });
      return;
    case 'pumpAt':
      leader.pumpAt(id, action.at);
      return;
    case 'expire':
      leader.expire(dispatcher, action.messages);
      return;
    case 'forgetPhantom':
      forgetPhantom(leader, dispatcher, action.offset);
      return;
    case 'headChecked':
      headChecked(leader, dispatcher, action.check);
  }
}

function respond(
  leader: LeaderContext,
  dispatcher: GroupDispatcher,
  waiter: WaitingConsumer,
  grants: readonly LeaseGrant[],
): void {
  for (const { lease } of grants) {
    leader.leaseDeadlines.add(lease, lease.deadline);
  }

  if (grants.length > 0) {
    timeGrants(leader, dispatcher, waiter, grants);
  }
  if (grants.length < waiter.max && waiter.deadline <= leader.now && !dispatcher.isReading) {
    leader.bottleneckTracker.turnedAway(dispatcher, leader);
  }
  leader.gates.get(waiter.group)?.throughput.responded(leader.now);

  leader.endReceive(waiter, { grants });
}

function timeGrants(
  leader: LeaderContext,
  { group, ready }: GroupDispatcher,
  waiter: WaitingConsumer,
  grants: readonly LeaseGrant[],
): void {
  const { now } = leader;
  const timings = leader.timings.leased(group.id, waiter, ready, now);

  for (const { lease, message, publishedAt, revivedAt } of grants) {
    // A message does not say when a retry, a redrive or a seek made it ready again.
    const isReadyAgain = lease.attempt > 1 || (lease.isReturned && (revivedAt || !message.dueAt));
    if (isReadyAgain) {
      continue;
    }
    const readyAt = Math.max(publishedAt, message.dueAt ?? 0, group.definition.createdAt);
    timings.started(now - readyAt);
  }
}

function forgetPhantom(leader: LeaderContext, dispatcher: GroupDispatcher, offset: number): void {
  const group = dispatcher.group.id;
  const entry = { settled: { group, outcome: Outcome.DROPPED_DELETED, exceptions: [offset] } };
  leader.endUnleased(dispatcher, [{ offset, from: offset, size: 0, isReturned: true }], entry);
}

function headChecked(leader: LeaderContext, dispatcher: GroupDispatcher, check: ExpiryScan): void {
  const { group } = dispatcher;
  if (Number.isFinite(check.deadline)) {
    leader.checkHeadAt(group, check.deadline);
  }
  if (dispatcher.isUnused) {
    leader.dropUnlessLocked(dispatcher);
  }
}
