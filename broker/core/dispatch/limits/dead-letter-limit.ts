// The limit on a group's dead letters. At the limit, the group stops delivering and expiring into
// dead letters, so that none must be dropped. Only the messages that are already leased can still
// die, and so exceed the limit.
import type { DeliveryGroup } from '../../groups/delivery-group.ts';
import { type GroupDefinition, shareOwner } from '../../groups/group-definition.ts';

/**
 * Whether a group drops its oldest dead letter at the limit instead. A stop would make it drop
 * waiting messages, by their TTL or by its size limit. A `$share` group of the broker has no owner
 * who could end a stop.
 */
export function dropsDeadLetters(definition: GroupDefinition): boolean {
  const { ttlMs, deadOnExpiry, maxLength, maxBytes, dropOldest, filter, owner } = definition;
  const dropsByTtl = ttlMs > 0 && !deadOnExpiry;
  const dropsBySize = (maxLength > 0 || maxBytes > 0) && (dropOldest || filter !== '');
  return dropsByTtl || dropsBySize || owner === shareOwner;
}

/** A group with the unleased messages that an uncommitted entry ends. */
interface GroupWithEndings {
  readonly group: DeliveryGroup;
  readonly ending?: ReadonlySet<number>;
}

/** The number of dead letters that a group can take before it stops. */
export function deadLetterCapacity({ group, ending }: GroupWithEndings, deadMax: number): number {
  if (dropsDeadLetters(group.definition)) {
    return Number.POSITIVE_INFINITY;
  }
  const expiring = group.definition.deadOnExpiry ? (ending?.size ?? 0) : 0;
  return Math.max(0, deadMax - group.dead.count - expiring);
}

/** The number of a group's overdue messages that may expire now. */
export const expiryCapacity = (limited: GroupWithEndings, deadMax: number): number =>
  limited.group.definition.deadOnExpiry
    ? deadLetterCapacity(limited, deadMax)
    : Number.POSITIVE_INFINITY;
