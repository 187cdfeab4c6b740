import { join } from 'node:path';
import type { Cluster } from '../../../../proto/http/cluster.ts';
import type { NodeSettings } from '../../../main.ts';
import type { ClusterSettings } from '../../../start/cluster-settings-types.ts';
import { SlowDisk } from '../disks/slow-disk.ts';
import { type RestResponse, requestWithRetries } from '../http/request-with-retries.ts';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { registerUser } from '../test-users.ts';
import { waitUntil } from '../wait-until.ts';
import { testNodeSettings } from '../with-node.ts';
import { NodeProcess } from '../with-node-process.ts';
import { withCoordinator } from './with-zookeeper.ts';

/** Real nodes of one cluster, each a process of its own, over a real ZooKeeper. */
export class ClusterRig {
  readonly nodes = new Map<string, NodeProcess>();
  /** Access token of an ordinary user. */
  token = '';
  /** Further settings for the nodes that start from now on. */
  settings: Partial<NodeSettings> = {};
  /** Extra environment variables, by node. Set them before the node's `start`. */
  readonly environments = new Map<string, Readonly<Record<string, string>>>();
  readonly #slowDisks = new Map<string, SlowDisk>();
  readonly #directory: string;
  readonly #coordinator: string;

  constructor(directory: string, coordinator: string) {
    this.#directory = directory;
    this.#coordinator = coordinator;
  }

  /** Starts a node. It listens on `moreUrls` besides its REST address. */
  async start(
    name: string,
    cluster: Partial<ClusterSettings> | 'alone' = {},
    moreUrls: string[] = [],
  ): Promise<NodeProcess> {
    const data = join(this.#directory, name);
    const known = this.nodes.get(name);
    const listen = [known?.address ?? 'http://127.0.0.1:0', ...moreUrls];
    const settings = testNodeSettings(data, {
      node: name,
      logLevel: 'warn',
      listen,
      ...this.settings,
    });
    const node = new NodeProcess(
      { ...settings, cluster: cluster === 'alone' ? undefined : this.#clusterSettings(cluster) },
      0,
    );
    node.environment = this.environments.get(name) ?? {};
    this.nodes.set(name, node);
    await node.start();
    return node;
  }

  /** Gives a node a disk that can be slowed. Call it before the node's `start`. */
  slowDiskOf(name: string): SlowDisk {
    const disk = this.#slowDisks.get(name) ?? new SlowDisk(join(this.#directory, `${name}.disk`));
    this.#slowDisks.set(name, disk);
    this.environments.set(name, disk.environment);
    return disk;
  }

  /** Resolves with the response, whatever its status. */
  call(node: string, method: string, path: string, body?: object): Promise<RestResponse> {
    return requestWithRetries(method, `${this.nodes.get(node)!.address}${path}`, body, this.token);
  }

  async map(node: string): Promise<Cluster> {
    return (await this.call(node, 'GET', '/v1/cluster')).body;
  }

  /** Waits until this node reports a leader and all replicas for every partition. */
  settled(node: string): Promise<Cluster> {
    const inSync = async () => {
      const map = await this.map(node);
      return map.underReplicated === 0 && map;
    };
    return waitUntil('all replicas are in sync', inSync, { seen: () => this.map(node) });
  }

  async end(): Promise<void> {
    await Promise.all([...this.nodes.values()].map((node) => node.kill('SIGKILL')));
  }

  #clusterSettings(changes: Partial<ClusterSettings>): ClusterSettings {
    return {
      coordinator: this.#coordinator,
      peerListen: '127.0.0.1:0',
      peerAdvertise: undefined,
      secret: 'a secret of tests',
      expectNodes: 3,
      copies: 3,
      minInSync: 2,
      tls: undefined,
      ...changes,
    };
  }
}

/**
 * Runs `body` with ZooKeeper only. `body` starts the nodes. A test that harms ZooKeeper passes the
 * URL of its own.
 */
export function withEmptyCluster<T>(
  body: (rig: ClusterRig) => Promise<T>,
  coordinator?: string,
): Promise<T> {
  if (coordinator === undefined) {
    return withCoordinator((url) => withEmptyCluster(body, url));
  }
  return withTemporaryDirectory(async (directory) => {
    const rig = new ClusterRig(directory, coordinator);
    try {
      return await body(rig);
    } catch (error) {
      for (const [name, { output }] of rig.nodes) {
        if (output !== '') {
          console.error(`${name} said:\n${output}`);
        }
      }
      throw error;
    } finally {
      await rig.end();
    }
  });
}

/** Runs `body` with three serving nodes and a logged-in user. */
export function withCluster<T>(
  body: (rig: ClusterRig) => Promise<T>,
  settings: Partial<NodeSettings> = {},
  coordinator?: string,
): Promise<T> {
  return withEmptyCluster(async (rig) => {
    rig.settings = settings;
    await Promise.all(['n1', 'n2', 'n3'].map((name) => rig.start(name)));
    rig.token = await registerUser(rig.nodes.get('n1')!.address);
    await rig.settled('n1');
    return body(rig);
  }, coordinator);
}
