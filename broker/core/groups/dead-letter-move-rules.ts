import { isRecoveryBetween } from '../cluster/recovery/cluster-timeline.ts';
import type { DeliveryGroup } from './delivery-group.ts';

/**
 * Begins the idempotency key of a dead letter's copy. No user name has a `$`, so no sender can use
 * such a key.
 */
export const moveKeyPrefix = '$dead/';

export const isMoveKey = (producer: string | null | undefined): boolean =>
  producer?.startsWith(moveKeyPrefix) === true;

interface MovingLog {
  readonly state: { readonly lastMove: number };
  readonly epochs: { at(offset: number): number };
  readonly leaderEpoch: number;
  readonly trimmed: number;
}

/**
 * Whether a partition's history has dead letters that moved before a restore or a recovery, and
 * were not sent again since. Their target may have come from an older backup, and lack them.
 */
export function mustMoveAgain({
  state: { lastMove },
  epochs,
  leaderEpoch,
  trimmed,
}: MovingLog): boolean {
  return lastMove > 0 && lastMove >= trimmed && isRecoveryBetween(epochs.at(lastMove), leaderEpoch);
}

/**
 * Whether a group depends on its `deadTo`. Live messages count under a RedrivePolicy: a stopped one
 * makes no letters.
 */
export const needsDeadTo = ({ dead, live, definition }: DeliveryGroup): boolean =>
  dead.count > 0 || (live > 0 && definition.deadRoute?.isSqsPolicy === true);
