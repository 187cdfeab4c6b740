import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PeerClock } from './compare-clocks.ts';
import { NodeClock } from './node-clock.ts';

const hour = 3_600_000;
const start = 1_700_000_000_000;

/** A node on a machine whose clock the test can set. */
class Machine {
  steadyNow = start;
  aheadMs = 0;
  readonly clock = new NodeClock({
    date: () => this.steadyNow + this.aheadMs,
    steady: () => this.steadyNow,
    every: () => () => {},
  });

  /** Lets seconds pass. Returns the clock's news, and how far the node's date has been set in total. */
  pass(seconds: number, peers: () => readonly PeerClock[] = () => []): [string[], number] {
    const news: string[] = [];
    for (let second = 0; second < seconds; second++) {
      this.steadyNow += 1_000;
      const noticed = this.clock.follow(peers());
      if (noticed !== undefined) news.push(`${noticed.type} ${noticed.byMs / hour}`);
    }
    return [news, this.clock.now() - this.steadyNow];
  }

  /** Peers whose machine clocks are ahead. Each uses either its original date or its machine's. */
  peers(...machines: readonly { readonly aheadMs: number; readonly hasFollowed?: boolean }[]) {
    return () =>
      machines.map(({ aheadMs, hasFollowed }) => ({
        clockLeadMs: (hasFollowed ? aheadMs : 0) - this.clock.setBy,
        machineLeadMs: aheadMs - this.clock.setBy,
      }));
  }
}

test('a node alone follows a clock that was set once it has stayed so for a minute', () => {
  for (const byMs of [hour, -hour]) {
    const machine = new Machine();
    machine.aheadMs = byMs;
    assert.equal(machine.pass(60), [[`jumped ${byMs / hour}`], 0]);
    assert.equal(machine.pass(10), [[`followed ${byMs / hour}`], byMs]);
    assert.is(machine.clock.setBy, byMs);
  }
});

test('a clock that is set back and corrected soon changes nothing', () => {
  const machine = new Machine();
  machine.aheadMs = -hour;
  assert.equal(machine.pass(50), [['jumped -1'], 0]);
  machine.aheadMs = 0;
  assert.equal(machine.pass(100), [['returned -1'], 0]);
});

test('each new jump must last for a minute of its own', () => {
  const machine = new Machine();
  machine.aheadMs = hour;
  machine.pass(50);
  machine.aheadMs = 2 * hour;
  assert.equal(machine.pass(50), [['jumped 2'], 0]);
  assert.equal(machine.pass(20), [['followed 2'], 2 * hour]);
});

test('the small steps of a time server are followed at once', () => {
  const machine = new Machine();
  machine.aheadMs = 1_500;
  assert.equal(machine.pass(1), [[], 1_500]);
  machine.aheadMs = -400;
  assert.equal(machine.pass(1), [[], -400]);
});

test('a node among others never follows a clock that only its own machine has', () => {
  for (const others of [[{ aheadMs: 0 }], [{ aheadMs: 0 }, { aheadMs: 0 }]]) {
    const machine = new Machine();
    machine.aheadMs = hour;
    assert.equal(machine.pass(1_000, machine.peers(...others)), [['jumped 1'], 0]);
  }
});

test('nodes follow when the clocks of most machines are set to the same time, for a minute', () => {
  const machine = new Machine();
  machine.aheadMs = -hour;
  const peers = machine.peers({ aheadMs: -hour }, { aheadMs: 0 });
  assert.equal(machine.pass(60, peers), [['jumped -1'], 0]);
  assert.equal(machine.pass(10, peers), [['followed -1'], -hour]);
});

test('a node that was suspended takes the time of the others at once', () => {
  const machine = new Machine();
  machine.aheadMs = hour;
  const others = { aheadMs: hour, hasFollowed: true };
  assert.equal(machine.pass(2, machine.peers(others, others)), [['jumped 1', 'followed 1'], hour]);
});

test.run();
