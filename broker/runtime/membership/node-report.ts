import type { NodeReport } from '../../core/controller/controller-view.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';

/** What a node tells the controller now and then: how far its copies go, and which of them can do nothing more as leaders. */
export function nodeReport(
  { all }: HostedPartitions,
  seen: Pick<NodeReport, 'at' | 'unreachable' | 'isClockOff' | 'isFull'>,
): NodeReport {
  const logs = all.filter(({ isRecovered }) => isRecovered).map(({ partition, tail }) => [partition, tail] as const);
  const stuck = all.filter(({ leading }) => leading?.isStuck).map(({ partition }) => partition);
  return { ...seen, logs: new Map(logs), cannotCommit: new Set(stuck) };
}
