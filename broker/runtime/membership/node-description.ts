import type { NodeReport } from '../../core/controller/controller-view.ts';
import type { EventPage } from '../events/event-log.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';

/** What a node is, for people and clients. */
export interface NodeAbout {
  /** Where clients reach it; empty until it listens. */
  readonly address: string;
  readonly version: string;
  /** ms since 1970. */
  readonly startedAt: number;
}

/** A partition as its leader sees it. */
export interface LedPartition {
  readonly partition: number;
  readonly leaderEpoch: number;
  readonly replicas: readonly string[];
  /** Where its replicas move. */
  readonly target: readonly string[] | undefined;
  readonly inSync: readonly string[];
  readonly minInSync: number;
  readonly highWatermark: number;
  readonly logEnd: number;
  /** Follower → how many entries its disk lacks. One that has said nothing yet is not named. */
  readonly behind: ReadonlyMap<string, number>;
}

/** What a node says of itself to the others. */
export interface NodeDescription extends NodeAbout {
  /** In its store; undefined where nobody knows, and of a node that is too old to say so. */
  readonly freeBytes: number | undefined;
  /** The highest feature level that the node offers. Nodes of the first release leave it out. */
  readonly featureLevel?: number;
  readonly led: readonly LedPartition[];
  /** Where they were asked for; older nodes have none. */
  readonly events?: EventPage;
}

export function describeNode({ all }: HostedPartitions, about: Omit<NodeDescription, 'led'>): NodeDescription {
  const led = all.flatMap(({ partition, log, leading }): LedPartition[] => {
    if (leading === undefined) return [];
    const { view, behind } = leading;
    const { leaderEpoch, replicas, target, inSync, minInSync } = view.record;
    const { highWatermark, logEnd } = log;
    const places = { replicas, target, inSync: inSync.map(({ node }) => node), minInSync };
    return [{ partition, leaderEpoch, ...places, highWatermark, logEnd, behind }];
  });
  return { ...about, led };
}

/** What a node tells the controller now and then: how far its copies go, and which of them can do nothing more as leaders. */
export function nodeReport(
  { all }: HostedPartitions,
  seen: Pick<NodeReport, 'at' | 'unreachable' | 'isClockOff' | 'isFull'>,
): NodeReport {
  const logs = all.filter(({ isRecovered }) => isRecovered).map(({ partition, tail }) => [partition, tail] as const);
  const stuck = all.filter(({ leading }) => leading?.isStuck).map(({ partition }) => partition);
  return { ...seen, logs: new Map(logs), cannotCommit: new Set(stuck) };
}
