import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import type { Coordinator } from '../coordinator.ts';
import { ContractProcess, sampleCluster, sampleRecord, type Until } from './contract-process.ts';

/** Coordinators of one cluster, one for each process. */
interface ContractCluster {
  readonly until: Until;
  /** Creates a coordinator without opening it. */
  connect(node: string): Coordinator;
  /** Expires a coordinator's session from outside. It can reconnect after `between` has run. */
  expire(coordinator: Coordinator, between?: () => Promise<void>): Promise<void>;
}

export interface CoordinatorKind {
  /** Runs `body` with a new, empty cluster. */
  withCluster(body: (cluster: ContractCluster) => Promise<void>): Promise<void>;
}

type Test = (name: string, body: () => Promise<void>) => void;
type Start = (node: string) => ContractProcess;
type Sentence = (tools: ContractCluster & { start: Start }) => Promise<void>;

/** Defines the tests that every coordinator of several nodes must pass. */
export function testCoordinatorContract(test: Test, kind: CoordinatorKind): void {
  for (const [name, body] of sentences()) {
    test(name, () =>
      kind.withCluster((cluster) => {
        const start = (node: string) =>
          new ContractProcess(node, cluster.connect(node), cluster.until).open();
        return body({ ...cluster, start });
      }),
    );
  }
}

/** The number of tests in the contract. */
export const contractTestCount = (): number => sentences().length;

function sentences(): readonly (readonly [string, Sentence])[] {
  return [...registration, ...nodeLimit, ...changes, ...news, ...sessions];
}

const registration: readonly (readonly [string, Sentence])[] = [
  [
    'a new node registers with its first incarnation, and all nodes see it',
    async ({ start, until }) => {
      const a = start('a');
      const b = start('b');
      assert.is(await a.join(), 'store-of-a-1-1');
      await b.join();
      for (const process of [a, b]) {
        await until(
          'both are seen',
          () => process.sees('a') !== undefined && process.sees('b') !== undefined,
        );
        assert.equal(process.sees('a'), {
          incarnation: 'store-of-a-1-1',
          storageId: 'store-of-a',
          address: 'a:7000',
          isDraining: false,
        });
        assert.equal(process.events[0], { type: 'session', state: 'reachable' });
      }
    },
  ],
  [
    'a node that closes is gone at once',
    async ({ start, until }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await b.join();
      await until('b is seen', () => a.sees('b') !== undefined);
      b.coordinator.close();
      await until('b is gone', () => a.sees('b') === undefined);
      assert.ok(a.sees('a'));
    },
  ],
  [
    'a store that is older than the registered one needs a new storage id, and nothing was changed',
    async ({ start }) => {
      const first = start('a');
      await first.register({ storageId: 's', bootSequence: 3, boots: ['x', 'y'], isNew: false });
      first.coordinator.close();
      const second = start('a');
      for (const [store, reason] of [
        [
          { storageId: 'other', bootSequence: 9, isNew: false },
          /registered with store s, and this is other/,
        ],
        [{ storageId: 's', bootSequence: 3, isNew: false }, /opened 3 times/],
        [
          { storageId: 's', bootSequence: 9, boots: ['x', 'z'], isNew: false },
          /knows nothing of process y/,
        ],
      ] as const) {
        const outcome = await second.register(store);
        assert.is(outcome.type, 'newStorageId');
        assert.match(outcome.type === 'newStorageId' ? outcome.reason : '', reason);
      }
      const outcome = await second.register({
        storageId: 's',
        bootSequence: 4,
        boots: ['x', 'y', 'z'],
        isNew: false,
      });
      assert.equal(outcome, { type: 'registered', incarnation: 's-4-1' });
    },
  ],
  [
    'a store that is registered under another name is refused, and nothing was changed',
    async ({ start }) => {
      const first = start('a');
      const other = start('b');
      await first.register({ storageId: 's', bootSequence: 3, isNew: false });
      await other.register({ storageId: 't', bootSequence: 1, isNew: false });
      first.coordinator.close();
      other.coordinator.close();
      const store = { storageId: 's', bootSequence: 4, isNew: false };
      assert.equal(await start('b').register(store), { type: 'foreignStore', node: 'a' });
      assert.equal(await start('a').register(store), { type: 'registered', incarnation: 's-4-1' });
    },
  ],
  [
    'a node with a new storage id is registered, whatever store it had before',
    async ({ start }) => {
      const first = start('a');
      await first.register({ storageId: 's', bootSequence: 3, isNew: false });
      first.coordinator.close();
      const outcome = await start('a').register({
        storageId: 'fresh',
        bootSequence: 1,
        isNew: true,
      });
      assert.equal(outcome, { type: 'registered', incarnation: 'fresh-1-1' });
    },
  ],
  [
    'a store that was marked as failed is never trusted again',
    async ({ start }) => {
      const first = start('a');
      await first.register({ storageId: 's', bootSequence: 1, isNew: false });
      await first.ask<void>('it is given up', (callback) =>
        first.coordinator.poison('s', () => callback()),
      );
      first.coordinator.close();
      const outcome = await start('a').register({ storageId: 's', bootSequence: 2, isNew: false });
      assert.equal(outcome, {
        type: 'newStorageId',
        reason: 'the store was given up after its disk failed',
      });
    },
  ],
  [
    'only the registered store can be marked as failed',
    async ({ start }) => {
      const first = start('a');
      await first.register({ storageId: 's', bootSequence: 1, isNew: false });
      await first.ask<void>('it gets a response', (callback) =>
        first.coordinator.poison('another', () => callback()),
      );
      first.coordinator.close();
      const outcome = await start('a').register({ storageId: 's', bootSequence: 2, isNew: false });
      assert.is(outcome.type, 'registered');
    },
  ],
  [
    'a node name is taken while a process with another store uses it',
    async ({ start, until }) => {
      const first = start('a');
      const second = start('a');
      const third = start('b');
      await first.join('s');
      await third.join();
      await until('it is seen', () => third.sees('a') !== undefined);
      const store = { storageId: 'fresh', bootSequence: 1, isNew: true };
      const outcome = await second.register(store);
      assert.is(outcome.type, 'taken');
      assert.is(outcome.type === 'taken' && outcome.by.incarnation, 's-1-1');
      first.coordinator.close();
      await until('it is gone', () => third.sees('a') === undefined);
      assert.equal(await second.register(store), { type: 'registered', incarnation: 'fresh-1-1' });
    },
  ],
  [
    'a restarted node replaces its earlier process at once',
    async ({ start, until }) => {
      const first = start('a');
      const second = start('a');
      const third = start('b');
      const before = await first.join('s');
      await third.join();
      const outcome = await second.register({ storageId: 's', bootSequence: 2, isNew: false });
      assert.equal(outcome, { type: 'registered', incarnation: 's-2-1' });
      await until('the new one is seen', () => third.sees('a')?.incarnation === 's-2-1');
      assert.is(await third.propose(1, 0, {}, { alive: { a: before } }), 'refused');
      assert.is(await third.propose(1, 0, {}, { alive: { a: 's-2-1' } }), 'done');
    },
  ],
  [
    'a drain lasts until it is cancelled, also across a restart',
    async ({ start, until }) => {
      const first = start('a');
      const b = start('b');
      await first.join();
      await b.join();
      assert.is(await b.setDraining('a', true), 'done');
      await until('it drains', () => b.sees('a')?.isDraining === true);
      first.coordinator.close();
      await until('it is gone', () => b.sees('a') === undefined);
      assert.equal([...b.last('nodes')!.absent!], [['a', { isDraining: true }]]);
      await start('a').register({ storageId: 'store-of-a', bootSequence: 2, isNew: false });
      await until('it is back', () => b.sees('a') !== undefined);
      assert.is(b.sees('a')!.isDraining, true);
      assert.is(await b.setDraining('a', false), 'done');
      await until('it drains no more', () => b.sees('a')?.isDraining === false);
    },
  ],
];

const nodeLimit: readonly (readonly [string, Sentence])[] = [
  [
    'only one of three new nodes gets the last slot, and the others leave no trace',
    async ({ start }) => {
      const a = start('a');
      const rivals = ['b', 'c', 'd'].map(start);
      await a.join();
      await a.addDownNodes(limits.nodesMax - 2);

      const outcomes = await Promise.all(rivals.map((rival) => rival.tryToJoin()));
      assert.equal(outcomes.toSorted(), ['full', 'full', 'registered']);
      const { stores } = await a.inspect();
      assert.is(rivals.filter(({ node }) => stores.has(node)).length, 1);
    },
  ],
  [
    'a node frees its slot once it is drained and stopped, and can still rejoin a full cluster',
    async ({ start, until }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await a.addDownNodes(limits.nodesMax - 1);
      await a.setDraining('a', true);
      assert.is(await b.tryToJoin(), 'full');

      a.coordinator.close();
      await until('a is gone', () => b.last('nodes')?.absent?.has('a') === true);
      assert.is(await b.tryToJoin(), 'registered');
      assert.is(await start('a').tryToJoin(), 'registered');
      assert.is(await start('down-0').tryToJoin(), 'registered');
    },
  ],
];

const changes: readonly (readonly [string, Sentence])[] = [
  [
    'a cluster is made once, with all its records or none of them',
    async ({ start }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await b.join();
      assert.is(await a.readCluster(), undefined);
      const records = new Map(
        [0, 1, 2, 3].map((partition) => [partition, sampleRecord({ leaderEpoch: partition })]),
      );
      assert.is(await a.create(sampleCluster, records), 'done');
      assert.is(
        await b.create({ ...sampleCluster, id: 'c2' }, new Map([[9, sampleRecord()]])),
        'refused',
      );
      assert.equal(await b.readCluster(), sampleCluster);
      const all = await a.readAll();
      assert.equal([...all.keys()].sort(), [0, 1, 2, 3]);
      assert.equal(all.get(3), { version: 1, record: sampleRecord({ leaderEpoch: 3 }) });
      assert.is(await b.read(9), undefined);
    },
  ],
  [
    'the replication factor rises and never falls, and every process learns of it, also after a new session',
    async ({ start, until, expire }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await b.join();
      const raise = (replicationFactor: number) =>
        a.ask('it is raised', (callback) =>
          a.coordinator.raiseReplicationFactor!(replicationFactor, callback),
        );
      const learnsOf = (replicationFactor: number) =>
        until('b learns of it', () => b.last('cluster')?.cluster.copies === replicationFactor);
      assert.is(await raise(2), 'refused');
      await a.create({ ...sampleCluster, copies: 1, minInSync: 1 }, new Map());
      assert.is(await raise(2), 'done');
      await learnsOf(2);
      await expire(b.coordinator, async () => assert.is(await raise(3), 'done'));
      await learnsOf(3);
      assert.is(await raise(1), 'done');
      assert.equal(await b.readCluster(), sampleCluster);
    },
  ],
  [
    'a record is made only where there is none',
    async ({ start }) => {
      const a = start('a');
      await a.join();
      assert.is(await a.propose(1, 3, {}), 'refused');
      assert.is(await a.propose(1, 0, { nonce: 'made' }), 'done');
      assert.is(await a.propose(1, 0, { nonce: 'again' }), 'refused');
      assert.equal(await a.read(1), { version: 1, record: sampleRecord({ nonce: 'made' }) });
    },
  ],
  [
    'a record changes only if the proposal has its current version',
    async ({ start }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await b.join();
      await a.propose(1, 0, {});
      for (const version of [1, 2, 3]) {
        assert.is(await a.propose(1, version, { leaderEpoch: version }), 'done');
        for (const stale of [0, 1, version]) {
          assert.is(await b.propose(1, stale, { nonce: 'stale' }), 'refused');
        }
        assert.is(await b.propose(1, version + 2, { nonce: 'ahead' }), 'refused');
        assert.equal(await b.read(1), {
          version: version + 1,
          record: sampleRecord({ leaderEpoch: version }),
        });
      }
    },
  ],
  [
    'a record keeps all its fields, and absent ones stay absent',
    async ({ start }) => {
      const a = start('a');
      await a.join();
      const change = {
        leader: undefined,
        leaderIncarnation: undefined,
        target: ['c', 'd'],
        inSync: [
          { node: 'a', storageId: 'x' },
          { node: 'a', storageId: 'y' },
        ],
      };
      await a.propose(1, 0, change);
      assert.equal((await a.read(1))?.record, sampleRecord(change));
      await a.propose(2, 0, {});
      assert.equal((await a.read(2))?.record, sampleRecord());
    },
  ],
  [
    'a proposal is refused when a process that it requires is dead',
    async ({ start, until }) => {
      const a = start('a');
      const b = start('b');
      const alive = { a: await a.join(), b: await b.join() };
      assert.is(await a.propose(1, 0, {}, { alive }), 'done');
      assert.is(await a.propose(1, 1, {}, { alive: { ...alive, b: 'store-of-b-1-2' } }), 'refused');
      await until('b is seen', () => a.sees('b') !== undefined);
      b.coordinator.close();
      await until('b is gone', () => a.sees('b') === undefined);
      assert.is(await a.propose(1, 1, {}, { alive }), 'refused');
      assert.is(await a.propose(1, 1, {}, { alive: { a: alive.a } }), 'done');
    },
  ],
  [
    'a proposal of a replaced controller is refused',
    async ({ start, until }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await until('a has the seat', () => a.last('controller')?.seat?.node === 'a');
      const { controllerEpoch } = a.last('controller')!.seat!;
      assert.is(await a.propose(1, 0, {}, { controllerEpoch }), 'done');
      await b.join();
      a.coordinator.close();
      await until('b has the seat', () => b.last('controller')?.seat?.node === 'b');
      assert.is(await b.propose(1, 1, {}, { controllerEpoch }), 'refused');
      const now = b.last('controller')!.seat!.controllerEpoch;
      assert.ok(now > controllerEpoch);
      assert.is(await b.propose(1, 1, {}, { controllerEpoch: now }), 'done');
    },
  ],
  [
    'a check says whether a record has this version',
    async ({ start }) => {
      const a = start('a');
      await a.join();
      assert.is(await a.checkVersion(1, 0), false);
      assert.is(await a.checkVersion(1, 1), false);
      await a.propose(1, 0, {});
      assert.is(await a.checkVersion(1, 1), true);
      await a.propose(1, 1, {});
      assert.equal([await a.checkVersion(1, 1), await a.checkVersion(1, 2)], [false, true]);
    },
  ],
];

const news: readonly (readonly [string, Sentence])[] = [
  [
    'a watched record is reported at once and after each change',
    async ({ start, until }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await b.join();
      await a.propose(1, 0, {});
      b.coordinator.watch(1);
      b.coordinator.watch(1);
      await until('it is notified', () => b.versions(1).length > 0);
      for (const version of [1, 2, 3]) {
        await a.propose(1, version, { nonce: `${version}` });
        await until('the change is reported', () => b.versions(1).at(-1) === version + 1);
      }
      assert.equal(b.last('record')!.versioned.record, sampleRecord({ nonce: '3' }));
      assert.equal(b.versions(1), [1, 2, 3, 4]);
    },
  ],
  [
    'a watch on a missing record reports its creation',
    async ({ start, until }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await b.join();
      b.coordinator.watch(1);
      await until(
        'it has learned of both',
        () => b.sees('a') !== undefined && b.sees('b') !== undefined,
      );
      assert.equal(b.versions(1), []);
      await a.propose(1, 0, {});
      await until('it is notified', () => b.versions(1).length > 0);
    },
  ],
  [
    'a node without a replica gets an event when replicas move, but not for other changes',
    async ({ start, until }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await b.join();
      await until(
        'b has begun',
        () => b.eventsOf('placement').length > 0 && b.sees('a') !== undefined,
      );
      const placements = () => b.eventsOf('placement').length;
      let before = placements();
      await a.propose(1, 0, {});
      await until('the record is reported', () => placements() > before);
      before = placements();
      await a.propose(1, 1, { nonce: 'no move' });
      await a.setDraining('a', true);
      await until('what came after it is reported', () => b.sees('a')?.isDraining === true);
      assert.is(placements(), before);
      await a.propose(1, 2, { nonce: 'a move', replicas: ['a', 'b', 'c'] });
      await until('the move is reported', () => placements() > before);
    },
  ],
  [
    'the placement has every record that was changed or created, and the others are not read again',
    async ({ start }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await a.create(sampleCluster, new Map([0, 1, 2].map((one) => [one, sampleRecord()])));
      const first = await b.readPlacement();

      for (const version of [1, 2]) {
        await a.propose(1, version, { replicas: ['a', `n${version}`] });
        await a.propose(2, version, { nonce: 'no move' });
        await a.propose(2 + version, 0, {});
        const later = await b.readPlacement();
        assert.equal([...later], [...(await a.readAll())]);
        assert.is(later.get(0), first.get(0));
      }
    },
  ],
  [
    'there is one controller at a time, and each has a higher epoch',
    async ({ start, until }) => {
      const processes = ['a', 'b', 'c'].map(start);
      for (const process of processes) {
        await process.join();
      }
      let epoch = 0;
      for (let left = processes; left.length > 0;) {
        const seats = () => left.map((process) => process.last('controller')?.seat);
        await until('all agree on a new seat', () =>
          seats().every(
            (seat) =>
              seat !== undefined && seat.controllerEpoch > epoch && seat.node === seats()[0]?.node,
          ),
        );
        const seat = seats()[0]!;
        epoch = seat.controllerEpoch;
        assert.is(seat.incarnation, `store-of-${seat.node}-1-1`);
        left.find(({ node }) => node === seat.node)!.coordinator.close();
        left = left.filter(({ node }) => node !== seat.node);
      }
    },
  ],
  [
    'a live controller can be replaced once, and its proposals are then refused',
    async ({ start, until }) => {
      const a = start('a');
      const b = start('b');
      const c = start('c');
      await a.join();
      const seatOf = (process: ContractProcess) => process.last('controller')?.seat;
      await until('a has the seat', () => seatOf(a)?.node === 'a');
      await b.join();
      await c.join();
      const { controllerEpoch } = seatOf(a)!;
      b.coordinator.replaceController(controllerEpoch);
      for (const each of [a, b, c]) {
        await until('b has it', () => seatOf(each)?.node === 'b');
      }
      assert.is(await a.propose(1, 0, {}, { controllerEpoch }), 'refused');
      c.coordinator.replaceController(controllerEpoch);
      assert.is(await c.propose(1, 0, {}, { controllerEpoch: controllerEpoch + 1 }), 'done');
      assert.equal(
        [a, b, c].map((each) => seatOf(each)?.node),
        ['b', 'b', 'b'],
      );
    },
  ],
  [
    'no event or response arrives after close',
    async ({ start, until }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await b.join();
      await until('a is seen', () => b.sees('a') !== undefined);
      a.coordinator.watch(1);
      let responseCount = 0;
      a.coordinator.read(1, true, () => {
        responseCount += 1;
      });
      const eventCount = a.events.length;
      a.coordinator.close();
      assert.is(await b.propose(1, 0, {}), 'done');
      await until('a is gone', () => b.sees('a') === undefined);
      assert.equal([a.events.length, responseCount], [eventCount, 0]);
    },
  ],
];

const sessions: readonly (readonly [string, Sentence])[] = [
  [
    'after an expired session the events are: registered, reachable, then the watched records',
    async ({ start, until, expire }) => {
      const a = start('a');
      const b = start('b');
      const before = await a.join();
      await b.join();
      await a.propose(1, 0, {});
      a.coordinator.watch(1);
      await until('it is notified', () => a.versions(1).length > 0);
      const told = a.events.length;
      await expire(a.coordinator);
      await until('it is notified again', () => a.versions(1).length > 1);
      const after = a.last('registered')!.incarnation;
      assert.is(after, 'store-of-a-1-2');
      const news = a.events
        .slice(told)
        .map((event) => (event.type === 'session' ? event.state : event.type));
      const inOrder = ['expired', 'registered', 'reachable', 'record'];
      assert.equal(
        news.filter((each) => inOrder.includes(each)),
        inOrder,
      );
      await until('others see it', () => b.sees('a')?.incarnation === after);
      assert.is(await b.propose(1, 1, {}, { alive: { a: before } }), 'refused');
      assert.is(await b.propose(1, 1, {}, { alive: { a: after } }), 'done');
    },
  ],
  [
    'a read of the placement waits for the next session, and has the moves that it missed',
    async ({ start, until, expire }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await b.join();
      await a.propose(1, 0, {});
      await b.readPlacement();

      let version: number | undefined;
      await expire(b.coordinator, async () => {
        await a.propose(1, 1, { replicas: ['a', 'c'] });
        b.coordinator.readPlacement((records) => {
          version = records.get(1)?.version;
        });
      });
      await until('the read gets a response', () => version !== undefined);
      assert.is(version, 2);
    },
  ],
  [
    'a controller loses its seat when its session ends',
    async ({ start, until, expire }) => {
      const a = start('a');
      const b = start('b');
      await a.join();
      await until('a has it', () => a.last('controller')?.seat?.node === 'a');
      await b.join();
      await expire(a.coordinator);
      await until('b has it', () => b.last('controller')?.seat?.node === 'b');
      await until('a knows', () => a.last('controller')?.seat?.node === 'b');
    },
  ],
  [
    'a process must stop when another one has registered its name and store',
    async ({ start, until, expire }) => {
      const first = start('a');
      const second = start('a');
      await first.join('s');
      await expire(first.coordinator, async () => {
        await second.register({ storageId: 's', bootSequence: 2, isNew: false });
      });
      await until('it is notified', () => first.eventsOf('superseded').length > 0);
      assert.is(first.eventsOf('registered').length, 0);
      assert.is(second.eventsOf('superseded').length, 0);
    },
  ],
];
