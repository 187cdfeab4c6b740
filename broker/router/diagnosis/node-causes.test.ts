import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { causesToBlame, neededNodes } from '../../../proto/shared/diagnosis/cluster/node-causes.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { subjectOfReason } from './cause-headings.ts';
import { nodeCauses } from './node-causes.ts';

type NodeChanges = Record<string, Partial<ClusterView['nodes'][number]>>;

const three = ['n1', 'n2', 'n3'];

/** A partition with replicas on the first three nodes. The first of its in-sync nodes leads it. */
const partitionOf = (...inSync: string[]) => ({
  leader: inSync[0],
  replicas: three,
  inSync,
  minInSync: 2,
});

/**
 * Returns the causes that n1 finds among three nodes, and the further ones that `changes` names.
 */
function causesOf(
  changes: NodeChanges,
  coordinatorReachable = true,
  partitions = [partitionOf(...three)],
  bridged: string[] = [],
) {
  const names = new Set([...three, ...Object.keys(changes)]);
  const nodes = [...names].map((name) => ({ name, live: true, ...changes[name] }));
  return nodeCauses(
    { node: 'n1', coordinatorReachable, nodes, partitions } as unknown as ClusterView,
    bridged,
    true,
  );
}

const titlesOf = (causes: ReturnType<typeof nodeCauses>) =>
  causes.map(({ subject }) => subject.title);
const alone = {
  n1: { cutOff: true, unreachable: ['n2', 'n3'] },
  n2: { live: false },
  n3: { live: false },
};

test('the last running node blames its own network only if it has lost ZooKeeper too', () => {
  assert.equal(titlesOf(causesOf(alone)), ['n2 does not respond', 'n3 does not respond']);
  assert.ok(titlesOf(causesOf(alone, false)).includes('n1 is cut off'));
});

test('a node keeps the id of its cause when it turns out to be cut off', () => {
  const idOf = (n3: NodeChanges[string]) => causesOf({ n3 })[0]!.subject.id;
  assert.is(idOf({ live: false }), idOf({ cutOff: true }));
});

test('a partition without a leader is blamed on the nodes of its replicas, and on a link only if they all run', () => {
  const causes = causesOf({ n1: { unreachable: ['n2'] }, n3: { live: false } });
  assert.equal(titlesOf(causesToBlame(causes, ['n1', 'n3'], false)), ['n3 does not respond']);
  assert.equal(titlesOf(causesToBlame(causes, ['n1', 'n2'], false)), [
    'The link between n1 and n2 is broken',
  ]);
  assert.equal(causesToBlame(causes, ['n1', 'n3'], true), []);
});

const series = { outages: 4, lostMs: 8_000, withinMs: 20_000 };
const pausing = { problems: [{ kind: 'node_pauses', ...series }] };
const silent = { live: false, intermittent: true };

test('a node that keeps pausing is the only cause, although it is silent, or has lost its peers and ZooKeeper', () => {
  assert.equal(titlesOf(causesOf({ n3: { ...pausing, ...silent } })), ['n3 keeps pausing']);
  const afterPause = { n1: { ...pausing, cutOff: true }, n2: silent, n3: silent };
  assert.equal(titlesOf(causesOf(afterPause, false)), ['n1 keeps pausing']);
});

test('a store that stalls again and again is named with its stalls', () => {
  const [cause] = causesOf({
    n3: { problems: [{ kind: 'store_slow', writeMs: 2_000, ...series }] },
  });
  assert.equal(
    [cause!.subject.title, cause!.subject.details],
    ['The store of n3 is slow', ['It stalled 4 times within 20s, for 8s in total.']],
  );
});

test('stopping an unhealthy node is advised only if the others can serve without it', () => {
  const advisesStop = (...given: Parameters<typeof causesOf>) =>
    causesOf(...given).some(({ subject }) => subject.advice.includes('stop n3'));
  assert.ok(advisesStop({ n3: pausing }));
  assert.not(advisesStop({ n3: pausing, n2: { live: false } }));
  assert.not(advisesStop({ n3: pausing, n2: { problems: [{ kind: 'store_slow' }] } }));
  assert.not(advisesStop({ n3: pausing }, false));
  assert.not(advisesStop({ n3: pausing }, true, [{ ...partitionOf(...three), minInSync: 3 }]));
  assert.not(advisesStop({ n3: pausing }, true, [partitionOf('n3', 'n1')]));
});

test('several broken links of one node are one cause, which names that node', () => {
  const cut = { n1: { unreachable: ['n3'] }, n2: { unreachable: ['n3'] }, n4: {}, n5: {} };
  assert.equal(titlesOf(causesOf(cut)), ['The links from n3 to n1 and n2 are broken']);
});

test('a node that reaches no replica of a partition blames its own links, and not an election', () => {
  const far = ['n2', 'n3', 'n4'];
  const cut = { n2: { live: false }, n3: { live: false }, n4: { live: false }, n5: {} };
  const unseen = { ...partitionOf(...far), leader: '', replicas: far };
  assert.equal(titlesOf(causesOf(cut, true, [unseen], far)), [
    'The links from n1 to n2, n3 and n4 are broken',
  ]);
});

test('each missing replica is counted under the cause that keeps it out, and the others are a cause of their own', () => {
  const partitions = [partitionOf('n1', 'n2'), partitionOf('n2', 'n1'), partitionOf('n1', 'n3')];
  const missingOf = (changes: NodeChanges) =>
    causesOf(changes, true, partitions).map(
      ({ subject }) => /^\d+(?= part)/.exec(subject.details?.at(-1) ?? '')?.[0] ?? subject.kind,
    );
  assert.equal(missingOf({ n3: { problems: [{ kind: 'store_hung' }, { kind: 'clock_wrong' }] } }), [
    '2',
    'clock_wrong',
    'copies_missing',
  ]);
  assert.equal(missingOf({ n3: { live: false } }), ['3']);
  assert.equal(missingOf({ n1: { unreachable: ['n3'] } }), ['1', 'copies_missing']);
  assert.equal(missingOf({}), ['copies_missing']);
});

test('refused sends are a cause only if no node with a replica explains them', () => {
  const stopped = { live: false, stopped: true };
  for (const partition of [{ ...partitionOf(...three), leader: '' }, partitionOf('n1')]) {
    const apart = causesOf({ n4: stopped }, true, [partition]);
    const cause = partition.leader ? 'not_enough_copies' : 'no_leader';
    const { id, title } = subjectOfReason({ cause, facts: {} });
    assert.equal(titlesOf(apart), [title, 'n4 is stopped']);
    assert.is(apart[0]!.id, id, 'the queues are listed under this id');

    const explained = causesOf({ n3: stopped }, true, [partition]);
    assert.equal(titlesOf(explained), ['n3 is stopped']);
    assert.is(explained[0]!.subject.severity, 'failure');
  }
});

test('a node without ZooKeeper is named by its peers, unless it is cut off', () => {
  const lost = { lacksCoordinator: true };
  assert.equal(titlesOf(causesOf({ n2: lost, n3: lost })), ['n2 and n3 cannot reach ZooKeeper']);
  assert.equal(titlesOf(causesOf({ n3: { ...lost, cutOff: true } })), ['n3 is cut off']);
});

/** A partition that moves from n3 to n4, while its old replicas are in sync. */
const moveOf = (partition: number, stalledMs: number) => ({
  ...partitionOf(...three),
  partition,
  replicas: [...three, 'n4'],
  target: ['n1', 'n2', 'n4'],
  catchUps: [{ node: 'n4', remainingBytes: 100, stalledMs }],
});

const wordsOf = (...given: Parameters<typeof causesOf>) =>
  causesOf(...given).map(({ subject }) => [subject.title, ...(subject.details ?? [])]);

test('a move is a cause only when it has not gained for a minute', () => {
  const ofOlderLeader = { ...moveOf(2, 0), catchUps: undefined };
  assert.equal(wordsOf({ n4: {} }, true, [moveOf(1, 59_999), ofOlderLeader]), []);
  assert.equal(wordsOf({ n4: {} }, true, [moveOf(1, 0), moveOf(2, 60_000), moveOf(3, 200_000)]), [
    [
      'The move of partitions 2 and 3 to n4 is stalled',
      'The replica is no closer to its leader than it was 1m ago.',
      'n4 runs, so messages probably arrive faster than it copies them.',
    ],
  ]);
});

test('a stalled replica outside a move is named too, and an unknown amount is not blamed on traffic', () => {
  const catchUps = [{ node: 'n3', stalledMs: 60_000 }];
  const lagging = { ...partitionOf('n1', 'n2'), partition: 7, catchUps };
  const { title, facts, details } = causesOf({}, true, [lagging])[0]!.subject;
  assert.is(title, 'n3 does not catch up in partition 7');
  assert.equal(facts, { node: 'n3', partitions: '7', stalledMs: 60_000 });
  assert.match(details!.at(-1)!, 'its progress is unknown');
});

test('a move is listed under the cause that holds it up, and its new replica is not missing', () => {
  const moves = [moveOf(5, 90_000)];
  const heldUp = 'This holds up the move of partition 5.';
  assert.equal(wordsOf({ n4: { live: false } }, true, moves), [
    [
      'n4 does not respond',
      heldUp,
      'If n4 will not return, drain it. That cancels the moves to it.',
    ],
  ]);
  assert.equal(wordsOf({ n4: { freeBytes: 0 } }, true, moves), [
    ['The disk of n4 is full', heldUp],
  ]);
  assert.equal(wordsOf({ n4: { unreachable: ['n1'] } }, true, moves), [
    ['The link between n1 and n4 is broken', heldUp],
  ]);
  assert.equal(titlesOf(causesOf({ n4: {} }, false, moves)), ['n1 cannot reach ZooKeeper']);
});

test('an old replica that fails during a move is missing, but does not hold the move up', () => {
  assert.equal(wordsOf({ n3: { live: false }, n4: {} }, true, [moveOf(5, 0)]), [
    ['n3 does not respond', '1 partition is missing a replica because of this.'],
  ]);
});

test('a partition that a recovery left with too few replicas also counts on the absent nodes', () => {
  const partition = { partition: 1, leader: 'n1', replicas: ['n1'], inSync: ['n1'], minInSync: 2 };
  const nodes = ['n1', 'n2', 'n3'].map((name) => ({ name, live: name === 'n1' }));
  const cluster = { node: 'n1', coordinatorReachable: true, nodes, partitions: [], bridged: [] };

  assert.equal(neededNodes(partition, { ...cluster, copies: 3 }), ['n1', 'n2', 'n3']);
  assert.equal(neededNodes(partition, { ...cluster, copies: 1 }), ['n1']);
});

test.run();
