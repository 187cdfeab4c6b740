import { controllerSettings } from '../../../core/controller/controller-view.ts';
import { calmProfile } from '../../replication/replica-profile.ts';
import type { Profile } from '../profile.ts';

/** Few enough that a story sees a partition pruned. */
const checkpointEntries = 15;

export interface CalmShape extends Pick<Profile, 'nodes' | 'latecomers' | 'copies' | 'minInSync'> {
  /** Beside the catalog. */
  readonly partitions: number;
}

/** Nothing happens by itself, and nobody lives here; nodes are quick. */
export function calmCluster({ partitions, ...shape }: CalmShape) {
  return (drawn: Profile): Profile => ({
    ...drawn,
    ...shape,
    // Leaders change when the story says so.
    controller: { ...controllerSettings, preferAfterMs: 900_000 },
    durationMs: 0,
    partitions,
    queues: [],
    storage: { writeMs: 1, readMs: 1, slowRead: 0, failedAppend: 0, readRows: 4 },
    lostAnswers: 0,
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
