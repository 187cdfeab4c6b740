import type { Chasqui } from '../chasqui.ts';
import { type ConnectOptions, connect } from '../connect.ts';
import { ScriptedNode, type ScriptedRequest, type ScriptedResponse } from './scripted-node.ts';

/** A node of a cluster of scripted ones. */
export class MemberNode extends ScriptedNode {
  draining = false;
  /** The address that the nodes report for this one. Its real URL is then the advertised one. */
  privateAddress: string | undefined;
  /** The liveness that other nodes report for this one. Default: whether it is up. */
  live: boolean | undefined;
  /**
   * Whether the node and the others cannot reach each other. They report each other without an
   * address.
   */
  isCutOff = false;
  /** Whether the node has left the cluster for good. */
  isRemoved = false;
  /** Partitions that it leads. */
  leads: readonly number[] = [];
}

export interface ClusterRig {
  readonly nodes: readonly MemberNode[];
  /** Connects, to the first node unless others are named; closed at the end. */
  connect(options?: ConnectOptions): Promise<Chasqui>;
}

/** Responds for the node of this index. */
export type MemberScript = (
  asked: ScriptedRequest,
  index: number,
) => ScriptedResponse | Promise<ScriptedResponse>;

export const clusterIdentity = 'cluster=ours&timeline=&level=11';

const unreached = { address: '', live: false };

/** Runs scripted nodes that report each other's current address and state. */
export async function withCluster(
  size: number,
  script: MemberScript,
  action: (rig: ClusterRig) => Promise<void>,
): Promise<void> {
  const nodes: MemberNode[] = [];
  const reportedBy = (reporter: MemberNode) => {
    const members = nodes.filter(({ isRemoved }) => !isRemoved);
    const reached = members.filter(({ isCutOff }) => isCutOff === reporter.isCutOff);
    return {
      id: 'ours',
      nodes: members.map((node) => {
        const { url, isUp, live = isUp, draining, privateAddress } = node;
        const addresses = { address: privateAddress ?? url, advertised: privateAddress && url };
        return {
          name: url,
          draining,
          ...(reached.includes(node) ? { ...addresses, live } : unreached),
        };
      }),
      partitions: reached.flatMap(({ url, leads }) =>
        leads.map((partition) => ({ partition, leader: url })),
      ),
    };
  };
  const clients: Chasqui[] = [];
  try {
    for (let index = 0; index < size; index++) {
      nodes.push(
        new MemberNode(
          (asked) => script(asked, index),
          () => reportedBy(nodes[index]!),
        ),
      );
      nodes[index]!.identity = clusterIdentity;
      await nodes[index]!.start();
    }
    await action({
      nodes,
      async connect(options = {}) {
        const backoff = { baseMs: 1, maxMs: 5 };
        const client = await connect({ nodes: nodes[0]!.url, token: 't', backoff, ...options });
        clients.push(client);
        return client;
      },
    });
  } finally {
    await Promise.all(clients.map((client) => client.close()));
    await Promise.all(nodes.map((node) => node.stop()));
  }
}

/** Resolves when the client has learned the nodes, and each of them has responded or failed. */
export async function meetAllNodes(client: Chasqui): Promise<void> {
  await client.cluster();
  await client.clusterViews();
}
