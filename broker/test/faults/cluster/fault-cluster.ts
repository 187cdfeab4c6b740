import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Release } from '../../compat/releases.ts';
import {
  ensembleInNamespaces,
  startEnsemble,
  type ZooKeeperEnsemble,
} from '../../rig/cluster/with-zookeeper.ts';
import { SlowDisk } from '../../rig/disks/slow-disk.ts';
import { missingSmallDisk, mountDisk, unmountDisk } from '../../rig/disks/small-disk.ts';
import { freePorts } from '../../rig/network/free-ports.ts';
import {
  missingNetworkNamespaces,
  NetworkNamespaces,
} from '../../rig/network/network-namespaces.ts';
import { longPatienceMs, slowly, waitUntil } from '../../rig/wait-until.ts';
import { ClusterClient } from './cluster-client.ts';
import { NodeDatabases } from './node-databases.ts';
import { ServedNode } from './served-node.ts';

export interface ClusterShape {
  /** How many nodes the cluster begins with. */
  readonly nodes: number;
  /** How many extra nodes may join the cluster later. */
  readonly more: number;
  /**
   * Gives each node and ZooKeeper server a network namespace, so that links can be cut. It needs
   * root.
   */
  readonly hasNetwork: boolean;
  /** Gives the last node a small disk to fill. It needs root. */
  readonly hasSmallDisk: boolean;
  /** Gives each node a disk that can be slowed. */
  readonly hasSlowDisks?: boolean;
  readonly partitions: number;
  /**
   * The number of ZooKeeper servers. Default: 3. One is enough for a test that leaves ZooKeeper
   * alone.
   */
  readonly servers?: number;
  /** The first two nodes keep their stores in PostgreSQL and MariaDB. */
  readonly databases: boolean;
  /** The previous release, if the nodes start with it. */
  readonly release?: Release | undefined;
}

const portsInNamespace = { http: 7470, peer: 7471, mqtt: 1883 };
export const clusterSecret = 'a secret of the storm';
/** The cluster's path in ZooKeeper. */
export const clusterPath = '/storm';
/** The size of the disk that the disk-full fault fills. A node keeps 64 MiB of it free. */
export const diskSize = '256m';
/** The nodes delete a replica this soon after it has moved away, so that faults meet deletions. */
export const keepMovedReplicasMs = 3_000;

/**
 * A real cluster for fault tests: node processes, ZooKeeper, their network, and a directory for
 * data and logs.
 */
export class FaultCluster {
  readonly directory: string;
  readonly nodes: ServedNode[] = [];
  readonly client = new ClusterClient(() => this.nodes);
  /** The node that runs on a small disk for the disk-full fault, and that disk's mount point. */
  smallDisk: { readonly node: ServedNode; readonly directory: string } | undefined;
  readonly network: NetworkNamespaces | undefined;
  /** Extra environment variables of the nodes that are added from now on, by name. */
  readonly environments = new Map<string, Readonly<Record<string, string>>>();
  readonly #databases = new NodeDatabases();
  #zookeeper: ZooKeeperEnsemble | undefined;
  readonly #shape: ClusterShape;
  readonly #log: (text: string) => void;
  /** The number of nodes created so far, including removed ones, so that no name is reused. */
  #named = 0;
  /** Unused ports for nodes on loopback. */
  #ports: number[] = [];

  constructor(shape: ClusterShape, log: (text: string) => void) {
    this.#shape = shape;
    this.#log = log;
    this.directory = mkdtempSync(join(tmpdir(), 'chasqui-faults-'));
    const { nodes, more, hasNetwork } = shape;
    const names = Array.from({ length: nodes + more }, (_, index) => `n${index + 1}`);
    if (hasNetwork) {
      this.network = new NetworkNamespaces([...names, ...this.serverNames]);
    }
  }

  get serverNames(): readonly string[] {
    return Array.from({ length: this.#shape.servers ?? 3 }, (_, index) => `zk${index + 1}`);
  }

  get zookeeper(): ZooKeeperEnsemble {
    if (this.#zookeeper === undefined) {
      throw new Error('the ensemble has not been started');
    }
    return this.#zookeeper;
  }

  /** How many more nodes may still join the cluster. */
  get more(): number {
    return this.#shape.nodes + this.#shape.more - this.#named;
  }

  /** Starts ZooKeeper and the nodes, and waits until all replicas are in sync. */
  async start(): Promise<void> {
    process.once('exit', this.#abandon);
    this.network?.open();
    const directory = join(this.directory, 'zookeeper');
    this.#zookeeper =
      this.network === undefined
        ? await startEnsemble(directory, this.serverNames.length, 100)
        : ensembleInNamespaces(directory, this.network, this.serverNames);
    if (this.network !== undefined) {
      for (const server of this.#zookeeper.servers) {
        server.start();
      }
      await this.#zookeeper.ready();
    }
    if (this.#shape.databases) {
      await this.#databases.open();
    }
    this.#ports = await freePorts(2 * this.more);
    for (let index = 0; index < this.#shape.nodes; index++) {
      this.addNode();
    }
    await waitUntil(
      'every node serves',
      () => this.nodes.every(({ address }) => address !== undefined),
      slowly,
    );
    await this.client.register();
    await this.healthy(longPatienceMs);
  }

  addNode(): ServedNode {
    const { hasSmallDisk, nodes, partitions } = this.#shape;
    this.#named += 1;
    const name = `n${this.#named}`;
    const data = join(this.directory, name);
    mkdirSync(data, { recursive: true });
    const node = new ServedNode({
      name,
      data,
      log: join(this.directory, `${name}.log`),
      secret: clusterSecret,
      host: this.network?.addressOf(name) ?? '127.0.0.1',
      ports: this.network
        ? portsInNamespace
        : { http: this.#ports.pop()!, mqtt: this.#ports.pop()!, peer: 0 },
      command: this.network?.commandIn(name) ?? [],
      database: this.#databases.opened[this.#named - 1],
      options: [
        '--coordinator',
        this.zookeeper.url(clusterPath),
        '--partitions',
        `${partitions}`,
        '--local-admin',
        '--log-level',
        'info',
        '--expect-nodes',
        `${nodes}`,
        '--copies',
        '3',
        '--min-in-sync',
        '2',
        '--registration',
        'open',
        ...(this.network === undefined ? [] : ['--insecure']),
        '--keep-moved-replicas',
        `${keepMovedReplicasMs}ms`,
      ],
      ended: (ended, how) => this.#log(`${ended} ended by itself: ${how}`),
    });
    if (hasSmallDisk && this.#named === nodes) {
      mountDisk(data, diskSize);
      this.smallDisk = { node, directory: data };
    }
    if (this.#shape.hasSlowDisks) {
      node.slowDisk = new SlowDisk(join(this.directory, `${name}.disk`));
    }
    this.nodes.push(node);
    node.release = this.#shape.release;
    node.environment = this.environments.get(name) ?? {};
    node.start();
    return node;
  }

  /** Forgets a node that was stopped permanently. */
  remove(node: ServedNode): void {
    this.nodes.splice(this.nodes.indexOf(node), 1);
  }

  /**
   * Waits until every node reports all nodes live and all replicas in sync. Rejects with the reason
   * on timeout.
   */
  async healthy(deadlineMs: number): Promise<void> {
    let missing = '';
    const isHealthy = async () => {
      missing = await this.#whatIsMissing();
      return missing === '';
    };
    await waitUntil('the cluster is healthy', isHealthy, { deadlineMs, everyMs: 500 }).catch(() => {
      throw new Error(missing);
    });
  }

  async #whatIsMissing(): Promise<string> {
    const reports = this.nodes.map(async (node) => {
      try {
        const { status, body } = await this.client.cluster(node);
        if (status !== 200) {
          return `${node.name} responds with ${status} ${body.code}`;
        }
        const gone = body.nodes
          .filter(({ live }: { live: boolean }) => !live)
          .map(({ name }: { name: string }) => name);
        if (gone.length > 0) {
          return `for ${node.name} these do not live: ${gone.join(', ')}`;
        }
        if (body.nodes.length < this.nodes.length) {
          return `${node.name} knows ${body.nodes.length} nodes`;
        }
        return body.underReplicated === 0
          ? ''
          : `for ${node.name} ${body.underReplicated} partitions are missing a replica`;
      } catch (error) {
        return `${node.name} does not respond: ${(error as Error).message}`;
      }
    });
    return (await Promise.all(reports)).filter((text) => text !== '').join('; ');
  }

  /**
   * Exit handler: kills the cluster's processes and removes its network and mount if `close` was
   * never called.
   */
  readonly #abandon = (): void => {
    for (const node of this.nodes) {
      node.killNow();
    }
    for (const server of this.#zookeeper?.servers ?? []) {
      server.killNow();
    }
    this.#databases.killNow();
    this.network?.close();
    if (this.smallDisk !== undefined) {
      unmountDisk(this.smallDisk.directory, false);
    }
  };

  /**
   * Kills the cluster's processes and removes its network and mount. Deletes data and logs unless
   * `keepDirectory`.
   */
  async close(keepDirectory: boolean): Promise<void> {
    process.off('exit', this.#abandon);
    await Promise.all(this.nodes.map((node) => node.kill()));
    await this.#zookeeper?.kill();
    await this.#databases.close();
    for (const { id, output } of this.#zookeeper?.servers ?? []) {
      writeFileSync(join(this.directory, `zk${id}.log`), output);
    }
    this.network?.close();
    if (this.smallDisk !== undefined) {
      unmountDisk(this.smallDisk.directory, keepDirectory);
    }
    if (!keepDirectory) {
      rmSync(this.directory, { recursive: true, force: true, maxRetries: 3 });
    }
  }
}

/**
 * The reason why this machine cannot inject network and disk-full faults, or undefined if it can.
 */
export async function missingRoot(): Promise<string | undefined> {
  return missingNetworkNamespaces() ?? (await missingSmallDisk());
}
