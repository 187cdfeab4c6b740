import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { missingNetworkNamespaces, NetworkNamespaces } from '../../rig/network-namespaces.ts';
import { missingSmallDisk, mountDisk, unmountDisk } from '../../rig/small-disk.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import { ensembleInNamespaces, startEnsemble, type ZooKeeperEnsemble } from '../../rig/with-zookeeper.ts';
import { ClusterClient } from './cluster-client.ts';
import { NodeDatabases } from './node-databases.ts';
import { ServedNode } from './served-node.ts';

export interface ClusterShape {
  /** How many nodes the cluster begins with. */
  readonly nodes: number;
  /** How many may join later. */
  readonly more: number;
  /** Each node and each server of ZooKeeper in a network namespace of its own, and the last node on a small disk. */
  readonly isRoot: boolean;
  readonly partitions: number;
  /** The first two nodes keep their stores in PostgreSQL and MariaDB. */
  readonly databases: boolean;
  /** The `main.js` of the release that nodes begin with, if it is not this one. */
  readonly program?: string | undefined;
}

const servers = 3;
/** Of the small disk: a node keeps 64 MiB of it free. */
export const diskSize = '256m';

/** Processes of a real cluster: nodes, the ensemble, the network between them, and a folder with all their data and logs. */
export class FaultCluster {
  readonly folder: string;
  readonly nodes: ServedNode[] = [];
  readonly client = new ClusterClient(() => this.nodes);
  /** The node whose disk is its own. */
  smallDisk: { readonly node: ServedNode; readonly folder: string } | undefined;
  readonly network: NetworkNamespaces | undefined;
  readonly #databases = new NodeDatabases();
  #zookeeper: ZooKeeperEnsemble | undefined;
  readonly #shape: ClusterShape;
  readonly #tell: (text: string) => void;
  /** Nodes that were ever there: names are not given twice. */
  #named = 0;

  constructor(shape: ClusterShape, tell: (text: string) => void) {
    this.#shape = shape;
    this.#tell = tell;
    this.folder = mkdtempSync(join(tmpdir(), 'chasqui-faults-'));
    const { nodes, more, isRoot } = shape;
    const names = Array.from({ length: nodes + more }, (_, index) => `n${index + 1}`);
    if (isRoot) this.network = new NetworkNamespaces([...names, ...this.serverNames]);
  }

  get serverNames(): readonly string[] {
    return Array.from({ length: servers }, (_, index) => `zk${index + 1}`);
  }

  get zookeeper(): ZooKeeperEnsemble {
    if (this.#zookeeper === undefined) throw new Error('the ensemble has not been started');
    return this.#zookeeper;
  }

  /** Nodes that can still join. */
  get more(): number {
    return this.#shape.nodes + this.#shape.more - this.#named;
  }

  /** Until every node serves and every partition is in sync. */
  async start(): Promise<void> {
    process.once('exit', this.#abandon);
    this.network?.open();
    const folder = join(this.folder, 'zookeeper');
    this.#zookeeper =
      this.network === undefined
        ? await startEnsemble(folder, servers, 100)
        : ensembleInNamespaces(folder, this.network, this.serverNames);
    if (this.network !== undefined) {
      for (const server of this.#zookeeper.servers) server.start();
      await this.#zookeeper.ready();
    }
    if (this.#shape.databases) await this.#databases.open();
    for (let index = 0; index < this.#shape.nodes; index++) this.addNode();
    await waitUntil('every node serves', () => this.nodes.every(({ address }) => address !== undefined));
    await this.client.register();
    await this.healthy(60_000);
  }

  addNode(): ServedNode {
    const { isRoot, nodes, partitions } = this.#shape;
    this.#named += 1;
    const name = `n${this.#named}`;
    const data = join(this.folder, name);
    mkdirSync(data, { recursive: true });
    const node = new ServedNode({
      ...{ name, data, log: join(this.folder, `${name}.log`), secret: 'a secret of the storm' },
      host: this.network?.addressOf(name) ?? '127.0.0.1',
      command: this.network?.commandIn(name) ?? [],
      database: this.#databases.opened[this.#named - 1],
      options: [
        ...['--coordinator', this.zookeeper.url('/storm'), '--partitions', `${partitions}`],
        ...['--local-admin', '--log-level', 'info', '--expect-nodes', `${nodes}`],
        ...['--copies', '3', '--min-in-sync', '2'],
        ...(this.network === undefined ? [] : ['--insecure', '--registration', 'open']),
      ],
      ended: (ended, how) => this.#tell(`${ended} ended by itself: ${how}`),
    });
    if (isRoot && this.#named === nodes) {
      mountDisk(data, diskSize);
      this.smallDisk = { node, folder: data };
    }
    this.nodes.push(node);
    node.program = this.#shape.program;
    node.start();
    return node;
  }

  /** It has ended, and is not expected back. */
  remove(node: ServedNode): void {
    this.nodes.splice(this.nodes.indexOf(node), 1);
  }

  /** Until every node says that every partition has a leader and all its copies in sync. Rejects with what is missing. */
  async healthy(deadlineMs: number): Promise<void> {
    let missing = '';
    const isHealthy = async () => {
      missing = await this.#whatIsMissing();
      return missing === '';
    };
    await waitUntil('the cluster is healthy', isHealthy, { deadlineMs, everyMs: 200 }).catch(() => {
      throw new Error(missing);
    });
  }

  async #whatIsMissing(): Promise<string> {
    const reports = this.nodes.map(async (node) => {
      try {
        const { status, body } = await this.client.cluster(node);
        if (status !== 200) return `${node.name} answers ${status} ${body.code}`;
        const gone = body.nodes
          .filter(({ live }: { live: boolean }) => !live)
          .map(({ name }: { name: string }) => name);
        if (gone.length > 0) return `for ${node.name} these do not live: ${gone.join(', ')}`;
        if (body.nodes.length < this.nodes.length) return `${node.name} knows ${body.nodes.length} nodes`;
        return body.underReplicated === 0 ? '' : `for ${node.name} ${body.underReplicated} partitions lack a copy`;
      } catch (error) {
        return `${node.name} does not answer: ${(error as Error).message}`;
      }
    });
    return (await Promise.all(reports)).filter((text) => text !== '').join('; ');
  }

  /** When this process ends before it has closed the cluster: nothing of it may go on. */
  readonly #abandon = (): void => {
    for (const node of this.nodes) node.killNow();
    for (const server of this.#zookeeper?.servers ?? []) server.killNow();
    this.#databases.killNow();
    this.network?.close();
    if (this.smallDisk !== undefined) unmountDisk(this.smallDisk.folder, false);
  };

  /** All processes and all that they were given; the folder stays if it is asked for. */
  async close(keepFolder: boolean): Promise<void> {
    process.off('exit', this.#abandon);
    await Promise.all(this.nodes.map((node) => node.kill()));
    await this.#zookeeper?.kill();
    await this.#databases.close();
    for (const { id, output } of this.#zookeeper?.servers ?? []) {
      writeFileSync(join(this.folder, `zk${id}.log`), output);
    }
    this.network?.close();
    if (this.smallDisk !== undefined) unmountDisk(this.smallDisk.folder, keepFolder);
    if (!keepFolder) rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

/** Why the faults of links and disks cannot be had here; undefined when they can. */
export async function missingRoot(): Promise<string | undefined> {
  return missingNetworkNamespaces() ?? (await missingSmallDisk());
}
