import type { GroupCalls } from '../groups/group-types.ts';
import { leasesOf } from '../groups/in-broker-consumer.ts';
import type { SettleResult } from '../messages/message-types.ts';
import { refusal } from '../messages/send-messages.ts';

export const noLeader = (): SettleResult => refusal('partition_unavailable');

/**
 * Refuses the next request that settles leases in this way, as a leader does while it hands over
 * its partition.
 */
export function changeLeaderOnce(calls: GroupCalls, kind: 'ack' | 'release'): Promise<void> {
  const { settle } = calls;
  return new Promise((refused) => {
    calls.settle = async (actor, name, request) => {
      if (request[kind].length === 0) {
        return settle.call(calls, actor, name, request);
      }
      calls.settle = settle;
      refused();
      return leasesOf(request).map(noLeader);
    };
  });
}
