import * as assert from 'uvu/assert';
import { supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { zookeeperPackages } from '../../test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../test/rig/test-unless.ts';
import { waitUntil } from '../../test/rig/wait-until.ts';
import type { ContractProcess } from '../test/contract-process.ts';
import { sampleCluster, sampleRecord } from '../test/contract-process.ts';
import { multiType, readType, requestsOf } from './test/frames.ts';
import { withCoordinators } from './test/with-coordinators.ts';
import type { ZnodeChange } from './znode-types-and-errors.ts';
import { ZooKeeperSession } from './zookeeper-session.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const base = '/chasqui/of-a-test';

const states = (process: ContractProcess) =>
  process.events.flatMap((event) => {
    if (event.type === 'session') {
      return [event.state];
    }
    return event.type === 'registered' ? [event.type] : [];
  });

test('a server that freezes beyond the timeout ends the session, and the node gets a new incarnation', () =>
  withCoordinators({}, async ({ ensemble, start, until }) => {
    const a = start('a');
    const before = await a.join();
    await a.propose(1, 0, {});
    const [server] = ensemble.servers;
    server!.pause();
    await until('it is over', () => states(a).at(-1) === 'expired');
    assert.is(await a.propose(1, 1, { nonce: 'in vain' }), 'unknown');
    server!.resume();
    await until('it is back', () => states(a).at(-1) === 'reachable');
    assert.equal(states(a), ['reachable', 'suspended', 'expired', 'registered', 'reachable']);
    const after = a.last('registered')!.incarnation;
    assert.is(await a.propose(1, 1, {}, { alive: { a: before } }), 'refused');
    assert.is(await a.propose(1, 1, {}, { alive: { a: after } }), 'done');
  }));

test('a session outlives the server that leads', () =>
  withCoordinators({ servers: 3, processes: 2, tickMs: 600 }, async (coordinators) => {
    const { ensemble, start, until } = coordinators;
    // The session must outlast ZooKeeper's election on a busy machine.
    coordinators.timeoutMs = 60_000;
    const a = start('a');
    const b = start('b');
    const alive = { a: await a.join(), b: await b.join() };
    await a.propose(1, 0, {}, { alive });
    b.coordinator.watch(1);
    await (await ensemble.leader()).kill();
    await ensemble.leader();
    await until('both are reachable', () =>
      [a, b].every((each) => states(each).at(-1) === 'reachable'),
    );
    // A server may still drop its connections after the election.
    await waitUntil(
      'a write gets a response',
      async () => (await a.propose(1, 1, {}, { alive })) !== 'unknown',
    );
    assert.is((await a.read(1))?.version, 2);
    await until('it is notified', () => b.versions(1).at(-1) === 2);
    for (const each of [a, b]) {
      assert.not(states(each).includes('expired'), each.node);
    }
  }));

test('without a quorum outcomes are unknown; afterwards nodes register again and get their watched records', () =>
  withCoordinators({ servers: 3, processes: 2 }, async ({ ensemble, start, until }) => {
    const a = start('a');
    const b = start('b');
    await a.join();
    await b.join();
    await a.propose(1, 0, {});
    b.coordinator.watch(1);
    await until('it is notified', () => b.versions(1).length === 1);
    const [first, second] = ensemble.servers;
    await first!.kill();
    await second!.kill();
    await until('both are over', () => [a, b].every((each) => states(each).includes('expired')));
    assert.is(await a.propose(1, 1, {}), 'unknown');
    assert.is(await a.checkVersion(1, 1), false);
    first!.start();
    second!.start();
    await ensemble.ready();
    await until('both are back', () => [a, b].every((each) => states(each).at(-1) === 'reachable'));
    await until('it is notified again', () => b.versions(1).length === 2);
    assert.is(
      await a.propose(1, 1, {}, { alive: { a: a.last('registered')!.incarnation } }),
      'done',
    );
    await until('the change is reported', () => b.versions(1).at(-1) === 2);
  }));

test('a write with a lost response has an unknown outcome, and the record is reported again', () =>
  withCoordinators({}, async ({ start, until, linksOf }) => {
    const a = start('a');
    await a.join();
    await a.propose(1, 0, {});
    a.coordinator.watch(1);
    await until('it is notified', () => a.versions(1).length === 1);
    linksOf(a.coordinator)[0]!.loseResponseTo((request) =>
      request.includes('the nonce of the change'),
    );
    assert.is(await a.propose(1, 1, { nonce: 'the nonce of the change' }), 'unknown');
    await until('it is notified', () => a.versions(1).at(-1) === 2);
    assert.is(a.last('record')!.versioned.record.nonce, 'the nonce of the change');
    assert.equal(states(a), ['reachable', 'suspended', 'reachable']);
  }));

test('a registration with a lost response is recognised, and not taken for an older copy of the store', () =>
  withCoordinators({}, async ({ start, until, linksOf }) => {
    const a = start('a');
    const b = start('b');
    await b.join();
    linksOf(a.coordinator)[0]!.loseResponseTo((request) => request.includes('/nodes/a/s-7-1'));
    const outcome = await a.register({
      storageId: 's',
      bootSequence: 7,
      boots: ['x'],
      isNew: false,
    });
    assert.equal(outcome, { type: 'registered', incarnation: 's-7-1' });
    await until('b sees it', () => b.sees('a')?.incarnation === 's-7-1');
    // The process id tells a copy of the same store from the original.
    const copy = await start('a').register({
      storageId: 's',
      bootSequence: 7,
      boots: ['x'],
      isNew: false,
    });
    assert.is(copy.type, 'newStorageId');
  }));

test('a registration that is lost with its session is done again', () =>
  withCoordinators({}, async ({ start, until, linksOf, expire }) => {
    const a = start('a');
    const b = start('b');
    await b.join();
    await until('a is reachable', () => states(a).at(-1) === 'reachable');
    const link = linksOf(a.coordinator)[0]!;
    link.loseResponseTo((request) => {
      if (!request.includes('/nodes/a/s-7-1')) {
        return false;
      }
      link.state = 'refuse';
      return true;
    });
    const registered = a.register({ storageId: 's', bootSequence: 7, isNew: false });
    await until('b sees it', () => b.sees('a')?.incarnation === 's-7-1');
    await expire(a.coordinator);
    assert.equal(await registered, { type: 'registered', incarnation: 's-7-2' });
    await until('b sees it', () => b.sees('a')?.incarnation === 's-7-2');
  }));

test('a read that must be current is preceded by a transaction', () =>
  withCoordinators({}, async ({ start, linksOf }) => {
    const a = start('a');
    await a.join();
    const link = linksOf(a.coordinator)[0]!;
    await a.read(7);
    const requests = requestsOf(link.sent);
    const read = requests.findIndex(
      ({ type, bytes }) => type === readType && bytes.includes('/p/7'),
    );
    assert.is(requests[read - 1]?.type, multiType);
  }));

test('a current read at a ZooKeeper follower sees every confirmed write', () =>
  withCoordinators({ servers: 3, processes: 3 }, async ({ ensemble, start, linksOf, until }) => {
    const leader = ensemble.servers.indexOf(await ensemble.leader());
    const members = [leader, (leader + 1) % 3, (leader + 2) % 3].map((server, index) => {
      const member = start(`n${index}`);
      const others = linksOf(member.coordinator).filter((_, link) => link !== server);
      for (const link of others) {
        link.state = 'refuse';
      }
      return member;
    });
    for (const member of members) {
      await member.join();
    }
    const [writer, ...readers] = members;
    await writer!.propose(1, 0, {});
    await until('it is said', () => writer!.last('nodes')!.nodes.size === 3);
    for (let version = 1; version <= 100; version++) {
      assert.is(await writer!.propose(1, version, {}), 'done');
      const read = await Promise.all(readers.map((reader) => reader.read(1)));
      assert.equal(
        read.map((each) => each?.version),
        [version + 1, version + 1],
      );
    }
  }));

test('a client with a wrong secret can neither read nor write, and gets the reason', () =>
  withCoordinators({}, async (coordinators) => {
    const { start, connect, until, failures, ensemble } = coordinators;
    const a = start('a');
    await a.join();
    await a.create(sampleCluster, new Map([[1, sampleRecord()]]));
    connect('b', 'another secret').open(() => {});
    await until('it fails', () => failures.length > 0);
    assert.match(failures[0]!.message, /the secret is not that of the cluster/);
    failures.length = 0;
    const response = await withStranger(ensemble.servers[0]!.clientPort, (stranger) =>
      Promise.all([
        refusalOf(stranger.read(`${base}/p/1`)),
        refusalOf(stranger.children(`${base}/p`)),
        refusalOf(stranger.change([{ type: 'set', path: `${base}/p/1`, data: Buffer.from('x') }])),
      ]),
    );
    assert.equal(response, ['ZooKeeperRefusal', 'ZooKeeperRefusal', 'ZooKeeperRefusal']);
  }));

test('a znode with invalid content is named in the error', () =>
  withCoordinators({}, async ({ start, until, failures, ensemble }) => {
    const a = start('a');
    await a.join();
    await a.propose(1, 0, {});
    const data = Buffer.from('{"leaderEpoch":"one"}');
    await withMember(ensemble.servers[0]!.clientPort, [{ type: 'set', path: `${base}/p/1`, data }]);
    a.coordinator.watch(1);
    await until('it fails', () => failures.length > 0);
    assert.match(
      failures[0]!.message,
      /leaderEpoch in the znode \/chasqui\/of-a-test\/p\/1 is not a whole number/,
    );
    failures.length = 0;
  }));

test('a registration that somebody has removed is made again, as another incarnation', () =>
  withCoordinators({}, async ({ start, until, ensemble }) => {
    const a = start('a');
    const b = start('b');
    const before = await a.join();
    await b.join();
    await until('a is seen', () => a.sees('a') !== undefined && b.sees('a') !== undefined);
    const path = `${base}/nodes/a/${before}`;
    await withMember(ensemble.servers[0]!.clientPort, [{ type: 'remove', path }]);
    await until('it is back', () => b.sees('a')?.incarnation === 'store-of-a-1-2');
    await until('it knows', () => a.last('registered')?.incarnation === 'store-of-a-1-2');
  }));

test('a replaced process must stop, even while its session lasts', () =>
  withCoordinators({}, async ({ start, until }) => {
    const first = start('a');
    const second = start('a');
    await first.join('s');
    await second.register({ storageId: 's', bootSequence: 2, isNew: false });
    await until('it is notified', () => first.eventsOf('superseded').length > 0);
    assert.is(first.eventsOf('superseded').length, 1);
    assert.is(second.eventsOf('superseded').length, 0);
  }));

test('two hundred records can be read and watched', () =>
  withCoordinators({}, async ({ start, until }) => {
    const a = start('a');
    await a.join();
    const partitions = Array.from({ length: 201 }, (_, partition) => partition);
    const records = new Map(
      partitions.map((partition) => [partition, sampleRecord({ leaderEpoch: partition })]),
    );
    assert.is(await a.create({ ...sampleCluster, partitions: 200 }, records), 'done');
    for (const partition of partitions) {
      a.coordinator.watch(partition);
    }
    await until('all are notified', () =>
      partitions.every((partition) => a.versions(partition).length > 0),
    );
    assert.equal([...(await a.readAll()).keys()], partitions);
  }));

test('the fence of a later release stops running nodes and refuses new ones, and cannot be lowered', () =>
  withCoordinators({}, async ({ start, until, failures }) => {
    const a = start('a');
    const fence = (level: number) =>
      new Promise((resolve) => a.coordinator.fenceOlderNodes!(level, resolve));
    await a.join();
    assert.is(await fence(supportedFeatureLevel), 'done');
    const b = start('b');
    await b.join();
    await until('the fence lets this release in', () => a.sees('b') !== undefined);
    b.coordinator.close();
    assert.is(failures.length, 0);

    await fence(99);
    await until('the running node fails', () => failures.length > 0);
    await fence(supportedFeatureLevel);
    a.coordinator.close();
    failures.length = 0;
    const c = start('c');
    await until('the new node fails', () => failures.length > 0);
    c.coordinator.close();
    for (const { message } of failures.splice(0)) {
      assert.match(message, /feature level 99.*Upgrade this node/);
    }
  }));

async function refusalOf(asked: Promise<unknown>): Promise<string> {
  return asked.then(
    () => 'done',
    (error: Error) => error.name,
  );
}

function withStranger<T>(
  port: number,
  body: (session: ZooKeeperSession) => Promise<T>,
): Promise<T> {
  return withSession(port, 'the secret of somebody else', body);
}

/** Changes znodes with the cluster's secret, as an operator might. */
async function withMember(port: number, changes: readonly ZnodeChange[]): Promise<void> {
  const outcome = await withSession(port, 'a secret of this test', (session) =>
    session.change(changes),
  );
  assert.is(outcome, 'done');
}

async function withSession<T>(
  port: number,
  secret: string,
  body: (session: ZooKeeperSession) => Promise<T>,
): Promise<T> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const servers = [{ host: '127.0.0.1', port }];
  const session = new ZooKeeperSession({
    servers,
    timeoutMs: 2_000,
    secret,
    heartbeatPath: '/',
    onChange: () => resolve(),
  });
  try {
    await promise;
    return await body(session);
  } finally {
    session.close();
  }
}

test.run();
