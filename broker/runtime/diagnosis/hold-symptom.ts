import type { Symptoms } from '../../../proto/diagnosis/health.ts';
import { sumOf } from '../../../proto/sum.ts';
import { endOf, wholeGroup } from '../../core/dispatch/holds.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
import { readyCount } from '../../core/groups/postponed-messages.ts';
import { formatMessageId } from '../../core/routing/message-id.ts';
import type { QuerySource } from '../queries/query-source.ts';

/** Describes the hold of a whole group, or else the hold of a key that ends last. */
export function holdSymptom(
  { leader, partition }: QuerySource,
  group: DeliveryGroup,
): Symptoms['hold'] {
  const byKey = leader?.rateLimits.holds.byGroup.get(group.id);
  if (byKey === undefined) {
    return undefined;
  }

  const holds = [...byKey.values()].sort((a, b) => endOf(b) - endOf(a));
  const shown = byKey.get(wholeGroup) ?? holds[0]!;
  const [firstNacked] = shown.nacked;
  const nacked = holds.flatMap((hold) => [...hold.nacked]);
  const isWhole = shown.key === wholeGroup;
  const ready = readyCount(group, leader!.dispatcher(group.id)?.leases);
  const areAllHeld = isWhole || sumOf(holds, ({ key }) => readyOfKey(group, key)) >= ready;

  return {
    since: shown.since,
    until: endOf(shown),
    worker: shown.worker,
    message: formatMessageId(partition, firstNacked!),
    retrying: nacked.filter((offset) => group.retrying.has(offset)).length,
    explainsWait: areAllHeld || leader!.waitingFor(group.id).length > 0,
    ...(!isWhole && { keys: holds.length }),
  };
}

/** Counts the ready messages of a held key. In an ordered queue, they wait behind the nacked one. */
function readyOfKey({ definition, index }: DeliveryGroup, key: number): number {
  const { order } = index!;
  return definition.ordered === 'key'
    ? Math.max(0, order.lengthOf(key) - 1)
    : order.main.countOfKey(key);
}
