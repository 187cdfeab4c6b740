import { wrongClockAtStart } from './injectors/clock-faults.ts';
import { databaseKilled } from './injectors/database-faults.ts';
import {
  diskFull,
  emptyDisk,
  flippedBits,
  oldDisk,
  oldDiskOfController,
} from './injectors/disk-faults.ts';
import {
  deadNodeReplaced,
  nodeAdded,
  nodeDrained,
  nodeEmptied,
  nodeReplaced,
  targetKilled,
} from './injectors/membership-faults.ts';
import { cutInHalves, cutLeader, cutToRing } from './injectors/network-faults.ts';
import {
  killAll,
  killAny,
  killController,
  killLeader,
  pauseLeader,
} from './injectors/process-faults.ts';
import { slowDisk, slowDiskInBursts } from './injectors/slow-disk-faults.ts';
import {
  allServersRestarted,
  oneServerDown,
  quorumLost,
  quorumLostForLong,
  serverPaused,
} from './injectors/zookeeper-faults.ts';
import type { Fault } from './storm.ts';

/** A weighted set of faults that are injected one at a time. Different sets run concurrently. */
export interface Lane {
  /** The range of the random delay between two faults. */
  readonly gapMs: [min: number, max: number];
  readonly faults: Readonly<Record<string, readonly [Fault, weight: number]>>;
}

export const lanes: readonly Lane[] = [
  {
    gapMs: [1_000, 8_000],
    faults: {
      killLeader: [killLeader, 4],
      killController: [killController, 2],
      killAny: [killAny, 2],
      killAll: [killAll, 1],
      clockAhead: [wrongClockAtStart('ahead'), 0.5],
      clockBehind: [wrongClockAtStart('behind'), 0.5],
      pauseLeader: [pauseLeader, 4],
    },
  },
  {
    gapMs: [3_000, 15_000],
    faults: {
      cutInHalves: [cutInHalves, 2],
      cutToRing: [cutToRing, 1],
      isolateLeader: [cutLeader('from peers and ZooKeeper'), 1],
      muteLeader: [cutLeader('all packets from a node'), 1],
      deafenLeader: [cutLeader('all packets to a node'), 1],
      cutFollowers: [cutLeader('from peers only'), 2],
      cutZooKeeper: [cutLeader('from ZooKeeper only'), 1],
      leaveBridge: [cutLeader('one link, leaving a bridge'), 1],
      cutOneWay: [cutLeader('one link, one direction'), 1],
      closePeerPort: [cutLeader('peer port closed'), 1],
    },
  },
  {
    gapMs: [5_000, 25_000],
    faults: {
      oneServerDown: [oneServerDown, 2],
      quorumLost: [quorumLost, 1],
      quorumLostForLong: [quorumLostForLong, 0.5],
      allServersRestarted: [allServersRestarted, 1],
      serverPaused: [serverPaused, 1],
      machineLost: [cutLeader('machine lost'), 2],
    },
  },
  {
    gapMs: [5_000, 20_000],
    faults: {
      emptyDisk: [emptyDisk, 3],
      oldDisk: [oldDisk, 2],
      oldDiskOfController: [oldDiskOfController, 2],
      flippedBits: [flippedBits, 2],
      diskFull: [diskFull, 2],
      slowDisk: [slowDisk, 1],
      slowDiskInBursts: [slowDiskInBursts, 1],
      deadNodeReplaced: [deadNodeReplaced, 2],
      databaseKilled: [databaseKilled, 2],
    },
  },
  {
    gapMs: [5_000, 25_000],
    faults: {
      nodeDrained: [nodeDrained, 2],
      nodeEmptied: [nodeEmptied, 2],
      targetKilled: [targetKilled, 3],
      nodeAdded: [nodeAdded, 1],
      nodeReplaced: [nodeReplaced, 1],
    },
  },
];
