import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { isProcessAlive, withFileLock } from '../../../client/internal.ts';

/** A process of a cluster on this machine. */
export interface ClusterProcess {
  /** The name of a local cluster's process: `zookeeper`, or a node's name. */
  readonly name: string;
  readonly pid: number;
}

export interface ClusterNodeInfo {
  readonly name: string;
  readonly address: string;
  /** The node's address for MQTT clients. Older versions have none. */
  readonly mqtt?: string | undefined;
  /** All addresses that the node listens on. Older versions do not write them. */
  readonly addresses?: readonly string[];
  readonly advertised?: string | undefined;
  /** The URL of the node's database, without its password. Undefined for SQLite. */
  readonly store?: string | undefined;
  readonly pid: number;
  readonly data: string;
}

/** The content of cluster.json, which describes the local cluster in a data directory. */
export interface ClusterFile {
  /**
   * Process id of the `chasqui up` command that runs the cluster, or of the script that runs it in
   * the background.
   */
  readonly pid: number;
  /** When `chasqui up` started the local cluster, in ms since 1970. */
  readonly startedAt: number;
  readonly processes: readonly ClusterProcess[];
  /** The addresses and processes of the local cluster. Set once all nodes are ready. */
  readonly serving?: ServingCluster;
}

export interface ServingCluster {
  readonly coordinator: string;
  /**
   * The ZooKeeper server that was started for the local cluster. Absent if the cluster uses an
   * external ZooKeeper.
   */
  readonly zookeeper?: { readonly address: string; readonly pid: number; readonly data: string };
  readonly nodes: readonly ClusterNodeInfo[];
}

/**
 * The shell script that supervises a local cluster in the background. SIGTERM stops the nodes;
 * after the last one it stops ZooKeeper and frees the data directory. It forgets exited processes,
 * because their ids may be reused.
 */
const keeper = `
file=$1 nodes=$2 zookeeper=$3
alive() { for pid; do kill -0 "$pid" && echo "$pid"; done; }
trap 'trap "" TERM; kill $nodes' TERM
while [ -n "$nodes" ]; do sleep 1; nodes=$(alive $nodes); zookeeper=$(alive $zookeeper); done
kill $zookeeper
while [ -n "$(alive $zookeeper)" ]; do sleep 0.1; done
rm -f -- "$file"
`;

const claimMs = 10_000;
const bootedAt = (): number => Date.now() - uptime() * 1_000;
const fileOf = (data: string): string => join(data, 'cluster.json');

/**
 * Reads cluster.json, which lists a local cluster's processes. Ignores an incomplete file, and a
 * file from before the last boot, whose process ids may have been reused.
 */
export async function readClusterFile(data: string): Promise<ClusterFile | undefined> {
  try {
    const clusterFile = JSON.parse(await readFile(fileOf(data), 'utf8')) as Partial<ClusterFile>;
    const isComplete =
      typeof clusterFile.pid === 'number' &&
      typeof clusterFile.startedAt === 'number' &&
      Array.isArray(clusterFile.processes);
    return isComplete && clusterFile.startedAt! > bootedAt()
      ? (clusterFile as ClusterFile)
      : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Reads a local cluster's description (cluster.json), if the `chasqui up` process that wrote it is
 * still running.
 */
export async function readLiveClusterFile(data: string): Promise<ClusterFile | undefined> {
  const clusterFile = await readClusterFile(data);
  return clusterFile !== undefined && isHeld(clusterFile) ? clusterFile : undefined;
}

/**
 * Whether the local cluster that cluster.json describes is run by another live process. If the file
 * has our own process id, an earlier run had the same id, as happens in containers.
 */
const isHeld = ({ pid }: ClusterFile): boolean => pid !== process.pid && isProcessAlive(pid);

export type ClaimResult =
  | { readonly kind: 'held'; readonly clusterFile: ClusterFile }
  /**
   * This process now owns the cluster's data directory. `leftBehind` lists the children of a killed
   * `chasqui up`, which may still be running.
   */
  | {
      readonly kind: 'ours';
      readonly claim: ClusterClaim;
      readonly leftBehind: readonly ClusterProcess[];
    };

/**
 * Claims a local cluster's data directory for this process, unless a live process has it. This
 * keeps two ZooKeeper servers from using the same data.
 */
export async function claimCluster(data: string): Promise<ClaimResult> {
  await mkdir(data, { recursive: true, mode: 0o700 });
  return withFileLock(`${fileOf(data)}.lock`, claimMs, async () => {
    const before = await readClusterFile(data);
    if (before !== undefined && isHeld(before)) {
      return { kind: 'held', clusterFile: before };
    }
    const claim = new ClusterClaim(data, before?.processes ?? []);
    await claim.write();
    return { kind: 'ours', claim, leftBehind: before?.processes ?? [] };
  });
}

/**
 * Maintains cluster.json, which marks a data directory as owned by this process and lists its local
 * cluster's processes.
 */
export class ClusterClaim {
  readonly #file: string;
  readonly #startedAt = Date.now();
  #owner = process.pid;
  #processes: readonly ClusterProcess[];
  #serving: ServingCluster | undefined;
  #written: Promise<void> = Promise.resolve();

  constructor(data: string, processes: readonly ClusterProcess[]) {
    this.#file = fileOf(data);
    this.#processes = processes;
  }

  /**
   * Clears the process list in cluster.json, after the children of an earlier `chasqui up` have
   * exited.
   */
  async beginAnew(): Promise<void> {
    this.#processes = [];
    await this.write();
  }

  /**
   * Records a child process in cluster.json. If we are killed, the next `chasqui up` waits for that
   * child to exit.
   */
  async add(name: string, pid: number): Promise<void> {
    this.#processes = [...this.#processes, { name, pid }];
    await this.write();
  }

  async serves(serving: ServingCluster): Promise<void> {
    this.#serving = serving;
    await this.write();
  }

  /** Records the new process id of a restarted node or ZooKeeper. */
  async servesAgain(name: string, pid: number): Promise<void> {
    const { nodes, zookeeper, ...rest } = this.#serving!;
    await this.serves({
      ...rest,
      ...(zookeeper && { zookeeper: name === 'zookeeper' ? { ...zookeeper, pid } : zookeeper }),
      nodes: nodes.map((node) => (node.name === name ? { ...node, pid } : node)),
    });
  }

  /**
   * Starts a background script that takes over the local cluster's data directory and processes, so
   * this one can exit.
   */
  async handOver(nodes: readonly number[], zookeeper: number | undefined): Promise<void> {
    const words = [
      '-c',
      keeper,
      'chasqui-cluster',
      this.#file,
      nodes.join(' '),
      String(zookeeper ?? ''),
    ];
    const child = spawn('sh', words, { stdio: 'ignore', detached: true });
    await once(child, 'spawn');
    child.unref();
    this.#owner = child.pid!;
    await this.write();
  }

  write(): Promise<void> {
    this.#written = this.#written.then(async () => {
      const clusterFile: ClusterFile = {
        pid: this.#owner,
        startedAt: this.#startedAt,
        processes: this.#processes,
        ...(this.#serving && { serving: this.#serving }),
      };
      const draft = `${this.#file}.new`;
      await writeFile(draft, `${JSON.stringify(clusterFile)}\n`, { mode: 0o600 });
      await rename(draft, this.#file);
    });
    return this.#written;
  }

  /**
   * Frees the local cluster's data directory by removing cluster.json, after all its processes have
   * exited.
   */
  async release(): Promise<void> {
    await this.#written.catch(() => {});
    await rm(this.#file, { force: true });
  }
}
