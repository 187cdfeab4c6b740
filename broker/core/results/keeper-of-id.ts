import type { DataPartitionState } from '../groups/data-partition-state.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import { historyStartOf } from '../log/history-start.ts';
import type { KeptResult } from './queue-results.ts';

/** An acked job that keeps its dedup id. */
export type IdKeeper = Pick<KeptResult, 'offset' | 'ackOffset' | 'sender'>;

/** The acked job of a queue that keeps a dedup id, whether its ack has listed it or not. */
export function keeperOfId(
  log: { readonly floor: number; readonly state: DataPartitionState },
  queue: DeliveryGroup,
  dedupId: string,
): IdKeeper | undefined {
  const { results, keptIds } = log.state;
  return results.keeperOf(queue, dedupId) ?? keptIds.find(queue.id, dedupId, historyStartOf(log));
}
