import { controllerSettings } from '../../../core/cluster/controller/controller-view.ts';
import { calmProfile } from '../../replication/replica-profile.ts';
import type { Profile } from '../profile.ts';

/** The checkpoint interval is short, so scenarios see a partition pruned. */
const checkpointEntries = 15;

export interface CalmShape extends Pick<Profile, 'nodes' | 'latecomers' | 'copies' | 'minInSync'> {
  /** Number of data partitions. */
  readonly partitions: number;
}

/** Returns a profile change for scenarios: fast nodes, no random faults and no random clients. */
export function calmCluster({ partitions, ...shape }: CalmShape) {
  return (drawn: Profile): Profile => ({
    ...drawn,
    ...shape,
    // Leaders change only when the scenario says so.
    controller: { ...controllerSettings, preferAfterMs: 900_000 },
    durationMs: 0,
    partitions,
    queues: [],
    storage: { writeMs: 1, readMs: 1, slowRead: 0, failedAppend: 0, readRows: 4 },
    lostResponses: 0,
    checkpointEntries,
    checkpointMs: 0,
    historyBytes: 200,
    historyMs: 500,
    rowCacheBytes: 2_000,
    caps: {},
    producers: [],
    consumers: [],
    administrators: [],
    topics: undefined,
    network: calmProfile.network,
    calls: { unreachableMs: 10, brokenSnapshot: 0 },
    coordinator: { ...calmProfile.coordinator, sessionTimeoutMs: 3_000 },
    faultEveryMs: 0,
    skewMs: 0,
    clientMs: 1,
  });
}
