import { parseZooKeeperUrl } from '../../coordinator/zookeeper/parse-zookeeper-url.ts';
import { decodeRecord } from '../../coordinator/zookeeper/znode-contents.ts';
import { znodePaths } from '../../coordinator/zookeeper/znode-paths.ts';
import { ZooKeeperSession } from '../../coordinator/zookeeper/zookeeper-session.ts';
import { now } from '../../test/faults/cluster/cluster-client.ts';
import { clusterPath, clusterSecret } from '../../test/faults/cluster/fault-cluster.ts';
import type { ZooKeeperServer } from '../../test/rig/cluster/zookeeper-server.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';

const everyMs = 200;
const paths = znodePaths(clusterPath);

interface Leadership {
  readonly leader: string;
  readonly leaderEpoch: number;
  /** The time at which this leadership was first seen. */
  readonly at: number;
}

/**
 * Reads the leaders of some partitions from ZooKeeper. A node would report them late, because it
 * waits for a silent peer.
 */
export class LeaderWatch implements Disposable {
  readonly #server: ZooKeeperServer;
  readonly #seen: ReadonlyMap<number, Leadership[]>;
  readonly #timer: NodeJS.Timeout;
  #session: ZooKeeperSession;

  constructor(server: ZooKeeperServer, partitions: readonly number[]) {
    this.#server = server;
    this.#seen = new Map(partitions.map((partition) => [partition, []]));
    this.#session = this.#connect();
    this.#timer = setInterval(() => partitions.map((partition) => this.#read(partition)), everyMs);
  }

  /** Waits until the present leaders are known. */
  async ready(): Promise<void> {
    await waitUntil('the leaders are known', () =>
      [...this.#seen.values()].every(({ length }) => length > 0),
    );
  }

  /** The greatest number of elections that one partition has had. */
  get elections(): number {
    return Math.max(...[...this.#seen.values()].map(({ length }) => length - 1));
  }

  /**
   * The time at which the last of the partitions that changed their leader got its first new one.
   */
  get newLeadersAt(): number | undefined {
    const times = [...this.#seen.values()].flatMap(
      (seen) => seen.find(({ leader }) => leader !== seen[0]!.leader)?.at ?? [],
    );
    return times.length === 0 ? undefined : Math.max(...times);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#session.close();
  }

  #connect(): ZooKeeperSession {
    return new ZooKeeperSession({
      servers: parseZooKeeperUrl(`zookeeper://${this.#server.address}${clusterPath}`).servers,
      secret: clusterSecret,
      timeoutMs: 10_000,
      heartbeatPath: clusterPath,
      onChange: (news) => {
        if (news === 'expired') {
          this.#session = this.#connect();
        }
      },
    });
  }

  async #read(partition: number): Promise<void> {
    const path = paths.partition(partition);
    const znode = await this.#session.read(path).catch(() => undefined);
    if (znode === undefined) {
      return;
    }
    const { leader, leaderEpoch } = decodeRecord(path, znode.data);
    const seen = this.#seen.get(partition)!;
    if (leader && leaderEpoch !== seen.at(-1)?.leaderEpoch) {
      seen.push({ leader, leaderEpoch, at: now() });
    }
  }
}
