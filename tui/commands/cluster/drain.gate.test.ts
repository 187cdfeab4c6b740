import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { ClusterReport, ReportedNode } from '../../operations/cluster/cluster-report.ts';
import { runCommandLine, startCommandLine } from '../test/with-commands.ts';
import { clusterStatusText } from './cluster-text.ts';
import { drainObstacle } from './drain-progress.ts';
import { waitReasonsByNode } from './wait-for-cluster.ts';

/**
 * A cluster with one partition for each list of replicas, such as `n1 n2 (n3)`. A replica in
 * brackets is not in sync, and the first running one leads. `states` has one entry for each node.
 */
function clusterOf(
  lists: readonly string[],
  states: Record<string, Partial<ReportedNode>>,
): ClusterReport {
  const about = {
    address: '',
    version: '1',
    live: true,
    draining: false,
    leads: 0,
    replicas: 0,
    unreachable: [],
  };
  const nodes = Object.entries(states).map(([name, state]) => ({ name, ...about, ...state }));
  const partitions = lists.map((list, partition) => {
    const replicas = list
      .split(' ')
      .map((replica) => ({ node: replica.replace(/[()]/g, ''), inSync: replica[0] !== '(' }));
    const leader =
      replicas.find(({ node, inSync }) => inSync && states[node]!.live !== false)?.node ?? '';
    const minInSync = Math.min(2, replicas.length);
    return { partition, leader, leaderEpoch: 1, replicas, minInSync, highWatermark: 0, logEnd: 0 };
  });
  return {
    id: 'c',
    coordinator: 'zookeeper',
    coordinatorReachable: true,
    partitionCount: lists.length - 1,
    underReplicated: lists.filter((list) => list.includes('(')).length,
    nodes,
    partitions,
    storage: { kind: 'sqlite', bytes: 0, full: false, durability: {} },
  };
}

const drained = { draining: true };
const down = { live: false };
const three = clusterOf(['n1 n2 n3'], { n1: {}, n2: drained, n3: {} });
const fourNodes = { n1: {}, n2: drained, n3: {}, n4: {} };

interface FakeStatus {
  cluster: ClusterReport;
  drains: number;
  readonly where: string;
}

/** Runs `body` with a node that responds with a made-up status, and counts the calls that drain. */
async function withStatus(
  cluster: ClusterReport,
  body: (node: FakeStatus) => Promise<void>,
): Promise<void> {
  const server = createServer(({ method }, response) => {
    if (method !== 'GET') {
      fake.drains += 1;
    }
    response.setHeader('content-type', 'application/json').end(JSON.stringify(fake.cluster));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const fake = {
    cluster,
    drains: 0,
    where: `--url http://127.0.0.1:${(server.address() as AddressInfo).port} --token x`,
  };
  await body(fake).finally(() => {
    server.closeAllConnections();
    server.close();
  });
}

test('a drain cannot finish if too few nodes stay, or if the node is down and has the only replica', () => {
  const obstacle = (...cluster: Parameters<typeof clusterOf>) =>
    drainObstacle(clusterOf(...cluster), 'n2');
  assert.is(obstacle(['n1 n2 n3'], fourNodes), undefined);
  assert.is(obstacle(['n2'], { n1: {}, n2: {} }), undefined);
  assert.is(obstacle(['n1 (n2) n3'], { n1: {}, n2: down, n3: {} }), undefined);
  assert.match(
    obstacle(['n1 n2 n3'], { ...fourNodes, n4: drained })!,
    'needs 3 nodes, and only n1 and n3 would stay',
  );
  assert.match(
    obstacle(['n1 n2'], { n1: drained, n2: {} })!,
    'no other node would stay. Add 2 nodes',
  );
  assert.match(obstacle(['n1 n2'], { n1: {}, n2: down })!, 'needs 2 nodes, and only n1 would stay');
  assert.match(
    obstacle(['n2', 'n1'], { n1: {}, n2: down })!,
    'a complete replica of 1 partition. Start n2',
  );
});

test('the status says how far each drain has come', () => {
  const textOf = (cluster: ClusterReport) => clusterStatusText(cluster, () => false);
  assert.match(textOf(three), /drain of n2 +cannot finish\. A partition needs 3 nodes/);
  assert.match(
    textOf(clusterOf(['n1 n2 n3', 'n1 n3 n4'], fourNodes)),
    /drain of n2 +1 partition left/,
  );
  assert.match(
    textOf(clusterOf(['n1 n3 n4'], fourNodes)),
    /drain of n2 +finished: n2 can be removed/,
  );
});

test('a drain that needs a node that is down names that node, in the status and while it waits', () => {
  const cluster = clusterOf(['n1 n2 n3'], { ...fourNodes, n4: down });
  const holdUp = '1 partition left; too few nodes can take the replicas while n4 is down';
  assert.match(
    clusterStatusText(cluster, () => false),
    new RegExp(`drain of n2 +${holdUp}`),
  );
  assert.equal(
    [...waitReasonsByNode(cluster).values()],
    [`Waiting for the drain of n2: ${holdUp}.`],
  );
  const withSpare = clusterOf(['n1 n2 n3'], { ...fourNodes, n4: down, n5: {} });
  assert.equal(
    [...waitReasonsByNode(withSpare).values()],
    ['Waiting for the drain of n2: 1 partition left.'],
  );
});

test('a wait names each node that is behind with its reason, and no other', () => {
  const awaited = (cluster: ClusterReport) => [...waitReasonsByNode(cluster).values()];
  const problems = [{ kind: 'store_hung', waitedMs: 6_000 }];
  const reasons = [
    [down, 'it is down.'],
    [{ ...down, stopped: true }, 'it is stopped.'],
    [{ cutOff: true }, 'it is cut off.'],
    [{ ...down, waiting: 'No cluster.' }, 'it runs, but has not joined. No cluster.'],
    [{ freeBytes: 0 }, 'its disk is full.'],
    [{ problems }, 'it is unhealthy (store down). Run chasqui why.'],
    [{}, 'it is catching up.'],
  ] as const;
  for (const [n3, reason] of reasons) {
    assert.equal(awaited(clusterOf(['n1 n2 (n3)'], { n1: {}, n2: {}, n3 })), [
      `Waiting for n3: ${reason}`,
    ]);
  }
  const afterRecovery = { ...clusterOf(['n1 n2'], { n1: {}, n2: {}, n3: down }), copies: 3 };
  assert.equal(awaited(afterRecovery), ['Waiting for n3: it is down.']);
  assert.equal(awaited(clusterOf(['n2', 'n1'], { n1: {}, n2: down })), [
    'Waiting for n2: it is down.',
  ]);
});

test('drain --wait and status --wait return when the last replica has left the node', () =>
  withStatus(clusterOf(['n1 n2 n3'], fourNodes), async (node) => {
    const waits = ['drain n2', 'status'].map((verb) =>
      startCommandLine(`cluster ${verb} --wait ${node.where}`),
    );
    const said = 'Waiting for the drain of n2: 1 partition left.\n';
    await waitUntil('both wait', () => waits.every(({ shell }) => shell.err() === said));
    node.cluster = clusterOf(['n1 n4 n3'], fourNodes);
    const [drain, status] = await Promise.all(waits.map(({ ended }) => ended));
    assert.equal(drain!.rows, [{ node: 'n2', draining: true, removable: true }]);
    assert.equal(status!.rows[0].partitions, node.cluster.partitions);
  }));

test('a wait prints the progress of moves and of lagging replicas, and points to why if one is stalled', () => {
  const cluster = clusterOf(['n1 n2 n3 (n4)', 'n1 (n3) n4'], fourNodes);
  const [moving, lagging] = cluster.partitions;
  moving!.target = ['n1', 'n4', 'n3'];
  moving!.replicas[3]!.catchUp = { remainingBytes: 2_048, stalledMs: 0 };
  lagging!.replicas[1]!.catchUp = { remainingBytes: 100, stalledMs: 180_000 };
  return withStatus(cluster, async (node) => {
    const { shell, ended } = startCommandLine(`cluster drain n2 --wait ${node.where}`);
    await waitUntil('it waits', () => shell.err() !== '');
    node.cluster = clusterOf(['n1 n4 n3'], fourNodes);
    await ended;
    assert.match(shell.err(), 'Moving partition 0 from n2 to n4: 2.0 KiB left.');
    assert.match(shell.err(), 'Copying to n3: 1 partition, 100 B left, stalled for 3m.');
    assert.match(shell.err(), /Waiting for n3: it does not catch up. Run chasqui .*why/);
  });
});

test('status --wait waits for the end of a move whose replicas are all in sync', () => {
  const cluster = clusterOf(['n1 n2'], { n1: {}, n2: {} });
  cluster.partitions[0]!.target = ['n2'];
  return withStatus(cluster, async (node) => {
    const { shell, ended } = startCommandLine(`cluster status --wait ${node.where}`);
    await waitUntil('it waits', () => shell.err().includes('from n1 to n2: all copied.'));
    node.cluster = clusterOf(['n2'], { n1: {}, n2: {} });
    assert.equal((await ended).rows[0].partitions, node.cluster.partitions);
  });
});

test('among three nodes a drain says why it cannot finish, its --wait fails, and status --wait returns', () =>
  withStatus(three, async ({ where }) => {
    const drain = await runCommandLine(`cluster drain n2 ${where}`);
    assert.is(drain.exitCode, 0);
    assert.match(drain.rows[0].obstacle, 'Add a node');
    const waiting = startCommandLine(`cluster drain n2 --wait ${where}`);
    assert.is((await waiting.ended).exitCode, 6);
    assert.match(waiting.shell.err(), 'Add a node to take the replicas. n2 stays drained');
    assert.is((await runCommandLine(`cluster status --wait ${where}`)).exitCode, 0);
  }));

test('drain --wait drains a failed node again once it has left the in-sync set, and ends if the drain is cancelled', () =>
  withStatus(
    clusterOf(['n1 (n2) n3'], { n1: {}, n2: { ...down, ...drained }, n3: {} }),
    async (node) => {
      const waiting = startCommandLine(`cluster drain n2 --wait ${node.where}`);
      await waitUntil('it drains again', () => node.drains >= 2);
      node.cluster = clusterOf(['n1 n2 n3'], { ...fourNodes, n2: {} });
      assert.is((await waiting.ended).exitCode, 6);
      assert.match(waiting.shell.err(), 'Somebody has cancelled it.');
    },
  ));

test.run();
