// The incidents of a node that fails only by half: its store, its clock, its pauses and its links.
import { setTimeout as lastFor } from 'node:timers/promises';
import { between, cutLinks } from '../faults/cluster/cuts.ts';
import type { FaultCluster } from '../faults/cluster/fault-cluster.ts';
import type { SlowDisk } from '../rig/disks/slow-disk.ts';
import type { FakeClock } from '../rig/fake-clock.ts';
import { longPatienceMs, slowly, waitUntil } from '../rig/wait-until.ts';
import type { Scene } from './scene.ts';

/** A cluster in which n3 has the disk, and n2 has the clock. */
export interface Machines {
  readonly cluster: FaultCluster;
  readonly disk: SlowDisk;
  readonly clock: FakeClock;
}

export interface NodeHealthIncident {
  readonly name: string;
  /** Patterns for the title of the only cause, and for the text below it. */
  readonly title: string;
  readonly details: RegExp;
  /** The node whose line in the status must begin with `state`. */
  readonly line: { readonly node: string; readonly state: string } | undefined;
  /** The alert that must name the node, with its labels. */
  readonly alert: Readonly<Record<string, string>> | undefined;
  /** Whether the fault comes and goes. The responses must then stay the same for a whole period. */
  readonly isPeriodic?: boolean;
  /** The advice that the repair follows. */
  readonly advice: RegExp;
  /** Starts the fault, and returns the repair. */
  begin(machines: Machines, scene: Scene): Promise<() => unknown> | (() => unknown);
}

export const periodMs = 6_000;

/** Repeats a fault that lasts `forMs` once in each period. Returns the function that ends this. */
export function repeat(
  forMs: number,
  begin: () => () => void,
  everyMs = periodMs,
): () => Promise<void> {
  let isOver = false;
  const run = async () => {
    while (!isOver) {
      const end = begin();
      await lastFor(forMs);
      end();
      await lastFor(everyMs - forMs);
    }
  };
  const running = run();
  return () => {
    isOver = true;
    return running;
  };
}

/**
 * Jobs that take some time, so that their backlog outlasts the time in which a slow store is found.
 */
export class LengthyJobs {
  #jobMs = 100;

  readonly run = (): Promise<void> => lastFor(this.#jobMs);

  hurry(): void {
    this.#jobMs = 0;
  }
}

const missingReplicas = '\\d+ partitions are missing a replica because of this\\.';

const slowStore: NodeHealthIncident = {
  name: 'a slow store',
  title: 'The store of n3 is slow',
  details: new RegExp(
    `A write takes \\S+s, and \\d+ms on the other nodes\\.\\s+${missingReplicas}`,
  ),
  line: { node: 'n3', state: 'slow store' },
  alert: { alertname: 'ChasquiStoreIsSlow', node: 'n3' },
  advice: /Take other load off the node's disk/,
  begin({ disk }) {
    disk.delay(400);
    return () => disk.heal();
  },
};

const hungStore: NodeHealthIncident = {
  name: 'a hung store',
  title: 'The store of n3 hangs',
  details: new RegExp(`It has not responded for \\S+\\.\\s+${missingReplicas}`),
  line: { node: 'n3', state: 'store down' },
  alert: { alertname: 'ChasquiStoreHangs', node: 'n3' },
  advice: /Repair the node's disk/,
  begin({ disk }) {
    disk.hang();
    return () => disk.heal();
  },
};

const wrongClock: NodeHealthIncident = {
  name: 'a wrong clock',
  title: 'The clock of n2 is wrong',
  details: /It is 1h ahead of the other nodes\./,
  line: { node: 'n2', state: 'wrong clock' },
  alert: { alertname: 'ChasquiClockIsWrong', node: 'n2' },
  advice: /Set the clock of its machine.*needs no restart/,
  async begin({ cluster, clock }, scene) {
    const node = cluster.nodes[1]!;
    await node.stop();
    clock.set(3_600);
    node.start();
    await cluster.healthy(longPatienceMs);
    // By the wrong clock, this worker would seem to have held its job for an hour.
    const { promise: done, resolve: finish } = Promise.withResolvers<void>();
    await scene.client.queues.create({ name: 'reports', leaseMs: 600_000 });
    scene.work('reports', () => done);
    await scene.client.queue('reports').send({ payload: 'monthly' });
    return () => {
      clock.set(0);
      finish();
    };
  },
};

const pauses: NodeHealthIncident = {
  name: 'a node that pauses for 2 s of every 6',
  title: 'n3 keeps pausing',
  details: /Its process stood still \d+ times within \S+, for \S+ in total\./,
  line: { node: 'n3', state: 'pausing' },
  alert: { alertname: 'ChasquiNodeKeepsPausing', node: 'n3' },
  isPeriodic: true,
  advice: /Check its machine for swapping.*stop n3/,
  begin({ cluster }) {
    const node = cluster.nodes[2]!;
    return repeat(2_000, () => {
      node.pause();
      return () => node.resume();
    });
  },
};

const flappingLink: NodeHealthIncident = {
  name: 'a link that is down for 3 s of every 6',
  title: 'The link between n1 and n3 comes and goes',
  details: /It was down \d+ times within \S+, for \S+ in total\./,
  line: { node: 'n3', state: 'flaky link' },
  alert: { alertname: 'ChasquiLinkComesAndGoes', node: 'n1', peer: 'n3' },
  isPeriodic: true,
  advice: /Repair the route between the two nodes/,
  begin: ({ cluster }) => repeat(3_000, () => cutLinks(cluster.network!, between(['n1'], ['n3']))),
};

export const amongThree = [wrongClock, pauses, flappingLink, slowStore, hungStore];

/**
 * A leader that is not the controller loses both of its followers, but still reaches most nodes. It
 * must be replaced, and be named.
 */
export const cutAmongFive: NodeHealthIncident = {
  name: 'a cut among five nodes',
  title: 'The links from n\\d to n\\d and n\\d are broken',
  details: /missing a replica because of this/,
  line: undefined,
  alert: undefined,
  advice: /Repair the network of its machine/,
  async begin({ cluster }, scene) {
    cluster.addNode();
    cluster.addNode();
    await cluster.healthy(longPatienceMs);
    const victim = (await scene.client.cluster()).controller === 'n3' ? 'n2' : 'n3';
    const findSettled = async () => {
      const { nodes, partitions } = await scene.client.cluster();
      const isSettled =
        nodes.every(({ replicas }) => replicas >= 2) && partitions.every(({ target }) => !target);
      return (
        isSettled &&
        partitions.findLast(({ replicas }) => replicas.some(({ node }) => node === victim))
      );
    };
    const { partition, replicas } = await waitUntil(
      'the new nodes have their replicas',
      findSettled,
      slowly,
    );
    const followers = replicas.map(({ node }) => node).filter((node) => node !== victim);
    await waitUntil(
      'the node leads the partition',
      () => cluster.client.moveLeader(partition, victim),
      slowly,
    );
    const mend = cutLinks(cluster.network!, between([victim], followers));
    const isReplaced = async () =>
      followers.includes((await scene.client.cluster()).partitions[partition]!.leader);
    await waitUntil('a follower has taken over', isReplaced, { ...slowly, everyMs: 1_000 });
    return mend;
  },
};
