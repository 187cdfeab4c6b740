import { controllerSettings } from '../../core/cluster/controller/controller-view.ts';
import { drawProfile, type Profile } from './profile.ts';
import type { Random } from './random.ts';

const shapes = [
  { nodes: 3, copies: 3, minInSync: 2 },
  { nodes: 3, copies: 3, minInSync: 2 },
  { nodes: 4, copies: 3, minInSync: 2 },
  { nodes: 5, copies: 3, minInSync: 2 },
  { nodes: 3, copies: 2, minInSync: 2 },
];

export function drawClusterProfile(random: Random): Profile {
  const sometimes = (probability: number, value: number) =>
    random.chance(probability) ? value : 0;
  const swarm = () => random.pick([0, 0, 0.3, 1, 3]);
  const rarely = () => random.pick([0, 0, 0.3, 1]);
  const shape = random.pick(shapes);
  const standalone = drawProfile(random);
  const profile = {
    ...standalone,
    ...shape,
    isStandalone: false,
    // A short drain then moves replicas away and back, amid the other faults.
    controller: { ...controllerSettings, drainReplicasAfterMs: 500 },
    storage: { ...standalone.storage, failedAppend: 0 },
    network: {
      delayMs: random.pick([1, 5, 50]),
      lost: sometimes(0.3, 0.01),
      doubled: sometimes(0.3, 0.02),
      reorders: random.chance(0.2),
    },
    calls: { unreachableMs: random.pick([10, 500, 3_000]), brokenSnapshot: sometimes(0.4, 0.1) },
    coordinator: {
      delayMs: random.pick([2, 20, 200]),
      staleRead: sometimes(0.5, 0.3),
      lostResponse: sometimes(0.4, 0.1),
      sessionTimeoutMs: random.pick([2_000, 6_000]),
    },
    faultEveryMs: random.pick([400, 1_500, 4_000]),
    // The longer faults cut nodes off.
    faultLastsMs: random.pick([6_000, 6_000, 20_000]),
    faultWeights: {
      crash: swarm(),
      stop: swarm(),
      pause: swarm(),
      'cut one way': swarm(),
      isolate: swarm(),
      'closed port': rarely(),
      mend: 1,
      'session lost': swarm(),
      'session cut': swarm(),
      'disk full': random.pick([0, 0, 0.5]),
      wipe: rarely(),
      'old copy': rarely(),
      'bit flip': rarely(),
      'failed write': rarely(),
      drain: rarely(),
    },
    skewMs: sometimes(0.3, random.pick([5, 400])),
    latecomers: shape.nodes > 3 ? random.between(0, 1) : 0,
    clientMs: random.pick([0, 2, 20]),
    guests: random.pick([[], [], ['ann', 'ben']]),
  };
  return profile.guests.length === 0 ? profile : withPrivateTopics(profile, random);
}

/** Makes some topics private. Queues become private later, while they are in use. */
function withPrivateTopics(profile: Profile, random: Random): Profile {
  const { topics } = profile;
  if (topics === undefined) {
    return profile;
  }
  return {
    ...profile,
    topics: {
      ...topics,
      topics: topics.topics.map((one) => ({ ...one, isPrivate: random.chance(0.5) })),
    },
  };
}
