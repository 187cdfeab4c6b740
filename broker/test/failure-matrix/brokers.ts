// The two brokers on which columns run: a single node, and the smallest cluster.
import { type Operator, withOperator } from '../recovery/with-operator.ts';
import { UnreliableLink } from '../rig/network/unreliable-link.ts';
import { adminToken, registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { type NodeProcess, withNodeProcess } from '../rig/with-node-process.ts';
import type { RunningRows } from './running-rows.ts';
import { choosePorts, type Ports, partitions, Stage, urlOf } from './stage.ts';

export interface OneNode {
  readonly stage: Stage;
  readonly node: NodeProcess;
  /** Starts the stopped node with all its listeners. */
  start(): Promise<void>;
}

export async function onOneNode(
  rows: RunningRows,
  body: (broker: OneNode) => Promise<void>,
): Promise<void> {
  const ports = await choosePorts();
  const listen = [urlOf(ports, 'http'), urlOf(ports, 'mqtt'), urlOf(ports, 'sqs')];
  await withNodeProcess({ listen, partitions, webhookAllow: ['127.0.0.1'] }, (node) => {
    const all = Array.from({ length: partitions }, (_, index) => index + 1);
    const stage = new Stage(
      ports,
      node.token,
      all.slice(partitions / 2),
      all.slice(0, partitions / 2),
    );
    stage.adminToken = node.adminToken;
    return rows.run(stage, () => body({ stage, node, start: () => node.restart({ listen }) }));
  });
}

export interface TwoNodes {
  readonly stage: Stage;
  readonly operator: Operator;
  readonly adminToken: string;
  /**
   * The node that leads the rows' partitions. The other one leads the catalog, and usually has the
   * clients.
   */
  readonly struck: string;
  /** The struck node's link to ZooKeeper, if the shape asks for one. */
  readonly link: UnreliableLink | undefined;
  /** Starts the struck node again. */
  start(): Promise<void>;
  /** Waits until the other node leads these partitions. */
  takenOver(partitions: readonly number[]): Promise<unknown>;
}

interface TwoNodesShape {
  readonly copies: number;
  /** Gives the clients to the struck node, and lets the column cut that node from ZooKeeper. */
  readonly isForCut?: boolean;
}

export function onTwoNodes(
  rows: Pick<RunningRows, 'run'>,
  shape: TwoNodesShape,
  body: (broker: TwoNodes) => Promise<void>,
) {
  const { copies, isForCut = false } = shape;
  return withOperator(async (operator) => {
    await using cleanup = new AsyncDisposableStack();
    const links = new Map<string, UnreliableLink>();
    const linkOptions = async (name: string) => {
      const link = new UnreliableLink(operator.ensemble.servers[0]!.clientPort);
      await link.listen();
      cleanup.defer(() => link.close());
      links.set(name, link);
      const url = new URL(operator.ensemble.url('/chasqui'));
      url.port = `${link.port}`;
      return ['--coordinator', url.href];
    };
    const ports = new Map<string, Ports>();
    const founding =
      `--expect-nodes 2 --copies ${copies} --min-in-sync 1 --partitions ${partitions}`.split(' ');
    const settings = '--local-admin --webhook-allow 127.0.0.1 --log-level warn'.split(' ');
    const launch = async (name: string) => {
      const own = ports.get(name) ?? (await choosePorts());
      const listen = ['--listen', urlOf(own, 'mqtt'), '--listen', urlOf(own, 'sqs')];
      const linked = isForCut ? await linkOptions(name) : [];
      const node = await operator.launch(name, ...founding, ...settings, ...listen, ...linked);
      ports.set(name, { ...own, http: Number(new URL(node.address).port) });
      await node.ready();
    };
    await Promise.all(['n1', 'n2'].map(launch));
    operator.token = await registerUser(operator.node('n1').address);
    await operator.inSync();
    // The node that leads the catalog may have one data partition less.
    const isBalanced = async () =>
      Math.abs((await partitionsLedBy(operator, 'n1')).length - partitions / 2) <= 1;
    await waitUntil('each node leads about half of the partitions', isBalanced, slowly);
    const spared = await leaderOfCatalog(operator);
    const struck = operator.names.find((name) => name !== spared)!;
    const stage = new Stage(
      ports.get(isForCut ? struck : spared)!,
      operator.token,
      await partitionsLedBy(operator, struck),
      await partitionsLedBy(operator, spared),
    );
    const takenOver = (wanted: readonly number[]) => {
      const leadsAll = (led: number[]) => wanted.every((partition) => led.includes(partition));
      return waitUntil(
        `${spared} leads ${wanted}`,
        () => partitionsLedBy(operator, spared).then(leadsAll),
        slowly,
      );
    };
    const admin = await adminToken(operator.node(spared).address, operator.data(spared));
    const start = () => launch(struck);
    const link = links.get(struck);
    stage.adminToken = admin;
    await rows.run(stage, () =>
      body({ stage, operator, adminToken: admin, struck, link, start, takenOver }),
    );
  });
}

async function leaderOfCatalog(operator: Operator): Promise<string> {
  await using client = await operator.client();
  return (await client.cluster()).partitions[0]!.leader;
}

/** Returns the data partitions that a node leads. */
export async function partitionsLedBy(operator: Operator, node: string): Promise<number[]> {
  await using client = await operator.client();
  const data = (await client.cluster()).partitions.slice(1);
  return data.filter(({ leader }) => leader === node).map(({ partition }) => partition);
}
