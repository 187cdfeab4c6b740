import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { PartitionRecord } from '../../core/cluster/replica/partition-record.ts';
import type { CoordinatorEvent } from '../coordinator.ts';
import { StandaloneCoordinator } from './standalone-coordinator.ts';

/** A coordinator whose asynchronous callbacks run only in `settle`. */
class Rig {
  readonly #planned: (() => void)[] = [];
  readonly events: CoordinatorEvent[] = [];
  readonly coordinator = new StandaloneCoordinator({
    node: 'a',
    partitions: () => 2,
    storedEpochs: new Map([[1, 7]]),
    later: (happen) => this.#planned.push(happen),
  });

  settle(): void {
    for (let next = this.#planned.shift(); next !== undefined; next = this.#planned.shift()) {
      next();
    }
  }

  /** Returns a call's response, and checks that it came asynchronously. */
  ask<T>(call: (callback: (value: T) => void) => void): T {
    const results: T[] = [];
    call((value) => results.push(value));
    assert.is(results.length, 0, 'responded within the call');
    this.settle();
    assert.is(results.length, 1);
    return results[0]!;
  }

  record(partition: number): { version: number; record: PartitionRecord } {
    return this.ask((callback) =>
      this.coordinator.read(partition, true, (versioned) => callback(versioned!)),
    );
  }
}

function registeredRig(): Rig {
  const rig = new Rig();
  rig.coordinator.open((event) => rig.events.push(event));
  const store = { storageId: 's', bootSequence: 3, isNew: false };
  const outcome = rig.ask((callback) => rig.coordinator.register(store, 'nowhere', callback));
  assert.equal(outcome, { type: 'registered', incarnation: 's-3-1' });
  return rig;
}

test('a node alone leads every partition in a leader epoch above the one in its store', () => {
  const rig = registeredRig();
  const records = rig.ask(
    (callback: (records: ReadonlyMap<number, { record: PartitionRecord }>) => void) =>
      rig.coordinator.readAll(callback),
  );
  assert.equal(
    [...records].map(([partition, { record }]) => [partition, record.leader, record.leaderEpoch]),
    [
      [0, 'a', 1],
      [1, 'a', 8],
      [2, 'a', 1],
    ],
  );
  assert.equal(records.get(1)!.record.inSync, [{ node: 'a', storageId: 's' }]);
});

test('a single node gets events for its registration and its watched records', () => {
  const rig = registeredRig();
  rig.coordinator.watch(1);
  rig.coordinator.watch(1);
  assert.is(rig.events.filter(({ type }) => type === 'record').length, 0, 'not within the call');
  rig.settle();
  const recordEvents = rig.events.filter((event) => event.type === 'record');
  assert.is(recordEvents.length, 1);
  assert.is(recordEvents[0]!.partition, 1);
  const nodes = rig.events.find((event) => event.type === 'nodes')!;
  assert.equal([...nodes.nodes.keys()], ['a']);
});

test('a leader that resigns is elected again in the next leader epoch', () => {
  const rig = registeredRig();
  rig.coordinator.watch(1);
  rig.settle();
  const { version, record } = rig.record(1);
  const resigned = { ...record, leader: undefined, leaderIncarnation: undefined, nonce: 'resigns' };
  const proposal = { version, record: resigned, alive: [] };
  assert.is(
    rig.ask((callback) => rig.coordinator.propose(1, proposal, callback)),
    'done',
  );
  assert.is(rig.record(1).record.leader, 'a');
  assert.is(rig.record(1).record.leaderEpoch, record.leaderEpoch + 1);
  const last = rig.events.filter((event) => event.type === 'record').at(-1)!;
  assert.is(last.versioned.record.leaderEpoch, record.leaderEpoch + 1);
});

test('a proposal with a wrong version, a dead process or a controller epoch is refused', () => {
  const rig = registeredRig();
  const { version, record } = rig.record(2);
  const outcome = (of: number, alive: readonly string[], controllerEpoch?: number) =>
    rig.ask((callback) => {
      const living = alive.map((incarnation) => ({ node: 'a', incarnation }));
      rig.coordinator.propose(2, { version: of, record, alive: living }, callback, controllerEpoch);
    });
  assert.is(outcome(version - 1, []), 'refused');
  assert.is(outcome(version, ['s-2-1']), 'refused');
  assert.is(outcome(version, [], 1), 'refused');
  assert.is(outcome(version, ['s-3-1']), 'done');
  const isCurrent = (of: number) =>
    rig.ask((callback) => rig.coordinator.checkVersion(2, of, callback));
  assert.is(isCurrent(version), false);
  assert.is(isCurrent(version + 1), true);
});

test('no event arrives after close', () => {
  const rig = registeredRig();
  rig.coordinator.watch(0);
  const eventCount = rig.events.length;
  rig.coordinator.close();
  rig.settle();
  assert.is(rig.events.length, eventCount);
});

test.run();
