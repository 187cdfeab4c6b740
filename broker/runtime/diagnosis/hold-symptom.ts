import type { Symptoms } from '../../../proto/diagnosis/health.ts';
import { endOf, wholeGroup } from '../../core/dispatch/holds.ts';
import type { DeliveryGroup } from '../../core/groups/delivery-group.ts';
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

  return {
    since: shown.since,
    until: endOf(shown),
    worker: shown.worker,
    message: formatMessageId(partition, firstNacked!),
    retrying: nacked.filter((offset) => group.retrying.has(offset)).length,
    explainsWait: isWhole || leader!.waitingFor(group.id).length > 0,
    ...(!isWhole && { keys: holds.length }),
  };
}
