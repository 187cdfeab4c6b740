import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { healthProblemsOf } from '../../../../proto/shared/diagnosis/cluster/node-problems.ts';
import { type Heartbeat, StallAndFlapDetector } from './stall-and-flap-detector.ts';

const checkMs = 100;
const silentMs = 1_800;
const names = ['n1', 'n2', 'n3'];

/** A fault that lasts `forMs` at the start of every `everyMs`. */
const periodic = (forMs: number, everyMs: number) => (now: number) => now % everyMs < forMs;
const never = () => false;

/**
 * Three nodes that exchange heartbeats. Like the real network, it gives a connection up after a
 * silence.
 */
class World {
  now = 0;
  isPaused: (now: number, node: string) => boolean = never;
  isCut: (now: number, link: string) => boolean = never;
  isServing = true;
  /** Whether the nodes are short of CPU during their stalls, and not frozen. */
  isBusy = false;
  readonly watches = new Map(
    names.map((name) => [name, new StallAndFlapDetector(name, checkMs, 0)]),
  );
  /** All health problems that any node has ever known. */
  readonly accused = new Set<string>();
  readonly #heartbeats = new Map(names.map((name) => [name, new Map<string, Heartbeat>()]));

  constructor() {
    this.run(60_000);
  }

  run(ms: number): void {
    for (const end = this.now + ms; this.now < end; this.now += checkMs) {
      const running = names.filter((name) => !this.isPaused(this.now, name));
      for (const name of running) {
        this.#step(name, running);
      }
    }
  }

  restart(name: string): void {
    this.watches.set(name, new StallAndFlapDetector(name, checkMs, this.now));
  }

  problemsAt(name: string): string[] {
    const watch = this.watches.get(name)!;
    const reported = [[name, watch.problems(this.now)] as const, ...watch.peerProblems(this.now)];
    const found = healthProblemsOf(reported.map(([name, problems]) => ({ name, problems })));
    return found.map(({ kind, node, peer, peers = peer }) =>
      [kind, node, peers].filter(Boolean).join(' '),
    );
  }

  #step(name: string, running: readonly string[]): void {
    const { now } = this;
    const received = this.#heartbeats.get(name)!;
    for (const peer of names.filter((other) => other !== name)) {
      const watch = this.watches.get(peer)!;
      const health = { runningMs: watch.runningMs(now), problems: watch.problems(now) };
      const isLinked = running.includes(peer) && !this.isCut(now, [name, peer].sort().join('-'));
      if (now - (received.get(peer)?.heardAt ?? now) > silentMs) {
        received.delete(peer);
      } else if (isLinked) {
        received.set(peer, { heardAt: now, health });
      }
    }
    this.watches
      .get(name)!
      .check(received, { isServing: this.isServing, runnableMs: this.isBusy ? now : 0 }, now);
    for (const problem of this.problemsAt(name)) {
      this.accused.add(problem);
    }
  }
}

/** Fails unless every node knows exactly this health problem at each moment of a minute. */
function expectSteady(world: World, wanted: string): void {
  for (let ms = 0; ms < 60_000; ms += 500) {
    world.run(500);
    for (const name of names.filter((name) => !world.isPaused(world.now - checkMs, name))) {
      assert.equal(world.problemsAt(name), [wanted], `${name} at ${world.now}`);
    }
  }
}

for (const [forMs, everyMs, foundMs] of [
  [2_000, 6_000, 21_000],
  [1_200, 3_000, 20_000],
  [5_000, 30_000, 66_000],
  [20_000, 60_000, 141_000],
] as const) {
  test(`a node that stalls for ${forMs} ms of every ${everyMs} is named by all nodes, and its links are not`, () => {
    const world = new World();
    world.isPaused = (now, node) => node === 'n3' && periodic(forMs, everyMs)(now);
    world.run(foundMs);
    expectSteady(world, 'node_pauses n3');
    assert.equal([...world.accused], ['node_pauses n3']);
  });
}

test('a node that is short of CPU is named if the others are not', () => {
  const world = new World();
  world.isBusy = true;
  world.run(checkMs);
  world.isPaused = (now, node) => node === 'n3' && periodic(2_000, 6_000)(now);
  world.run(21_000);
  expectSteady(world, 'node_pauses n3');
});

test('a link that comes and goes is named by all nodes, also while it is down', () => {
  const world = new World();
  world.isCut = (now, link) => link === 'n1-n3' && periodic(3_000, 6_000)(now);
  world.run(16_000);
  expectSteady(world, 'link_flaps n1 n3');
  assert.equal([...world.accused], ['link_flaps n1 n3']);
});

test('a node is named alone if all its links come and go', () => {
  const world = new World();
  world.isCut = (now, link) => link.includes('n2') && periodic(3_000, 6_000)(now);
  world.run(16_000);
  expectSteady(world, 'link_flaps n2 n1 and n3');
});

test('a series ends 15 s after its last outage, and one more outage does not revive it', () => {
  const world = new World();
  world.isPaused = (now, node) => node === 'n3' && periodic(2_000, 6_000)(now) && now < 120_000;
  world.run(73_000);
  assert.equal(world.problemsAt('n1'), []);
  world.isPaused = (now, node) => node === 'n3' && now < 135_000;
  world.run(3_000);
  assert.equal(world.problemsAt('n1'), []);
});

test('a node that stays silent is no longer expected back, and its problems are forgotten', () => {
  const world = new World();
  world.isPaused = (now, node) => node === 'n3' && (periodic(2_000, 6_000)(now) || now >= 120_000);
  world.run(63_000);
  assert.ok(world.watches.get('n1')!.isIntermittent('n3', world.now));
  assert.not(world.watches.get('n1')!.isIntermittent('n2', world.now));
  world.run(8_000);
  assert.not(world.watches.get('n1')!.isIntermittent('n3', world.now));
  assert.equal(world.problemsAt('n1'), []);
});

const harmless: Readonly<Record<string, (world: World) => void>> = {
  'each node stalls for 2 s of every 20'(world) {
    world.isPaused = (now, node) => periodic(2_000, 20_000)(now + 5_000 * names.indexOf(node));
  },
  'all nodes are short of CPU, and stall for 2 s of every 6'(world) {
    world.isBusy = true;
    world.run(checkMs);
    world.isPaused = (now, node) => periodic(2_000, 6_000)(now + 2_000 * names.indexOf(node));
  },
  'a node stalls for half a second all the time'(world) {
    world.isPaused = (now, node) => node === 'n1' && periodic(500, 1_000)(now);
  },
  'a node is frozen twice for a minute'(world) {
    world.isPaused = (now, node) =>
      node === 'n1' && periodic(60_000, 70_000)(now - 60_000) && now < 200_000;
  },
  'a node stalls again and again while it starts'(world) {
    world.isServing = false;
    world.isPaused = (now, node) => node === 'n1' && periodic(2_000, 3_000)(now);
  },
  'a node is restarted again and again'(world) {
    for (let round = 0; round < 10; round++) {
      world.isPaused = (_, node) => node === 'n2';
      world.run(4_000);
      world.restart('n2');
      world.isPaused = never;
      world.run(6_000);
    }
  },
};

for (const [name, stage] of Object.entries(harmless)) {
  test(`nobody is accused if ${name}`, () => {
    const world = new World();
    stage(world);
    world.run(200_000);
    assert.equal([...world.accused], []);
  });
}

test.run();
