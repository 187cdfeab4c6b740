import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui, Cluster, PartitionContents } from '../../../client/client.ts';
import { causesIn, findingOf } from '../../../operations/cluster/cluster-findings.ts';
import {
  placementText,
  placementTexts,
} from '../../../operations/cluster/replica-placement-text.ts';
import { toAscii } from '../../terminal/ascii.ts';
import { type ScreenSetup, TestScreen, withScreen } from '../../test/with-screen.ts';
import { LeaderChangeTracker } from './classify-partition-health.ts';
import { dataSafetyOf } from './data-safety-text.ts';
import { cellSigns } from './node-map.ts';

const clusterProblems = (cluster: Cluster) => causesIn(cluster).map(findingOf);

/** A healthy cluster with three replicas of each partition. */
function clusterOf(nodeCount: number, partitionCount: number): Cluster {
  const names = Array.from({ length: nodeCount }, (_, index) => `n${index + 1}`);
  const partitions = Array.from({ length: partitionCount + 1 }, (_, partition) => {
    const replicas = [0, 1, 2].map((replica) => ({
      node: names[(partition + replica) % nodeCount]!,
      inSync: true,
      lag: 0,
    }));
    return {
      partition,
      leader: replicas[0]!.node,
      leaderEpoch: 3,
      replicas,
      minInSync: 2,
      highWatermark: 90,
      logEnd: 92,
    };
  });
  const nodes = names.map((name, index) => ({
    name,
    address: `http://10.0.0.${index + 1}:7470`,
    version: '0.1.0',
    startedAt: '2020-01-01T00:00:00Z',
    live: true,
    draining: false,
    freeBytes: 2 ** 35,
    movedReplicas: 0,
    leads: partitions.filter(({ leader }) => leader === name).length,
    replicas: partitions.filter(({ replicas }) => replicas.some(({ node }) => node === name))
      .length,
  }));
  const storage = { full: false, kind: 'sqlite', bytes: 0, durability: {} };
  const control = {
    id: '5d3f09ab',
    coordinator: 'zookeeper',
    coordinatorReachable: true,
    controller: 'n1',
  };
  return { ...control, partitionCount, underReplicated: 0, nodes, partitions, storage };
}

/** Marks a node as down, and lets the next replica lead its partitions. */
function kill(cluster: Cluster, name: string): Cluster {
  Object.assign(cluster.nodes.find((node) => node.name === name)!, {
    live: false,
    address: '',
    leads: 0,
  });
  for (const partition of cluster.partitions) {
    if (partition.leader === name) {
      partition.leader = partition.replicas[1]!.node;
    }
  }
  return cluster;
}

function troubled(): Cluster {
  const cluster = kill(clusterOf(4, 32), 'n4');
  const { nodes, partitions } = cluster;
  nodes[2]!.draining = true;
  Object.assign(partitions[3]!, { leader: '', replicas: [{ node: 'n4', inSync: true }] });
  Object.assign(partitions[7]!.replicas[2]!, { inSync: false, lag: 3 });
  Object.assign(partitions[8]!.replicas[1]!, { inSync: false, lag: 1_204_000 });
  partitions[12]!.target = ['n1', 'n2', 'n4'];
  return { ...cluster, coordinatorReachable: false };
}

/**
 * Puts a queue into every second partition, a topic into the first four, and many queues into the
 * fifth.
 */
function contentsOf({ partitions }: Cluster): PartitionContents {
  const named = (...names: string[]) => ({ names, total: names.length, hidden: 0 });
  const contents = partitions.slice(1).map(({ partition }) => ({
    partition,
    queues: partition % 2 === 0 ? named(`orders-${partition}`) : named(),
    topics: partition <= 4 ? named('news') : named(),
  }));
  const names = Array.from({ length: 20 }, (_, index) => `tenant-${index}`);
  contents[4]!.queues = { names, total: 312, hidden: 7 };
  return { partitions: contents };
}

/** Shows a made-up status, because a real cluster does not stay in these states. */
function withStatus(
  cluster: Cluster,
  body: Parameters<typeof withScreen>[1],
  setup: ScreenSetup & { others?: Cluster[] } = {},
) {
  const given = async (client: Chasqui) => {
    client.cluster = async () => structuredClone(cluster);
    client.partitionContents = async () => contentsOf(cluster);
    client.clusterViews = async () => structuredClone(setup.others ?? []);
  };
  return withScreen({ view: 'cluster', isSteady: true, given, ...setup }, body);
}

test('the map shows the zones, and warns if the loss of one would stop partitions', () => {
  const cluster = { ...clusterOf(5, 32), copies: 3, featureLevel: 11 };
  for (const [index, node] of cluster.nodes.entries()) {
    node.zone = `eu-west-1${'aabbc'[index]}`;
  }
  return withStatus(cluster, (ui) => ui.expectFrames('cluster-zones', ['80x24']));
});

test('a healthy cluster looks as recorded', () =>
  withStatus(clusterOf(3, 32), (ui) =>
    ui.expectFrames('cluster', ['60x16', '80x24', '120x40', '200x60']),
  ));

test('partitions with fewer replicas than the cluster asks for are missing a replica', () => {
  const problemsWith = (copies: number) =>
    clusterProblems({ ...clusterOf(3, 2), copies }).map(({ short }) => short);
  assert.equal([problemsWith(3), problemsWith(4)], [[], ['replicas missing']]);
});

test('a troubled cluster looks as recorded, and explains each node and partition', () =>
  withStatus(troubled(), async (ui) => {
    assert.match(
      await ui.press('j<enter>'),
      /Catching up +2: 7 \(3 behind\), 8 \(1,204,000 behind\)/,
    );
    await ui.press('<escape><tab>lll');
    await ui.expectFrames('cluster-troubled', ['60x16', '80x24', '120x40']);
    assert.match(await ui.press('<enter>'), 'Waiting for n4 to return');
    assert.match(await ui.press('<escape>:cluster lead'), 'The partition has no leader');
    assert.match(
      await ui.press('<escape>llll:cluster lead'),
      'No other node has an in-sync replica.',
    );
  }));

test('healthy moves show their progress and the replicas that they leave behind, and are no problem', () => {
  const cluster = { ...clusterOf(6, 32), copies: 3 };
  cluster.nodes[0]!.movedReplicas = 2;
  for (const id of [0, 6, 12, 18]) {
    const catchUp = { remainingBytes: (id + 100) * 2 ** 20, totalBytes: 2 ** 28, stalledMs: 0 };
    cluster.partitions[id]!.replicas.push({ node: 'n5', inSync: false, catchUp });
    cluster.partitions[id]!.target = ['n1', 'n2', 'n5'];
  }
  assert.equal(clusterProblems(cluster), []);
  return withStatus(cluster, async (ui) => {
    await ui.expectFrames('cluster-moving', ['60x16', '80x24']);
    assert.match(await ui.press('<enter>'), /Moved away +2 replicas, not deleted yet/);
  });
});

test('problems are listed with the severe ones first', () => {
  const cluster = troubled();
  cluster.nodes[0]!.freeBytes = 1e9 - 1;
  cluster.nodes[1]!.freeBytes = 0;
  assert.equal(
    clusterProblems(cluster).map(({ short }) => short),
    ['n4 down', 'n2 disk full', 'The node cannot reach ZooKeeper', 'n1 low on disk'],
  );
  assert.equal(clusterProblems(clusterOf(3, 8)), []);
});

test('a large map shows the part with the selected node and partition, and a click selects either', () =>
  withStatus(clusterOf(9, 256), async (ui) => {
    await ui.expectFrames('cluster-large', ['60x16', '80x24', '200x60']);
    await ui.resize(60, 16);
    assert.match(
      await ui.press('G<tab>G'),
      /▾.*▸ n9 .*partitions 2\d\d to 256 of 257.*Partition 256: n5 leads/s,
    );
    assert.match(await ui.click('□■'), /Partition 2[45]\d: n8 leads/);
    assert.match(await ui.click('n8  '), '▸ n8');
  }));

test('each node has a row with a cell for each partition, and epochs are behind Enter', () =>
  withStatus(kill(clusterOf(3, 5), 'n2'), async (ui) => {
    await ui.resize(80, 24);
    const text = await ui.press('l');
    assert.match(
      text,
      /n1 +● live +■ □ □ ■ □ □ .*\n.*n2 +✖ down +(✖ ){6}.*\n.*n3 +● live +□ ■ ■ □ ■ ■ /,
    );
    assert.match(text, '■ leader · □ in-sync replica · ✖ missing');
    assert.not.match(text, 'Epoch');
    assert.match(await ui.press('<enter>'), /Partition 1 .*Epoch +3.*ends at 92/s);
    assert.not.match(await ui.press('<escape><tab>/down<enter>'), /n1 +● live/);
  }));

test('the signs of the map differ in ASCII', () => {
  const ascii = Object.values(cellSigns).map(({ text }) => toAscii(text));
  assert.is(new Set(ascii).size, ascii.length);
});

test('one sentence says whether data is safe', () => {
  const after = (change: (cluster: Cluster) => unknown, nodeCount = 3): string => {
    const cluster = clusterOf(nodeCount, 5);
    change(cluster);
    return dataSafetyOf(cluster).text;
  };
  const alone = (cluster: Cluster): void => {
    cluster.coordinator = 'standalone';
    for (const each of cluster.partitions) {
      Object.assign(each, { minInSync: 1, replicas: each.replicas.slice(0, 1) });
    }
  };
  const fillDisk = (cluster: Cluster, refusingSends: number): void => {
    cluster.nodes[1]!.freeBytes = 0;
    cluster.refusingSends = refusingSends;
  };
  const safe = 'Your data is safe: every message is on';
  const oneReplica =
    'Your data is at risk: 6 partitions have only one complete replica on a running node';
  const cases: [string, string][] = [
    [after(() => {}), `✔ ${safe} 3 nodes.`],
    [after((it) => kill(it, 'n2')), `! ${safe} 2 nodes, but n2 is down.`],
    [after((it) => kill(it, 'n9'), 9), `! ${safe} 3 nodes, but n9 is down.`],
    [
      after((it) => Object.assign(it.partitions[1]!.replicas[1]!, { inSync: false })),
      `! ${safe} at least 2 nodes, but replicas are missing.`,
    ],
    [
      after((it) => Object.assign(it.partitions[1]!, { divergedAfterMove: ['n3'] })),
      '✖ Your data is at risk: some confirmed messages are only on n3.',
    ],
    [after((it) => fillDisk(it, 0)), `✔ ${safe} 3 nodes.`],
    [after((it) => fillDisk(it, 2)), `✖ ${safe} 3 nodes, but sends are refused.`],
    [
      after((it) => Object.assign(it.partitions[1]!, { minInSync: 4 })),
      `✖ ${safe} 3 nodes, but sends are refused.`,
    ],
    [after((it) => kill(kill(it, 'n2'), 'n3')), `✖ ${oneReplica}, and sends are refused.`],
    [
      after((it) => Object.assign(it.partitions[1]!, { leader: '' })),
      `✖ ${safe} 3 nodes, but sends are refused.`,
    ],
    [
      after((it) =>
        Object.assign(kill(it, 'n2').partitions[1]!, { replicas: [{ node: 'n2', inSync: true }] }),
      ),
      '✖ Data is unavailable: 1 partition has no complete replica on a running node, and sends are refused.',
    ],
    [
      after((it) => Object.assign(it.storage, { kind: 'memory' })),
      '○ Your data is only in memory.',
    ],
    [
      after(alone, 1),
      '○ Your data has one replica: it survives a crash, but not the loss of the disk.',
    ],
    [
      after((it) => Object.assign(it.storage.durability, { weak: 'fsync is off' })),
      "○ Your data may not survive a power cut with the database's settings.",
    ],
  ];
  for (const [actual, expected] of cases) {
    assert.is(actual, expected);
  }
});

test('a new leader is marked for ten seconds, and the last real leader is named', () => {
  const changes = new LeaderChangeTracker();
  const observe = (leader: string, now: number) => {
    const cluster = clusterOf(3, 1);
    cluster.partitions[0]!.leader = leader;
    changes.observe(cluster, now);
    return changes.recent(cluster.partitions[0]!, now)?.from;
  };
  const seen = [
    observe('n1', 0),
    observe('', 1),
    observe('n2', 2),
    observe('n2', 10_002),
    observe('n3', 99_000),
  ];
  assert.equal(seen, [undefined, 'n1', 'n1', undefined, undefined]);
});

test('the feedback on a drain stays while leaders change, and a protected context asks for the name', () => {
  const cluster = clusterOf(3, 8);
  return withStatus(
    cluster,
    async (ui, client) => {
      client.drainNode = async () => {
        cluster.nodes[1]!.draining = true;
        cluster.partitions[1]!.leader = '';
      };
      assert.match(await ui.press('jd<down><enter>n<enter>'), 'Type n2 to confirm');
      assert.match(await ui.press('2<enter>'), /▼ draining.*1 without a leader.*✔ Draining n2/s);
      assert.match(await ui.press('d'), 'n2 is already draining. Z cancels.');
    },
    { mark: { protected: true } },
  );
});

test('z stops or kills a local node after a question, and Z starts it, unless the screen may not', async () => {
  const calls: string[] = [];
  const localNodes = {
    commands: new Map([['n1', 'chasqui serve']]),
    runs: () => calls.length % 2 === 0,
    start: async (name: string) => void calls.push(`start ${name}`),
    end: async (name: string, how: string) => void calls.push(`${how} ${name}`),
  };
  await withStatus(
    clusterOf(3, 8),
    async (ui, client) => {
      assert.match(await ui.press('z<escape>zj<enter>'), 'Killed n1. Z starts it again.');
      await ui.press('Z');
      await ui.until(/Started n1/);
      for (const [setup, refusal] of [
        [{ localNodes, isReadOnly: true }, 'read-only'],
        [{ localNodes, mark: { protected: true } }, 'is protected'],
        [{}, 'Only the screen that started a local cluster'],
      ] as const) {
        await using other = new TestScreen(client, { view: 'cluster', ...setup });
        assert.match(await other.press('z'), refusal);
      }
    },
    { localNodes },
  );
  assert.equal(calls, ['kill n1', 'start n1']);
});

test('a single node cannot be drained, and its last map stays when it cannot be read', () =>
  withScreen({ view: 'cluster' }, async (ui, client) => {
    assert.match(
      await ui.press('d'),
      /Your data .*all on this node.*chasqui up --nodes 3.*This is the only node/s,
    );
    client.cluster = () => Promise.reject(new Error('No answer.'));
    assert.match(
      await ui.press('<ctrl-r>'),
      /unknown whether your data is safe\. No answer\..*■ ■.*as they were \d+s ago/s,
    );
  }));

test('logged in at a node that is cut off, the screen shows the view of the others, and names that node', () => {
  const alone = { ...kill(kill(clusterOf(3, 5), 'n2'), 'n3'), node: 'n1' };
  const others = ['n2', 'n3'].map((node) => ({
    ...kill(clusterOf(3, 5), 'n1'),
    node,
    refusingSends: 0,
  }));
  return withStatus(
    alone,
    async (ui) => {
      const text = await ui.press('');
      assert.match(text, /✖ n1 cut off.*as n2 sees them.*n1 is cut off\./s);
      assert.match(text, /n1 +✖ cut off.*n2 +● live.*n3 +● live/s);
      assert.match(await ui.press('0'), 'n1 is cut off');
    },
    { others: [alone, ...others] },
  );
});

test('the map and the details show the URL that a node advertises', () => {
  const cluster = clusterOf(3, 32);
  cluster.nodes[0]!.advertised = 'https://203.0.113.1:7470';
  return withStatus(cluster, async (ui) => {
    assert.match(await ui.press(''), /n1 +● live.*https:\/\/203.0.113.1:7470/);
    assert.match(await ui.press('<enter>'), /Address +http:..10.0.0.1.*Advertised +https:..203/s);
  });
});

test('the placement of partitions names dead nodes and missing leaders, or is unknown', () => {
  const cluster = kill(clusterOf(3, 5), 'n2');
  cluster.partitions[5]!.leader = '';
  const replicas = 'replicas n1, n2 (down), n3';

  assert.equal(placementTexts(cluster, [4, 5, 1, 2, 3]), [
    `partitions 1-2, 4: leader n3; ${replicas}`,
    `partition 3: leader n1; ${replicas}`,
    `partition 5: no leader; ${replicas}`,
  ]);
  assert.is(
    placementText(cluster, [3, 4, 5]),
    `partitions 3-5: leaders n1, n3; 1 without a leader; ${replicas}`,
  );
  assert.is(placementText(undefined, [3]), 'partition 3: leader and replicas unknown');
});

test.run();
