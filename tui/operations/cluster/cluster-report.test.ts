import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Cluster } from '../../client/client.ts';
import { mergeClusterViews } from './cluster-report.ts';

const names = ['n1', 'n2', 'n3'];

interface Sight {
  /** The nodes that do not respond to the viewer. */
  readonly silent?: readonly string[];
  /** The leaders of partitions 0, 1 and 2. */
  readonly leaders?: readonly string[];
  readonly inSync?: readonly string[];
  /** The nodes' reports about themselves. */
  readonly reports?: Readonly<Record<string, Partial<Cluster['nodes'][number]>>>;
}

function viewOf(
  node: string,
  { silent = [], leaders = names, inSync = names, reports = {} }: Sight = {},
): Cluster {
  const about = { address: '', version: '1', draining: false, leads: 1, replicas: 3 };
  const replicas = names.map((name) => ({ node: name, inSync: inSync.includes(name) }));
  const log = { leaderEpoch: 1, minInSync: 2, highWatermark: 0, logEnd: 0, replicas };
  const partitions = leaders.map((leader, partition) => {
    return { partition, leader: silent.includes(leader) ? '' : leader, ...log };
  });
  return {
    id: 'c',
    node,
    coordinator: 'zookeeper',
    coordinatorReachable: true,
    partitionCount: 2,
    underReplicated: 0,
    refusingSends: partitions.filter(({ leader }) => leader === '').length,
    nodes: names.map((name) => ({
      name,
      live: !silent.includes(name),
      ...about,
      ...reports[name],
    })),
    partitions,
    storage: { kind: 'sqlite', bytes: 0, full: false, durability: {} },
  };
}

const textsOf = (...views: Cluster[]) =>
  mergeClusterViews(views[0]!, views).findings!.map(({ text }) => text);
const shortsOf = (...views: Cluster[]) =>
  mergeClusterViews(views[0]!, views).findings!.map(({ short }) => short);
const withoutN1 = { silent: ['n1'], leaders: ['n2', 'n3', 'n2'] };
const alone = viewOf('n1', { silent: ['n2', 'n3'] });

test('a healthy cluster has no finding, a dead node is one, and the first view is shown', () => {
  assert.equal(textsOf(...names.map((name) => viewOf(name))), []);
  const report = mergeClusterViews(viewOf('n3', withoutN1), [
    viewOf('n2', withoutN1),
    viewOf('n3', withoutN1),
  ]);
  assert.equal([report.node, report.findings!.map(({ cause }) => cause)], ['n3', ['node_down']]);
});

test('a node that is cut off is named, whichever node is asked first', () => {
  const views = [alone, viewOf('n2', withoutN1), viewOf('n3', withoutN1)];
  for (const first of views) {
    const { node, nodes, findings } = mergeClusterViews(first, views);
    assert.is.not(node, 'n1');
    assert.equal(
      findings!.map(({ kind, short }) => [short, kind]),
      [['n1 cut off', 'link']],
    );
    assert.equal(
      nodes.map(({ cutOff }) => cutOff),
      [true, undefined, undefined],
    );
  }
});

test('refused writes are named under their cause, until the other nodes lead all partitions', () => {
  assert.match(textsOf(alone, viewOf('n2', { silent: ['n1'] }))[0]!, '1 partition is refusing');
  assert.not.match(textsOf(alone, viewOf('n2', withoutN1))[0]!, 'refusing');
});

test('a view that nobody confirms is doubted, unless the silent nodes have announced their stop', () => {
  assert.match(textsOf(alone)[0]!, /^n2 does not respond\..* If it runs, n1 may be cut off\.$/);
  const reports = { n2: { stopped: true }, n3: { stopped: true } };
  assert.equal(shortsOf(viewOf('n1', { silent: ['n2', 'n3'], reports })), [
    'n2 stopped',
    'n3 stopped',
  ]);
});

test('a node that responds is not called stopped, although a peer remembers its stop', () => {
  const outdated = viewOf('n2', { ...withoutN1, reports: { n1: { stopped: true } } });
  assert.is(mergeClusterViews(outdated, [alone]).nodes[0]!.stopped, false);
});

test('one broken link is shown from the node that reaches both ends', () => {
  const leaders = ['n3', 'n3', 'n3'];
  const views = [
    viewOf('n1', { silent: ['n2'], leaders }),
    viewOf('n2', { silent: ['n1'], leaders }),
  ];
  const report = mergeClusterViews(views[0]!, [...views, viewOf('n3', { leaders })]);
  assert.equal(
    [report.node, report.findings!.map(({ short }) => short)],
    ['n3', ['n1/n2 broken link']],
  );
  assert.equal(shortsOf({ ...views[0]!, bridged: ['n2'] }), ['n1/n2 broken link']);
});

test('a closed peer port is named by the reports of the other nodes', () => {
  const reports = { n2: { unreachable: ['n1'] }, n3: { unreachable: ['n1'] } };
  assert.equal(shortsOf(viewOf('n1', { reports })), ['n1 broken link']);
});

test('partitions are named if some node cannot reach their leader, and no other node can lead them', () => {
  const reports = { n2: { unreachable: ['n1'] } };
  const textWith = (inSync: string[]) =>
    textsOf(viewOf('n3', { reports, leaders: ['n3', 'n1', 'n1'], inSync }))[0]!;
  assert.match(textWith(['n1']), 'cannot serve partitions 1 and 2');
  assert.not.match(textWith(names), 'cannot serve');
});

test('a lost ZooKeeper server and a node without ZooKeeper are named', () => {
  const coordinatorServers = [1, 2, 3].map((number) => ({
    address: `zk${number}:2181`,
    up: number !== 2,
  }));
  const [ofNode, ofServer] = textsOf(
    { ...viewOf('n1'), coordinatorReachable: false },
    { ...viewOf('n2'), coordinatorServers },
  );
  assert.match(ofNode!, /^n1 cannot reach ZooKeeper\./);
  assert.match(ofServer!, /^1 of 3 ZooKeeper servers is down.*zk2:2181.*stops if one more fails/);
});

test('the view of another cluster is ignored', () => {
  assert.equal(textsOf(viewOf('n1'), { ...viewOf('n2', withoutN1), id: 'other' }), []);
});

test('a node that waits to join is neither stopped nor down, and its own reason is shown', () => {
  const view = viewOf('n2', {
    silent: ['n1'],
    reports: { n1: { address: 'http://one', stopped: true } },
  });
  const { nodes, findings } = mergeClusterViews(
    view,
    [],
    [{ url: 'http://one', reason: 'No cluster.' }],
  );
  assert.equal(
    [nodes[0]!.stopped, nodes[0]!.waiting, nodes[2]!.waiting],
    [false, 'No cluster.', undefined],
  );
  assert.match(findings![0]!.text, /^n1 runs, but has not joined the cluster\..* No cluster\.$/);
});

test("a waiting node that the client cannot reach keeps the reason from its peer's view", () => {
  const seen = viewOf('n2', { silent: ['n1'], reports: { n1: { waiting: 'Left out.' } } });
  const stale = viewOf('n3', { silent: ['n1'], reports: { n1: { stopped: true } } });
  assert.match(
    textsOf(seen, stale)[0]!,
    /^n1 runs, but has not joined the cluster\..* Left out\.$/,
  );
});

test('a node that keeps stalling is the only finding, during a stall and directly after it', () => {
  const problems = [{ kind: 'node_pauses', outages: 4, lostMs: 8_000, withinMs: 20_000 }];
  const during = {
    ...withoutN1,
    inSync: ['n2', 'n3'],
    reports: { n1: { problems, intermittent: true } },
  };
  const lostPeers = {
    n1: { problems, cutOff: true },
    n2: { intermittent: true },
    n3: { intermittent: true },
  };
  const after = {
    ...viewOf('n1', { silent: ['n2', 'n3'], reports: lostPeers }),
    coordinatorReachable: false,
  };
  const report = mergeClusterViews(after, [viewOf('n2', during), viewOf('n3', during)]);
  assert.equal([report.node, report.nodes[0]!.cutOff], ['n2', undefined]);
  assert.equal(
    report.findings!.map(({ text }) => text),
    [
      'n1 keeps pausing. Its process stood still 4 times within 20s, for 8s in total. 3 partitions are missing a replica because of this. Check its machine for swapping, a CPU limit or an overloaded host. If that takes time, stop n1: the other nodes are faster without it.',
    ],
  );
});

test.run();
