import type { IMessage } from '../../../../proto/log/protobuf-types.ts';
import { messageSize } from '../../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import type { ChosenMessage } from '../../groups/order/delivery-lane.ts';
import { lastTakenBackAttempt } from '../../groups/taken-back-messages.ts';
import { keptJobOf } from '../../results/kept-job.ts';
import type { Lease, LeaseGrant, WaitingConsumer } from './lease.ts';
import { type LeaseCounter, leaseNonce } from './lease-nonce.ts';
import type { LeaseTable } from './lease-table.ts';

/** A message that was picked for delivery and read. */
export interface PickedMessage {
  readonly candidate: ChosenMessage;
  readonly message: IMessage;
  readonly publishedAt: number;
}

/** The state of a partition's leader that a new lease depends on. */
export interface LeaseContext {
  readonly leaderEpoch: number;
  readonly now: number;
  readonly leaseCounter: LeaseCounter;
  readonly state: { readonly results: { readonly queues: ReadonlyMap<number, unknown> } };
  readonly failureStreaks: {
    /** Records a redelivery, and returns how often in a row the message's lease ran out. */
    redelivered(lease: Lease): number;
    wasTemporaryNack(message: Pick<Lease, 'group' | 'offset'>): boolean;
  };
}

interface LeasedGroup {
  readonly group: DeliveryGroup;
  readonly leases: LeaseTable;
}

/** Starts the lease of a message for a consumer. */
export function grantLease(
  { group, leases }: LeasedGroup,
  taken: PickedMessage,
  waiter: WaitingConsumer,
  context: LeaseContext,
): LeaseGrant {
  const { candidate, message, publishedAt } = taken;
  const { now } = context;
  const { offset, from } = candidate;
  const returned = group.returned.get(offset);

  const lease: Lease = {
    group: group.id,
    offset,
    from,
    size: messageSize(message),
    attempt: (returned?.attempts ?? 0) + 1,
    leaderEpoch: context.leaderEpoch,
    nonce: leaseNonce(group.definition, publishedAt, context.leaseCounter.next(now)),
    consumer: waiter.consumer,
    process: waiter.process,
    user: waiter.user,
    token: waiter.token,
    outlivesNode: waiter.outlivesNode,
    ignoresMaxAttempts: waiter.ignoresMaxAttempts,
    isReturned: returned !== undefined,
    grantedAt: now,
    publishedAt,
    deadline: now + (waiter.leaseMs ?? group.definition.leaseMs),
    settling: undefined,
  };
  if (group.definition.keepAckedIds || context.state.results.queues.has(group.id)) {
    lease.job = keptJobOf(offset, message, publishedAt);
  }
  leases.set(offset, lease);
  group.index?.order.main.delivered(candidate);

  const isAlone =
    returned !== undefined && mustBeAlone(group, lease, context.failureStreaks.redelivered(lease));
  const revivedAt = group.revivedAt(offset);
  const takenBack =
    returned === undefined ? 0 : lastTakenBackAttempt(group.takeBackOutcome, offset);

  const grant = { lease, message, publishedAt };
  if (!isAlone && revivedAt === 0 && takenBack === 0) {
    return grant;
  }
  return {
    ...grant,
    ...(isAlone && { isAlone }),
    ...(revivedAt > 0 && { revivedAt }),
    ...(takenBack > 0 && { takenBack }),
  };
}

/**
 * Whether a message may be crashing consumers and must be handled alone. Its lease ran out `times`
 * in a row.
 */
function mustBeAlone(group: DeliveryGroup, lease: Lease, times: number): boolean {
  // One expired lease usually means that a machine stopped, so it takes two, or one before the last
  // attempt.
  return times > 1 || (times === 1 && lease.attempt >= group.maxAttemptsOf(lease.offset));
}
