import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ClusterClocks } from './cluster-clocks.ts';
import type { PeerClock } from './compare-clocks.ts';
import { NodeClock } from './node-clock.ts';

const hour = 3_600_000;
const never = Number.POSITIVE_INFINITY;

/** A node on a machine whose clock the test can set. */
class Machine {
  aheadMs: number;
  /** How long the heartbeats of its peers take. */
  delayMs = 0;
  /** Whether its heartbeats are from before its time was confirmed. */
  isUnconfirmed = false;
  /** How long the machine was frozen with both of its clocks. */
  frozenMs = 0;
  /** Whether its heartbeats stay confirmed, because it has not noticed a dispute. */
  staysConfirmed = false;
  readonly clock: NodeClock;
  readonly clocks: ClusterClocks;
  /** The node's reactions to jumps, and its events. */
  readonly news: string[] = [];
  readonly #cluster: Cluster;

  constructor(name: string, aheadMs: number, cluster: Cluster) {
    this.aheadMs = aheadMs;
    this.#cluster = cluster;
    const machine = {
      date: () => cluster.now + this.aheadMs - this.frozenMs,
      steady: () => cluster.now - 77 - this.frozenMs,
      every: () => () => {},
    };
    this.clock = new NodeClock(machine, cluster.names.length > 1);
    const seen = () => this.#seenPeers();
    const network = {
      get vitals() {
        return seen();
      },
    };
    this.clocks = new ClusterClocks({
      name,
      cluster: { clock: this.clock, network },
      events: { record: (code) => void this.news.push(code) },
      after: () => () => {},
      members: () => new Set(cluster.names),
      canCommitAlone: () => cluster.commitsAlone,
    });
  }

  /** How far the earliest and the latest time of the node are ahead of the true time. */
  get range(): [number, number] {
    const latest = this.clock.now() - this.#cluster.now;
    return [latest - this.clock.doubtMs, latest];
  }

  #seenPeers(): Map<string, PeerClock> {
    const peers = [...this.#cluster.running].filter(([, peer]) => peer !== this);
    const heartbeatOf = ({
      clock: { told },
      isUnconfirmed,
      staysConfirmed,
    }: Machine): PeerClock => ({
      clock: told.clock - this.delayMs,
      machineClock: told.machineClock - this.delayMs,
      isConfirmed: (told.isConfirmed && !isUnconfirmed) || staysConfirmed,
      isDisputed: told.isDisputed && !isUnconfirmed && !staysConfirmed,
      heardAt: this.clock.steady(),
    });
    return new Map(peers.map(([name, peer]) => [name, heartbeatOf(peer)]));
  }
}

class Cluster {
  now = 1_700_000_000_000;
  commitsAlone = false;
  readonly names: readonly string[];
  readonly running = new Map<string, Machine>();

  constructor(size: number) {
    this.names = Array.from({ length: size }, (_, index) => `n${index + 1}`);
  }

  start(name: string, aheadMs = 0): Machine {
    const machine = new Machine(name, aheadMs, this);
    this.running.set(name, machine);
    return machine;
  }

  /** Starts all nodes with correct clocks, and lets them confirm each other. */
  startAll(): [Machine, Machine, Machine] {
    const machines = this.names.map((name) => this.start(name));
    this.pass(1);
    return machines as [Machine, Machine, Machine];
  }

  /** Starts all nodes, and stops all but the first two. */
  startPair(): [Machine, Machine] {
    const [n1, n2] = this.startAll();
    for (const name of this.names.slice(2)) {
      this.running.delete(name);
    }
    return [n1, n2];
  }

  /** Lets seconds pass. `check` runs after each step of each node. */
  pass(seconds: number, check?: (machine: Machine) => void): void {
    for (let second = 0; second < seconds; second++) {
      this.now += 1_000;
      for (const machine of this.running.values()) {
        machine.clocks.check();
        const noticed = machine.clock.follow();
        if (noticed !== undefined) {
          machine.news.push(`${noticed.type} ${noticed.byMs / hour}`);
        }
        check?.(machine);
      }
    }
  }
}

test('a single node trusts its clock at once, and follows a jump once it has lasted for a minute', () => {
  for (const byMs of [hour, -hour]) {
    const cluster = new Cluster(1);
    const node = cluster.start('n1');
    assert.equal(node.range, [0, 0]);
    node.aheadMs = byMs;
    cluster.pass(60);
    assert.equal(
      [node.news, node.range, node.clocks.wrong.size],
      [[`jumped ${byMs / hour}`], [0, 0], 0],
    );
    cluster.pass(10);
    assert.equal([node.news.slice(1), node.range], [[`followed ${byMs / hour}`], [byMs, byMs]]);
  }
});

test('a clock that is set back and corrected soon changes nothing', () => {
  const cluster = new Cluster(1);
  const node = cluster.start('n1');
  node.aheadMs = -hour;
  cluster.pass(50);
  node.aheadMs = 0;
  cluster.pass(100, ({ range }) => assert.equal(range, [0, 0]));
  assert.equal(node.news, ['jumped -1', 'returned -1']);
});

test('each new jump must last for a minute of its own', () => {
  const cluster = new Cluster(1);
  const node = cluster.start('n1');
  node.aheadMs = hour;
  cluster.pass(50);
  node.aheadMs = 2 * hour;
  cluster.pass(50);
  assert.equal(node.news, ['jumped 1', 'jumped 2']);
  cluster.pass(20);
  assert.equal(node.range, [2 * hour, 2 * hour]);
});

test('the small steps of a time server are followed at once', () => {
  const cluster = new Cluster(1);
  const node = cluster.start('n1');
  for (const aheadMs of [1_500, -400]) {
    node.aheadMs = aheadMs;
    cluster.pass(1);
    assert.equal([node.news, node.range], [[], [aheadMs, aheadMs]]);
  }
});

test('a member never follows a clock that only its own machine has, also while it sees nobody', () => {
  for (const size of [2, 3]) {
    const cluster = new Cluster(size);
    cluster.commitsAlone = true;
    const [n1] = cluster.startAll();
    n1.aheadMs = hour;
    cluster.pass(200);
    for (const { clocks } of cluster.running.values()) {
      assert.equal([...clocks.wrong], [['n1', hour]]);
    }
    for (const name of cluster.names.slice(1)) {
      cluster.running.delete(name);
    }
    cluster.pass(200);
    assert.equal([n1.news, n1.range], [['jumped 1'], [0, 0]]);
  }
});

test('all nodes follow when most machines are set to the same time for a minute, even one after another', () => {
  const cluster = new Cluster(3);
  const [n1, n2, n3] = cluster.startAll();
  n1.aheadMs = -hour;
  cluster.pass(20);
  n2.aheadMs = -hour;
  cluster.pass(40, ({ range }) => assert.equal(range, [0, 0]));
  assert.is(n3.clocks.wrong.size, 0, 'nobody is accused meanwhile');
  cluster.pass(40);
  for (const { range } of [n1, n2, n3]) {
    assert.equal(range, [-hour, -hour]);
  }
  assert.equal([...n1.clocks.wrong], [['n3', hour]]);
});

test('in whatever order three nodes start, the true time stays within the range of each, and all arrive at it', () => {
  for (const wrongMs of [hour, -hour, 55_000, -3_000]) {
    for (const order of ['123', '213', '132']) {
      const cluster = new Cluster(3);
      for (const digit of order) {
        cluster.start(`n${digit}`, digit === '2' ? wrongMs : 0);
        cluster.pass(100, ({ range: [earliest, latest] }) => {
          assert.ok(
            earliest <= 0 && (latest >= 0 || earliest === -never),
            `${order}: ${earliest} to ${latest}`,
          );
        });
      }
      for (const { range, clocks } of cluster.running.values()) {
        assert.equal(
          [range, [...clocks.wrong], clocks.dispute],
          [[0, 0], [['n2', wrongMs]], undefined],
        );
      }
    }
  }
});

test('one clock against one is a dispute that accuses nobody, and ends when the wrong one is set', () => {
  const cluster = new Cluster(3);
  const n1 = cluster.start('n1');
  const n2 = cluster.start('n2', hour);
  cluster.pass(100);
  for (const { range, clocks } of [n1, n2]) {
    assert.equal(
      [range, clocks.wrong.size, clocks.dispute],
      [[0, hour], 0, { nodes: ['n1', 'n2'], byMs: hour }],
    );
  }
  n2.aheadMs = 0;
  cluster.pass(3);
  for (const { range, clock } of [n1, n2]) {
    assert.equal([range, clock.isConfirmed], [[0, 0], true]);
  }
  assert.equal(n1.news, ['clock_disputed', 'clock_undisputed']);
});

test('two confirmed clocks that differ are both unconfirmed and reported, until they agree', () => {
  for (const size of [2, 3, 5]) {
    for (const frozenOne of [0, 1]) {
      const cluster = new Cluster(size);
      const pair = cluster.startPair();
      const frozen = pair[frozenOne]!;
      frozen.frozenMs = 20_000;
      cluster.pass(200, ({ range }) => assert.equal(range, [-20_000, 0]));
      for (const { clock, clocks, news } of pair) {
        assert.equal(
          [clock.isConfirmed, clocks.dispute, clocks.wrong.size, news],
          [false, { nodes: ['n1', 'n2'], byMs: 20_000 }, 0, ['clock_disputed']],
        );
      }

      frozen.aheadMs = 20_000;
      cluster.pass(4);
      for (const { range, clock, clocks } of pair) {
        assert.equal([range, clock.isConfirmed, clocks.dispute], [[0, 0], true, undefined]);
      }
    }
  }
});

test('a third node decides between two confirmed clocks', () => {
  for (const frozenOne of [0, 1]) {
    const cluster = new Cluster(3);
    cluster.startPair()[frozenOne]!.frozenMs = 20_000;
    cluster.pass(10);
    cluster.start('n3');
    cluster.pass(15);
    for (const { range, clock, clocks } of cluster.running.values()) {
      assert.equal(
        [range, clock.isConfirmed, [...clocks.wrong]],
        [[0, 0], true, [[`n${frozenOne + 1}`, -20_000]]],
      );
    }
  }
});

test('a restart of either node does not end a dispute', () => {
  for (const [name, aheadMs] of [
    ['n1', 0],
    ['n2', -20_000],
  ] as const) {
    const cluster = new Cluster(3);
    cluster.startPair()[1].frozenMs = 20_000;
    cluster.pass(10);
    cluster.start(name, aheadMs);
    cluster.pass(100, ({ range }) => assert.equal(range, [-20_000, 0]));
  }
});

test('no node takes the disputed time of a peer that has not noticed the dispute', () => {
  for (const frozenOne of [0, 1]) {
    const cluster = new Cluster(5);
    const pair = cluster.startPair();
    pair[1].staysConfirmed = true;
    pair[frozenOne]!.frozenMs = 20_000;
    cluster.pass(10);
    const n3 = cluster.start('n3', -10_000);
    cluster.pass(100);
    for (const { range, clock, news } of [pair[0], n3]) {
      assert.equal([range, clock.isConfirmed, news], [[-20_000, 0], false, ['clock_disputed']]);
    }
  }
});

test('two nodes of three follow a common jump without a dispute', () => {
  const cluster = new Cluster(3);
  const pair = cluster.startPair();
  for (const machine of pair) {
    machine.aheadMs = hour;
  }
  cluster.pass(100);
  for (const { range, clock, news } of pair) {
    assert.equal(
      [range, clock.isConfirmed, news],
      [[hour, hour], true, ['jumped 1', 'followed 1']],
    );
  }
});

test('a node that is behind keeps dating by the clock of a peer that it has lost', () => {
  const cluster = new Cluster(3);
  cluster.start('n1');
  const n2 = cluster.start('n2', -hour);
  cluster.pass(10);
  cluster.running.delete('n1');
  cluster.pass(200);
  assert.equal(n2.range, [-hour, 0]);
});

test('a node that restarts with a wrong clock takes the time of a single confirmed peer, and of two unconfirmed ones', () => {
  for (const size of [2, 3]) {
    const cluster = new Cluster(size);
    for (const machine of cluster.startAll()) {
      machine.isUnconfirmed = size === 3;
    }
    const n2 = cluster.start('n2', hour);
    cluster.pass(3);
    assert.equal([n2.range, n2.news], [[0, 0], []]);
    cluster.pass(200, ({ range }) => assert.equal(range, [0, 0]));
    n2.aheadMs = 0;
    cluster.pass(2);
    for (const { clocks } of cluster.running.values()) {
      assert.is(clocks.wrong.size, 0);
    }
  }
});

test('a node that can commit alone trusts its clock after a minute of silence, and only until it sees another', () => {
  const cluster = new Cluster(3);
  cluster.commitsAlone = true;
  const n2 = cluster.start('n2', hour);
  cluster.pass(59);
  assert.equal([n2.range, n2.clock.earliest()], [[-never, hour], 0]);
  cluster.pass(1);
  assert.equal(n2.range, [hour, hour]);
  const n1 = cluster.start('n1');
  cluster.pass(10);
  for (const { range } of [n1, n2]) {
    assert.equal(range, [0, hour]);
  }
});

test('two nodes of five that agree have no doubt, although nothing is confirmed', () => {
  const cluster = new Cluster(5);
  const n1 = cluster.start('n1');
  cluster.start('n2', 900);
  cluster.pass(1);
  assert.equal([n1.range, n1.clock.isConfirmed], [[0, 0], false]);
});

test('old heartbeats after a stall neither move the time of a node nor accuse its peers', () => {
  const cluster = new Cluster(3);
  const [n1] = cluster.startAll();
  n1.delayMs = 8_000;
  cluster.pass(2);
  assert.equal(n1.range, [-8_000, 0]);
  n1.delayMs = 0;
  cluster.pass(10);
  assert.equal([n1.range, n1.news, n1.clocks.wrong.size], [[0, 0], [], 0]);
});

test.run();
