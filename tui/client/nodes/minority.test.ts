import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { ErrorCode } from '../../../proto/error-catalogue.ts';
import { messagePaths, queuePaths } from '../../../proto/http/paths.ts';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import type { Chasqui } from '../chasqui.ts';
import { connect } from '../connect.ts';
import { ContextStore } from '../contexts/context-store.ts';
import { ScriptedLog } from '../test/scripted-log.ts';
import { problem } from '../test/scripted-node.ts';
import { withClock } from '../test/with-clock.ts';
import {
  type ClusterRig,
  type MemberNode,
  meetAllNodes,
  withCluster,
} from '../test/with-cluster.ts';
import { withEnvironment } from '../test/with-environment.ts';

const partition = partitionOfQueue('jobs', 32);
const serve = () => ({ body: { messages: [] } });
const urlsOf = ({ nodes }: ClusterRig) => nodes.map(({ url }) => url);
const poll = (client: Chasqui) => client.messages.receive('jobs', { waitMs: 0 });
const pollsAt = (node: MemberNode) => node.askedOf(queuePaths.receive('jobs')).length;

/** Fetches the cluster's status until this node has given it. */
async function learnFrom(node: MemberNode, client: Chasqui): Promise<void> {
  const before = node.askedWho.length;
  await waitUntil('the node has reported', () =>
    client.cluster().then(() => node.askedWho.length > before),
  );
}

/**
 * Connects while the first node leads the queue. Then cuts that node off, and the last node takes
 * over.
 */
async function connectAndCut(rig: ClusterRig): Promise<Chasqui> {
  const [first, , last] = rig.nodes;
  first!.leads = [partition];
  const client = await rig.connect();
  await meetAllNodes(client);
  first!.isCutOff = true;
  last!.leads = [partition];
  return client;
}

test('a client and its context keep the nodes that a cut-off node cannot reach', () =>
  withTemporaryDirectory((directory) =>
    withEnvironment({ CHASQUI_CONFIG_DIR: directory }, () =>
      withCluster(3, serve, async (rig) => {
        const [first, ...others] = urlsOf(rig);
        const store = new ContextStore();
        await store.save('c', { nodes: [first!], learned: others, accessToken: 't' });
        rig.nodes[0]!.isCutOff = true;
        const client = await connect();
        await learnFrom(rig.nodes[0]!, client);
        await client.close();
        assert.equal([client.nodes, (await store.get('c')).context.learned], [urlsOf(rig), others]);
      }),
    ),
  ));

test('a node that the majority cannot reach is kept, and one that has left the cluster is forgotten', () =>
  withCluster(4, serve, async (rig) => {
    const client = await rig.connect();
    await client.cluster();
    const last = rig.nodes[3]!;
    last.isCutOff = true;
    await learnFrom(rig.nodes[0]!, client);
    assert.equal(client.nodes, urlsOf(rig));
    last.isRemoved = true;
    await learnFrom(rig.nodes[0]!, client);
    assert.equal(client.nodes, urlsOf(rig).slice(0, 3));
  }));

test('a cut-off node that still claims to lead gets no polls, and gets them again after its return', () =>
  withClock((pass) =>
    withCluster(3, serve, async (rig) => {
      const [first, , last] = rig.nodes;
      const client = await connectAndCut(rig);
      await learnFrom(first!, client);
      for (let n = 0; n < 4; n++) {
        await poll(client);
      }
      await learnFrom(last!, client);
      await poll(client);
      assert.is(pollsAt(first!), 0);
      first!.isCutOff = false;
      last!.leads = [];
      await pass(15_000);
      await waitUntil('the node is used again', () => poll(client).then(() => pollsAt(first!) > 0));
    }),
  ));

const refusals: ErrorCode[] = [
  'not_enough_replicas',
  'partition_unavailable',
  'shutting_down',
  'outcome_unknown',
];

test('after a leader has refused a call or a message, the retry and the next sends go to other nodes', async () => {
  for (const code of refusals) {
    for (const refusal of [
      problem(code),
      { status: 207, body: { results: [{ error: { code } }] } },
    ]) {
      const log = new ScriptedLog();
      await withCluster(
        3,
        (asked, index) => (index === 0 ? refusal : log.accept(asked)),
        async (rig) => {
          const client = await connectAndCut(rig);
          // The first send fetches the cluster's status. It must not reveal the cut.
          rig.nodes[0]!.isCutOff = false;
          rig.nodes[2]!.leads = [];
          for (const payload of [0, 1, 2, 3]) {
            await client.queue('jobs').send({ payload });
          }
          assert.equal(
            [code, rig.nodes[0]!.askedOf(messagePaths.all).length, log.accepted.length],
            [code, 1, 4],
          );
        },
      );
    }
  }
});

test.run();
