import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../../proto/http/cluster.ts';
import type { RestRequest } from '../faults/cluster/cluster-client.ts';
import { type FaultReport, runClusterFaults } from '../faults/cluster/cluster-faults.ts';
import type { FaultCluster } from '../faults/cluster/fault-cluster.ts';
import type { History } from '../faults/cluster/history.ts';
import type { MqttWorkload } from '../faults/cluster/mqtt-workload.ts';
import type { ServedNode } from '../faults/cluster/served-node.ts';
import type { Fault } from '../faults/cluster/storm.ts';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { longPatienceMs, patienceMs, slowly, waitUntil } from '../rig/wait-until.ts';
import type { Call } from './forwarded-calls.ts';
import type { Release } from './releases.ts';

export type ThreeNodes = readonly [ServedNode, ServedNode, ServedNode];

interface Upgrade {
  /** The release that the nodes start with. */
  readonly release: Release;
  /**
   * A text in the last words of that release when the feature level is too high. No node may end
   * with other words.
   */
  readonly refusal: string;
}

/**
 * Whether the clients have done the work that the tests expect. A quick machine may end the steps
 * before that.
 */
function isEnough({ deliveries }: History, devices: MqttWorkload | undefined): boolean {
  const keyed = deliveries.filter(({ group }) => group === 'keyed');
  const haveDevicesSent = devices!.flows.every(({ sent }) => sent.length >= 100);
  return deliveries.length > 500 && keyed.length > 100 && haveDevicesSent;
}

/**
 * Runs an operator's steps on three nodes under load. Fails if a guarantee is broken or a node
 * crashes.
 */
export async function operateUnderLoad(
  { release, refusal }: Upgrade,
  steps: (operator: Operator, nodes: ThreeNodes) => Promise<void>,
): Promise<FaultReport> {
  const logLines: string[] = [];
  let failure: unknown;
  // The clients only stop when the fault returns, so its error waits until then.
  const fault: Fault = async ({ cluster }) => {
    const [n1, n2, n3] = cluster.nodes;
    failure = await steps(new Operator(cluster), [n1!, n2!, n3!]).catch((error) => error);
    return true;
  };
  const report = await runClusterFaults({
    seed: 1,
    nodes: 3,
    more: 0,
    isRoot: false,
    sharesMachine: true,
    isSmall: !isFullMatrix,
    isEnough,
    release,
    mqtt: true,
    plan: { faults: [fault] },
    log: (text) => logLines.push(text),
  });
  const { anomalies, history } = report;
  if (failure !== undefined) {
    throw failure;
  }
  assert.equal(anomalies.slice(0, 20), [], logLines.join('\n'));
  const crashes = logLines.filter(
    (text) => text.includes('ended by itself') && !text.includes(refusal),
  );
  assert.equal(crashes, []);
  assert.ok(history.deliveries.length > 500, 'the clients were busy');
  console.log(`${history.sends.length} sends, ${history.deliveries.length} deliveries`);
  return report;
}

/** The steps of an operator who upgrades a cluster. */
export class Operator {
  readonly #cluster: FaultCluster;
  #names = 0;

  constructor(cluster: FaultCluster) {
    this.#cluster = cluster;
  }

  async status(node: ServedNode): Promise<Cluster> {
    return waitUntil('the node responds', () => this.#callAt(node)('GET', '/v1/cluster'));
  }

  until(what: string, node: ServedNode, isSo: (status: Cluster) => boolean): Promise<true> {
    return waitUntil(what, async () => isSo(await this.status(node)), { everyMs: 500 });
  }

  async restart(
    node: ServedNode,
    release: Release | 'new',
    options: readonly string[] = [],
  ): Promise<void> {
    await node.stop();
    node.release = release === 'new' ? undefined : release;
    node.ownOptions = options;
    node.start();
    await this.#cluster.healthy(longPatienceMs);
  }

  /**
   * Starts a release that is too old for the cluster, waits until it ends with `refusal`, and
   * returns to the new one.
   */
  async tryTooOld(node: ServedNode, release: Release, refusal: string): Promise<void> {
    const log = () => readFileSync(join(this.#cluster.directory, `${node.name}.log`), 'utf8');
    await node.stop();
    node.release = release;
    node.start();
    await waitUntil(
      'the old release gives up',
      () => !node.runs && log().includes(refusal),
      slowly,
    );
    await this.restart(node, 'new');
  }

  /** Moves the catalog and two data partitions to a node. */
  async letLead({ name }: ServedNode): Promise<void> {
    for (const partition of [0, 1, 2]) {
      await waitUntil(
        `${name} leads ${partition}`,
        () => this.#cluster.client.moveLeader(partition, name),
        {
          everyMs: 500,
        },
      );
    }
  }

  /**
   * Lets a node take partitions, moves them all to the other nodes, and runs `work` while the node
   * has to forward everything.
   */
  async whileDrained(node: ServedNode, work: () => Promise<void>): Promise<void> {
    const { client } = this.#cluster;
    const { name } = node;
    await this.letLead(node);
    await waitUntil(`${name} drains`, () => client.setDraining(name, true));
    await this.until('the others lead', node, ({ partitions }) =>
      partitions.every(({ leader }) => leader !== name && leader !== ''),
    );
    await work();
    await waitUntil(`${name} drains no more`, () => client.setDraining(name, false));
  }

  /**
   * Runs calls at a node. An election on a busy machine may disturb them: then they run again under
   * a new name.
   */
  async use<T>(node: ServedNode, calls: (call: Call, name: string) => Promise<T>): Promise<T> {
    const epochs = async () =>
      (await this.status(node)).partitions.map(({ leaderEpoch }) => leaderEpoch).join();
    for (let triesLeft = 10; ; triesLeft--) {
      const before = await epochs();
      try {
        return await calls(this.#callAt(node), `mixed${this.#names++}`);
      } catch (error) {
        const wasDisturbed = /: 503 /.test(String(error)) || (await epochs()) !== before;
        if (!wasDisturbed || triesLeft === 0) {
          throw error;
        }
        await this.until('all partitions are led', node, ({ partitions }) =>
          partitions.every(({ leader }) => leader !== ''),
        );
      }
    }
  }

  #callAt(node: ServedNode): Call {
    return async (method, path, body) => {
      const response = await this.#cluster.client.ask(node, {
        method,
        path,
        body,
        timeoutMs: patienceMs,
      } as RestRequest);
      if (response.status < 300) {
        return response.body;
      }
      throw new Error(
        `${method} ${path} at ${node.name}: ${response.status} ${JSON.stringify(response.body)}`,
      );
    };
  }
}
