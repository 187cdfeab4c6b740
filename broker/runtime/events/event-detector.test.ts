import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { RegisteredNode } from '../../coordinator/coordinator.ts';
import type { VersionedRecord } from '../../core/cluster/replica/partition-record.ts';
import { type ClusterState, EventDetector, type LocalNodeState } from './event-detector.ts';
import { EventLog } from './event-log.ts';

const quiet: LocalNodeState = {
  isCoordinatorReachable: true,
  isStoreUnavailable: false,
  isDiskFull: false,
  freeBytes: 2 ** 40,
  refusing: 0,
  isLeader: true,
  fetched: 0,
  fetching: 0,
  miscounted: [],
};

const registered = (name: string, run = 1): [string, RegisteredNode] => [
  name,
  { incarnation: `${name}-${run}-1`, storageId: name, address: '', isDraining: false },
];

function ledBy(
  leader: string,
  inSync: readonly string[],
  replicas = ['n1', 'n2', 'n3'],
): VersionedRecord {
  const members = inSync.map((node) => ({ node, storageId: node }));
  const record = {
    leader,
    leaderIncarnation: `${leader}-1-1`,
    leaderEpoch: 1,
    inSync: members,
    replicas,
  } as const;
  const rest = { target: undefined, minInSync: 2, minInSyncWanted: 2, nonce: '' };
  return { version: 1, record: { ...record, ...rest } };
}

const evenlyLed = () => new Map([1, 2, 3].map((id) => [id, ledBy(`n${id}`, ['n1', 'n2', 'n3'])]));

/** Collects the events of n1, the controller of three nodes, while the test changes their state. */
class Story {
  own = quiet;
  isLinkToBlame = false;
  state: ClusterState = {
    nodes: new Map(['n1', 'n2', 'n3'].map((name) => registered(name))),
    connected: new Set(['n2', 'n3']),
    stopped: new Set(),
    seat: { node: 'n1', incarnation: 'n1-1-1', controllerEpoch: 1 },
    records: evenlyLed(),
    firstRecords: evenlyLed(),
  };
  readonly #events = new EventLog('n1', { now: () => 0 });
  readonly #watch = new EventDetector('n1', this.#events);
  #now = 0;
  #read = this.#events.since();

  constructor() {
    this.pass(5_000);
  }

  freeze(ms: number): void {
    this.#now += ms;
  }

  /** Lets time pass, and returns the texts of the new events. */
  pass(ms: number): string[] {
    for (const until = this.#now + ms; this.#now < until; this.#now += 250) {
      this.#watch.tick(
        this.#now,
        () => this.own,
        () => this.state,
        () => this.isLinkToBlame,
      );
    }
    this.#read = this.#events.since(this.#read);
    return this.#read.events.map(({ text }) => text);
  }
}

test('a cluster in which nothing happens reports nothing', () => {
  assert.equal(new Story().pass(60_000), []);
});

test('trouble of the node itself is reported once when it begins and once when it is over', () => {
  const story = new Story();
  story.own = {
    ...quiet,
    isCoordinatorReachable: false,
    isStoreUnavailable: true,
    isDiskFull: true,
    freeBytes: 2 ** 25,
    refusing: 7,
  };
  assert.equal(
    story.pass(30_000).map((text) => text.split('.')[0]),
    [
      'ZooKeeper is unreachable',
      'The store does not respond',
      'The disk is full: 32 MiB are free',
      'Partitions that refuse sends: 7',
    ],
  );
  story.own = quiet;
  assert.equal(story.pass(30_000), [
    'ZooKeeper responds again, after 30 s.',
    'The store responds again, after 30 s.',
    'The disk has space again: 1048576 MiB are free.',
    'All partitions that this node leads accept sends again.',
  ]);
});

test('a node that is killed and comes back is followed until its replicas are in sync, and an election is one line', () => {
  const story = new Story();
  const whole = story.state;
  story.state = { ...whole, connected: new Set(['n2']) };
  assert.equal(story.pass(3_000), ['Node n3 is down: it does not respond.']);
  const without = new Map(
    [1, 2, 3].map((id) => [id, ledBy(id === 3 ? 'n1' : `n${id}`, ['n1', 'n2'])]),
  );
  story.state = { ...story.state, records: without };
  assert.equal(story.pass(3_000), [
    'Partitions with a new leader: 1. Partitions that each node leads now: n1 2, n2 1.',
  ]);
  story.state = {
    ...whole,
    nodes: new Map([...whole.nodes, registered('n3', 2)]),
    records: without,
  };
  assert.equal(story.pass(3_000), [
    'Node n3 has joined the cluster.',
    'Node n3 is catching up. Partitions where its replica lags: 3.',
  ]);
  story.state = { ...story.state, records: whole.records };
  assert.equal(story.pass(3_000), [
    'Partitions with a new leader: 1. Partitions that each node leads now: n1 1, n2 1, n3 1.',
    'Node n3 has caught up: all its replicas are in sync.',
  ]);
});

test('a lagging node has not caught up because its replicas move away', () => {
  const story = new Story();
  const setAll = (versioned: (leader: string) => VersionedRecord) => {
    const records = new Map([1, 2].map((id) => [id, versioned(`n${id}`)]));
    story.state = { ...story.state, records };
    return story.pass(3_000);
  };
  const lagging = (leader: string) => ledBy(leader, ['n1', 'n2']);
  const moving = (leader: string) => {
    const { version, record } = lagging(leader);
    return { version, record: { ...record, target: ['n1', 'n2'] } };
  };

  assert.equal(setAll(lagging), ['Node n3 is catching up. Partitions where its replica lags: 2.']);
  assert.equal(setAll(moving), ['Replicas are moving to other nodes.']);
  const moved = setAll((leader) => ledBy(leader, ['n1', 'n2'], ['n1', 'n2']));
  assert.not.match(moved.join(), 'caught up');
});

test('a node that stops on purpose is not called down', () => {
  const story = new Story();
  const { nodes } = story.state;
  story.state = {
    ...story.state,
    nodes: new Map([...nodes].slice(0, 2)),
    connected: new Set(['n2']),
  };
  story.state = { ...story.state, stopped: new Set(['n3']) };
  assert.equal(story.pass(3_000), ['Node n3 has stopped.']);
});

test('a node whose session with ZooKeeper ends is not said to have stopped', () => {
  const story = new Story();
  const { nodes } = story.state;
  story.state = {
    ...story.state,
    nodes: new Map([...nodes].slice(0, 2)),
    connected: new Set(['n2']),
  };
  assert.match(story.pass(3_000).join(), /^Node n3 has lost its ZooKeeper session\./);
});

test('a node that has lost its partitions does not say that they accept sends', () => {
  const story = new Story();
  story.own = { ...quiet, refusing: 7 };
  story.pass(10_000);
  story.own = { ...quiet, isLeader: false };
  assert.equal(story.pass(10_000), [
    'This node no longer leads the partitions that refused sends.',
  ]);
});

test('a node that does not respond for a moment, or has a new session with ZooKeeper, is no news', () => {
  const story = new Story();
  const { nodes, connected } = story.state;
  story.state = { ...story.state, connected: new Set(['n2']) };
  assert.equal(story.pass(500), []);
  const renewed = { ...nodes.get('n3')!, incarnation: 'n3-1-2' };
  story.state = { ...story.state, connected, nodes: new Map([...nodes, ['n3', renewed]]) };
  assert.equal(story.pass(5_000), []);
});

test('partitions that nobody can lead are reported after the time that an election takes', () => {
  const story = new Story();
  const { record } = ledBy('n3', ['n3']);
  const records = new Map([
    ...story.state.records!,
    [3, { version: 2, record: { ...record, leader: undefined } }],
  ]);
  story.state = { ...story.state, records: records as ClusterState['records'] };
  assert.equal(story.pass(4_000), [
    'Node n1 is catching up. Partitions where its replica lags: 1.',
    'Node n2 is catching up. Partitions where its replica lags: 1.',
  ]);
  assert.match(story.pass(3_000).join(), /^Partitions without a leader: 1\. /);
});

test('a node that was frozen reports its own pause, and only the trouble that outlasts it', () => {
  const story = new Story();
  story.freeze(20_000);
  story.own = { ...quiet, isStoreUnavailable: true, isCoordinatorReachable: false };
  story.state = { ...story.state, connected: new Set() };
  assert.equal(story.pass(2_000), [
    'This node did not run for 20 s: it was frozen, or its machine is overloaded.',
  ]);
  story.own = quiet;
  story.state = { ...story.state, connected: new Set(['n2']) };
  assert.equal(story.pass(5_000), ['Node n3 is down: it does not respond.']);
});

test('a new controller reports the elections that it held before its first comparison', () => {
  const story = new Story();
  const records = evenlyLed().set(3, ledBy('n1', ['n1', 'n2', 'n3']));
  story.state = { ...story.state, firstRecords: evenlyLed(), records };
  assert.match(story.pass(3_000).join(), /^Partitions with a new leader: 1\. /);
});

test('the controller is reported only when it is another node than before', () => {
  const story = new Story();
  story.state = { ...story.state, seat: { node: 'n1', incarnation: 'n1-1-2', controllerEpoch: 2 } };
  assert.equal(story.pass(1_000), []);
  story.state = { ...story.state, seat: { node: 'n2', incarnation: 'n2-1-1', controllerEpoch: 3 } };
  assert.match(story.pass(1_000).join(), /^Node n2 is the controller now/);
});

test('a peer behind a broken link is not called down', () => {
  const story = new Story();
  story.isLinkToBlame = true;
  story.state = { ...story.state, connected: new Set(['n2']) };
  assert.equal(story.pass(10_000), []);
  story.isLinkToBlame = false;
  assert.equal(story.pass(3_000), ['Node n3 is down: it does not respond.']);
});

test.run();
