// The rows of the benchmark `outages` that need network namespaces.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../tui/client/client.ts';
import { type CutName, cuts, type Target } from '../../test/faults/cluster/cuts.ts';

/**
 * The nodes that a row can choose. The last two say what the ZooKeeper server on the node's machine
 * does.
 */
export type Role =
  'leader of the catalog' | 'other node' | 'beside the leader' | 'beside a follower';

/** A target, and the means to send to it. */
export interface BenchTarget extends Target {
  readonly token: string;
  /** Queues that no worker reads: one that the node leads, and one that it follows. */
  readonly ledQueue: string;
  readonly followedQueue: string;
}

export interface CutRow {
  readonly title: string;
  readonly role: Role;
  /** Whether the row misses its aim if any leader changes. */
  readonly keepsLeaders?: true;
  /** Begins the trouble. Returns the function that ends it, and that may return a remark. */
  begin(target: BenchTarget): () => unknown;
}

const row = (cut: CutName, role: Role = 'other node', title: string = cut): CutRow => ({
  title,
  role,
  begin: cuts[cut],
});

export const cutRows: readonly CutRow[] = [
  row('from peers and ZooKeeper'),
  row('from peers and ZooKeeper', 'leader of the catalog', "the catalog's leader from all"),
  row('from peers only'),
  row('from ZooKeeper only'),
  row('one link, leaving a bridge'),
  row('one link, one direction'),
  row('peer port closed'),
  row('machine lost', 'beside a follower', 'machine lost, ZooKeeper follower'),
  row('machine lost', 'beside the leader', 'machine lost, ZooKeeper leader'),
  slowRow('slow link, 4 MB to a leader', 'ledQueue'),
  slowRow('slow link, 4 MB to a follower', 'followedQueue'),
];

/** Limits a node's link to 8 Mbit/s, and sends one message of 4 MB that has to cross it. */
function slowRow(title: string, queue: 'ledQueue' | 'followedQueue'): CutRow {
  const begin = (target: BenchTarget) => {
    const speedUp = target.network.slowDown(target.node.name, 8);
    const sending = sendLarge(target, target[queue]);
    return async () => {
      const remark = await Promise.race([
        sending,
        sleep(0, 'The message was not confirmed while the link was slow.'),
      ]);
      speedUp();
      await sending;
      return remark;
    };
  };
  return { title, role: 'other node', keepsLeaders: true, begin };
}

async function sendLarge({ cluster, token }: BenchTarget, queue: string): Promise<string> {
  await using client = await connect({ nodes: cluster.nodes.map(({ url }) => url), token });
  const since = performance.now();
  const outcome = await client
    .queue(queue)
    .send({ payload: randomBytes(2_000_000).toString('hex') })
    .then(
      () => 'was confirmed',
      (error) => `failed with ${error.code}`,
    );
  return `The message ${outcome} after ${((performance.now() - since) / 1000).toFixed(1)} s.`;
}
