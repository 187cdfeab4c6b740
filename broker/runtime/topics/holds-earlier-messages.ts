import { waitingInOrder } from '../messages/scan-offset-index.ts';
import type { QueryOf } from '../queries/partition-query-types.ts';
import { groupIn, type QuerySource } from '../queries/query-source.ts';

/**
 * Whether a subscription may hold a message of a filter that it has lost: an unsettled message or
 * a dead letter from before that change. True while the partition lacks the asked definition.
 */
export async function holdsEarlierMessages(
  source: QuerySource,
  query: QueryOf<'holdsEarlierMessages'>,
): Promise<{ holdsAny: boolean }> {
  const group = groupIn(source, query.group);
  const { catalogOffset, narrowedAt = 0 } = group.definition;
  if (catalogOffset < query.definedAt || group.fillFrom !== undefined || group.seek) {
    return { holdsAny: true };
  }

  const [firstInOrder] = await waitingInOrder(source, group, 0, 1, () => true);
  // The tables come second, because a message may move into one during that read.
  const firstInTables = [group.returned, group.scheduled, group.dead].map((table) =>
    table.firstOffset(),
  );
  const offsets = [firstInOrder, ...firstInTables];
  return { holdsAny: offsets.some((offset) => offset !== undefined && offset < narrowedAt) };
}
