import {
  type ControllerSettings,
  controllerSettings,
} from '../../core/cluster/controller/controller-view.ts';
import type { Random } from '../simulation/random.ts';
import type { CoordinatorFaults } from './model-coordinator.ts';
import type { NetworkFaults } from './model-network.ts';

export type Fault =
  | 'crash'
  | 'pause'
  | 'cut one way'
  | 'isolate'
  | 'mend'
  | 'session lost'
  | 'session cut'
  | 'wipe'
  | 'poison'
  | 'old copy'
  | 'disk full'
  | 'low on space'
  | 'prune'
  | 'drain'
  | 'move'
  | 'roll back';

/**
 * The parameters of one seed: the size of the cluster, its timing, and the weight of each fault.
 */
export interface ReplicaProfile {
  readonly nodes: number;
  readonly copies: number;
  readonly minInSync: number;
  /** How the partition begins: with all its replicas, or `alone` on the first node. */
  readonly begins: 'whole' | 'alone';
  readonly durationMs: number;
  readonly writeEveryMs: number;
  readonly confirmEveryMs: number;
  readonly tickMs: number;
  readonly diskMs: number;
  readonly controllerMs: number;
  readonly controller: ControllerSettings;
  /** The time between reports to the controller. Undefined turns them off. */
  readonly reportMs: number | undefined;
  readonly faultEveryMs: number;
  readonly faults: Readonly<Record<Fault, number>>;
  readonly network: NetworkFaults;
  readonly coordinator: CoordinatorFaults;
}

const shapes = [
  { nodes: 3, copies: 3, minInSync: 2 },
  { nodes: 4, copies: 3, minInSync: 2 },
  { nodes: 5, copies: 5, minInSync: 3 },
  { nodes: 2, copies: 2, minInSync: 2 },
  { nodes: 3, copies: 2, minInSync: 2 },
  { nodes: 1, copies: 1, minInSync: 1 },
];

const calm: ReplicaProfile['faults'] = {
  crash: 0,
  pause: 0,
  'cut one way': 0,
  isolate: 0,
  mend: 1,
  'session lost': 0,
  'session cut': 0,
  wipe: 0,
  poison: 0,
  'old copy': 0,
  'disk full': 0,
  prune: 0,
  drain: 0,
  move: 0,
  'roll back': 0,
  'low on space': 0,
};

/** A profile without faults or load. */
export const calmProfile: ReplicaProfile = {
  ...shapes[0]!,
  begins: 'whole',
  durationMs: 0,
  writeEveryMs: 0,
  confirmEveryMs: 0,
  tickMs: 50,
  diskMs: 1,
  controllerMs: 100,
  controller: controllerSettings,
  reportMs: 300,
  faultEveryMs: 0,
  faults: calm,
  network: { delayMs: 1, lost: 0, doubled: 0, reorders: false },
  coordinator: { delayMs: 1, staleRead: 0, lostResponse: 0, sessionTimeoutMs: 6_000 },
};

export function drawReplicaProfile(random: Random): ReplicaProfile {
  const sometimes = (probability: number, value: number) =>
    random.chance(probability) ? value : 0;
  const swarm = () => random.pick([0, 0, 0.3, 1, 3]);
  return {
    ...random.pick(shapes),
    begins: random.chance(0.15) ? 'alone' : 'whole',
    durationMs: random.pick([15_000, 30_000, 60_000]),
    writeEveryMs: random.pick([20, 100, 400]),
    confirmEveryMs: random.pick([30, 200]),
    tickMs: random.pick([50, 100]),
    diskMs: random.pick([1, 10, 200]),
    controllerMs: random.pick([100, 500, 2_000]),
    controller: {
      ...controllerSettings,
      reReplicateAfterMs: random.pick([1_000, 10_000, 900_000]),
      urgentAfterMs: random.pick([0, 10_000]),
      drainReplicasAfterMs: random.pick([0, 2_000, 60_000]),
      preferAfterMs: random.pick([500, 5_000, 60_000]),
      suspicionBackoffMs: random.pick([100, 500]),
    },
    reportMs: random.pick([undefined, 300, 700]),
    faultEveryMs: random.pick([300, 1_000, 3_000]),
    faults: {
      crash: swarm(),
      pause: swarm(),
      'cut one way': swarm(),
      isolate: swarm(),
      mend: 2,
      'session lost': swarm(),
      'session cut': swarm(),
      wipe: swarm(),
      poison: swarm(),
      'old copy': swarm(),
      'disk full': swarm(),
      prune: swarm(),
      drain: swarm(),
      move: swarm(),
      'roll back': 0,
      'low on space': 0,
    },
    network: {
      delayMs: random.pick([1, 20, 200]),
      lost: sometimes(0.4, 0.03),
      doubled: sometimes(0.4, 0.03),
      reorders: random.chance(0.4),
    },
    coordinator: {
      delayMs: random.pick([2, 20, 300]),
      staleRead: sometimes(0.5, 0.3),
      lostResponse: sometimes(0.5, 0.2),
      sessionTimeoutMs: random.pick([2_000, 6_000]),
    },
  };
}

/**
 * Profiles that aim at single rules, where random profiles would need too many seeds to find a bug.
 */
export const replicaProfiles = {
  any: (profile: ReplicaProfile): ReplicaProfile => profile,
  /** Partial network splits, with many confirm rounds. */
  'torn cluster': (profile: ReplicaProfile): ReplicaProfile => ({
    ...profile,
    nodes: 5,
    copies: 5,
    minInSync: 3,
    writeEveryMs: 60,
    confirmEveryMs: 15,
    faultEveryMs: 400,
    diskMs: 1,
    faults: {
      ...calm,
      'cut one way': 4,
      isolate: 1,
      mend: 0.5,
      'session lost': 1,
      pause: 0.5,
      drain: 0.5,
    },
    network: { ...profile.network, delayMs: 20 },
  }),
  /** Frequent restarts, with messages that arrive late. */
  restarts: (profile: ReplicaProfile): ReplicaProfile => ({
    ...profile,
    writeEveryMs: 60,
    faultEveryMs: 300,
    faults: { ...calm, crash: 4, pause: 2, 'session lost': 1, isolate: 0.5, 'cut one way': 1 },
    network: { ...profile.network, reorders: true, delayMs: 200 },
  }),
  /** A standalone node grows into a cluster during faults. */
  grows: (profile: ReplicaProfile): ReplicaProfile => ({
    ...profile,
    nodes: 4,
    copies: 3,
    minInSync: 2,
    begins: 'alone',
  }),
  /** Frequent moves of replicas. */
  moves: (profile: ReplicaProfile): ReplicaProfile => ({
    ...profile,
    nodes: 5,
    copies: 3,
    minInSync: 2,
    faultEveryMs: 400,
    faults: { ...calm, move: 3, crash: 0.5, isolate: 0.5, wipe: 0.3, drain: 0.3 },
  }),
  /** Nodes lose each other but keep their sessions, so only suspicion can start an election. */
  deaf: (profile: ReplicaProfile): ReplicaProfile => ({
    ...profile,
    faults: { ...calm, isolate: 3, 'cut one way': 2, pause: 0.5 },
    reportMs: 300,
    coordinator: { ...profile.coordinator, sessionTimeoutMs: 6_000 },
  }),
  /**
   * Disks stay below the minimum while other nodes fail, so replicas are paused and replaced
   * (docs/internals/replication.md, rules 64 to 66).
   */
  'low on space': (profile: ReplicaProfile): ReplicaProfile => ({
    ...profile,
    nodes: Math.max(3, profile.nodes),
    copies: Math.max(3, profile.copies),
    minInSync: Math.max(2, profile.minInSync),
    faults: { ...profile.faults, 'low on space': 3 },
  }),
  /**
   * A follower's disk silently loses its newest entries. The leader must notice
   * (docs/internals/replication.md, rule 23).
   */
  'old disk': (profile: ReplicaProfile): ReplicaProfile => ({
    ...profile,
    nodes: 3,
    copies: profile.copies >= 3 ? 3 : 2,
    minInSync: 2,
    begins: 'whole',
    writeEveryMs: 40,
    faults: { ...calm, 'roll back': 2, prune: 0.3 },
    controller: { ...profile.controller, preferAfterMs: 900_000 },
    reportMs: undefined,
    network: { ...profile.network, lost: 0 },
  }),
};

export type ReplicaProfileName = keyof typeof replicaProfiles;
