import { basename } from 'node:path';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../tui/client/client.ts';
import { keepSending, patientClient, receiveAll } from '../rig/cluster/send-ledger.ts';
import { type ClusterRig, withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import {
  type DatabaseRig,
  databasePackages,
  databases,
  keepOlderCopy,
  type Serve,
  type ServeProcess,
  withServe,
} from '../rig/databases/database-nodes.ts';
import { withPostgres } from '../rig/databases/with-postgres.ts';
import { type FaultProxy, withProxy } from '../rig/network/with-proxy.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...databasePackages, ...zookeeperPackages));

/** An outage that is longer than the 30 s after which release 0.5.0 gave up. */
const maintenanceMs = 40_000;
const returnsWithinMs = 15_000;
const waitsForDatabase = /^The node waits for its database: /;

interface Single {
  readonly server: DatabaseRig;
  readonly store: string;
  readonly serve: Serve;
  readonly node: ServeProcess;
  readonly token: string;
  readonly chasqui: Chasqui;
}

/** Runs `body` with one node on the database, and a client that has the queue `jobs`. */
const withSingle = (server: DatabaseRig, body: (single: Single) => Promise<void>) =>
  withServe(async (serve) => {
    const store = server.url(await server.createDatabase());
    const node = await (await serve(store)).ready();
    const token = await registerUser(node.address);
    await using chasqui = await patientClient(node.address, token);
    await chasqui.queues.create({ name: 'jobs' });
    await body({ server, store, serve, node, token, chasqui });
  });

/** Calls `check` again and again for the length of a maintenance. */
async function throughMaintenance(check: () => Promise<void>): Promise<void> {
  const endsAt = performance.now() + maintenanceMs;
  let failure: unknown;
  const isOver = async () => {
    await check().catch((error) => (failure ??= error));
    return failure !== undefined || performance.now() > endsAt;
  };
  await waitUntil('the maintenance is over', isOver, { ...slowly, everyMs: 500 });
  assert.is(failure, undefined, String(failure));
}

async function waitsWithoutLimit({ server, node, token, chasqui }: Single): Promise<void> {
  const sends = keepSending(chasqui);
  await sends.progress();
  await server.process.stop('SIGKILL');
  await node.waitsFor(waitsForDatabase);

  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const request = { method: 'POST', headers, body: '{"messages":[{"payload":"refused"}]}' };
  await throughMaintenance(async () => {
    assert.is((await node.get('/healthz')).status, 200);
    const response = await fetch(`${node.address}/v1/queues/jobs/messages`, request);
    assert.is(response.status, 503);
    assert.match(await response.text(), 'The node waits for its database');
  });

  await server.process.start();
  await sends.progress(returnsWithinMs);
  await node.ready();
  const confirmed = await sends.end();
  assert.equal(await receiveAll(chasqui), confirmed);
}

async function keepsRunningJobs({ server, node, chasqui }: Single): Promise<void> {
  const jobs = chasqui.queue('jobs');
  await jobs.send([{ payload: 'ends in the outage' }, { payload: 'outlasts it' }]);
  const [short, long] = await jobs.receiveBatch({ max: 2, leaseMs: slowly.deadlineMs });
  await server.process.stop();
  await node.waitsFor(waitsForDatabase);

  const acked = short!.ack();
  await long!.extend(slowly.deadlineMs);
  await server.process.start();
  await acked;
  await long!.ack();
  assert.equal(await receiveAll(chasqui), []);
}

async function namesReadOnlyDatabase({ server, chasqui }: Single): Promise<void> {
  const seen = async () => {
    const { causes } = await chasqui.why();
    const ofStore = causes.filter(({ kind }) => kind === 'store_hung');
    return ofStore.map(({ title, details }) => `${title}. ${details}`).join();
  };
  const isNamed = async () => /^The database of \S+ is unavailable.* read-only/.test(await seen());

  await server.setReadOnly(true);
  await waitUntil('why names the error', isNamed, { seen });
  assert.not.match(await seen(), /of( |%20)a( |%20)test/, 'the password is hidden');

  await server.setReadOnly(false);
  await waitUntil('why names no outage', async () => (await seen()) === '', { seen });
}

async function stopsAndStartsInOutage({ server, store, serve, node, token, chasqui }: Single) {
  await chasqui.queue('jobs').send({ payload: 'kept' });
  await server.process.stop();
  await node.waitsFor(waitsForDatabase);
  assert.is((await node.stop()).code, 0);

  const stopped = await (await serve(store, [], node)).waitsFor(waitsForDatabase);
  assert.is((await stopped.stop()).code, 0);

  const next = await (await serve(store, [], node)).waitsFor(waitsForDatabase);
  assert.is((await next.get('/healthz')).status, 200);
  await server.process.start();
  await next.ready(returnsWithinMs);
  await using again = await patientClient(next.address, token);
  assert.equal(await receiveAll(again), ['kept']);
}

/** Changes the password of the store's user. New sessions of the node are then refused. */
async function withOtherPassword(server: DatabaseRig, body: () => Promise<void>): Promise<void> {
  const isPostgres = server.url('').startsWith('postgres');
  const session = await server.openSession(isPostgres ? 'postgres' : 'mysql');
  const alter = isPostgres ? 'chasqui password' : "chasqui@'127.0.0.1' identified by";
  await session.ask(`alter user ${alter} 'another'`);
  await session.ask(
    isPostgres
      ? "select pg_terminate_backend(pid) from pg_stat_activity where datname like 'store%'"
      : 'kill user chasqui',
  );
  await body().finally(() => session.ask(`alter user ${alter} 'of a test'`));
  await session.end();
}

async function endsAtRefusedPassword({ server, store, serve, node }: Single): Promise<void> {
  await withOtherPassword(server, async () => {
    const { code, said } = await node.exit();
    assert.is(code, 1);
    assert.match(said, 'the URL of the store has the password');
  });
  await (await serve(store, [], node)).ready();
}

async function remembersLoss({ server, store, serve, node, chasqui }: Single): Promise<void> {
  const failOver = await keepOlderCopy(server);
  await chasqui.queue('jobs').send({ payload: 'lost' });
  await failOver();
  assert.match((await node.exit()).said, /has lost the last \d+ writes that it had confirmed/);

  const refusedCode = async (next: ServeProcess) =>
    /has lost the last.* --accept-storage (\w+)\. \(store_refused\)$/.exec(
      (await next.exit()).said,
    )![1]!;
  const code = await refusedCode(await serve(store, [], node));
  assert.is(await refusedCode(await serve(store)), code);
  assert.is(await refusedCode(await serve(store, ['--accept-storage=other'])), code);

  const accepting = await (await serve(store, [`--accept-storage=${code}`], node)).ready();
  await accepting.stop();
  await (await serve(store)).ready();
}

const singleRules = {
  'waits for a database that crashed in a commit, refuses clients meanwhile, and stores each send once':
    waitsWithoutLimit,
  'extends leases during an outage, and counts an ack from that time': keepsRunningJobs,
  'names a read-only database in why, until it is writable again': namesReadOnlyDatabase,
  'stops during an outage, and waits when it starts in one': stopsAndStartsInOutage,
  'ends at a refused password, and starts again without a question': endsAtRefusedPassword,
  'remembers a loss until it is accepted, also with a new data directory': remembersLoss,
};

const names = ['n1', 'n2', 'n3'];

interface Three {
  readonly server: DatabaseRig;
  readonly rig: ClusterRig;
  readonly chasqui: Chasqui;
  /** The way from n1 to its database. */
  readonly link: FaultProxy;
  start(name: string): Promise<unknown>;
}

/** Runs `body` with three nodes, each with its own database on one server. */
const withThree = (server: DatabaseRig, body: (three: Three) => Promise<void>) =>
  withProxy(`http://127.0.0.1:${server.port}`, (link) =>
    withEmptyCluster(async (rig) => {
      const stores = new Map<string, string>();
      for (const name of names) {
        const host = name === 'n1' ? new URL(link.address).host : undefined;
        stores.set(name, server.url(await server.createDatabase(), host));
      }
      const start = (name: string) => {
        rig.settings = { store: stores.get(name)! };
        return rig.start(name);
      };
      await Promise.all(names.map(start));
      rig.token = await registerUser(rig.nodes.get('n1')!.address);
      await rig.settled('n1');

      const addresses = [...rig.nodes.values()].map(({ address }) => address);
      await using chasqui = await patientClient(addresses, rig.token);
      await chasqui.queues.create({ name: 'jobs' });
      await body({ server, rig, chasqui, link, start });
    }),
  );

const allEnd = (rig: ClusterRig) =>
  waitUntil('all nodes end', () => [...rig.nodes.values()].every(({ runs }) => !runs));

async function clusterWaits({ server, rig, chasqui }: Three): Promise<void> {
  const sends = keepSending(chasqui);
  await sends.progress();
  await server.process.stop('SIGKILL');
  await throughMaintenance(async () => {
    assert.ok([...rig.nodes.values()].every(({ runs }) => runs));
  });

  // On a busy machine, a node also reports that it pauses.
  const seen = async () => (await rig.map('n1')).nodes.map(({ problems = [] }) => problems);
  const haveAllErrors = async () =>
    (await seen()).filter((problems) => problems.some(({ databaseError }) => databaseError))
      .length === names.length;
  await waitUntil("all nodes report their database's error", haveAllErrors, { seen });

  await server.process.start();
  await sends.progress();
  const confirmed = await sends.end();
  assert.equal(await receiveAll(chasqui), confirmed);
}

async function clusterGoesOnWithoutOne({ rig, chasqui, link }: Three): Promise<void> {
  const sends = keepSending(chasqui);
  await sends.progress();
  link.refusing = true;
  link.cutAll();
  const leadsNothing = async () =>
    (await rig.map('n2')).partitions.every(({ leader }) => leader !== 'n1');
  await waitUntil('the other nodes lead', leadsNothing, slowly);
  await sends.progress();
  await chasqui.queues.create({ name: 'made-meanwhile' }, { ifNotExists: true });

  link.refusing = false;
  const confirmed = await sends.end();
  await waitUntil('n1 is in sync', async () => (await rig.map('n1')).underReplicated === 0, slowly);
  assert.equal(await receiveAll(chasqui), confirmed);
}

async function clusterRestarts({ server, rig, chasqui, start }: Three): Promise<void> {
  await chasqui.queue('jobs').send({ payload: 'kept' });
  await server.process.stop();
  const exits = await Promise.all([...rig.nodes.values()].map((node) => node.kill('SIGTERM')));
  assert.equal(
    exits.map(({ code }) => code),
    [0, 0, 0],
  );
  await Promise.all([...names.map(start), server.process.start()]);

  await withOtherPassword(server, async () => void (await allEnd(rig)));
  await Promise.all(names.map(start));
  assert.equal(await receiveAll(chasqui), ['kept']);
}

async function clusterRemembersLoss({ server, rig, chasqui, start }: Three): Promise<void> {
  const failOver = await keepOlderCopy(server);
  await rig.settled('n1');
  await chasqui.queue('jobs').send({ payload: 'lost' });
  await failOver();
  await allEnd(rig);

  for (const name of names) {
    assert.match(rig.nodes.get(name)!.output, 'writes that it had confirmed');
    start(name).catch(() => {}); // The node never serves.
  }
  for (const { address } of rig.nodes.values()) {
    const reason = async () => (await fetch(`${address}/readyz`)).text();
    await waitUntil('the node asks for a recovery', async () =>
      /cluster recover/.test(await reason()),
    );
  }
}

const clusterRules = {
  'wait for a database that crashed in a commit, as for hung stores, and store each send once':
    clusterWaits,
  'go on while only one of them cannot reach it': clusterGoesOnWithoutOne,
  'serve again after a stop in an outage, and after a refused password': clusterRestarts,
  'do not serve again after a loss that they have seen': clusterRemembersLoss,
};

for (const [name, withServer] of Object.entries(databases)) {
  for (const [rule, check] of Object.entries(singleRules)) {
    test(`a node on ${name} ${rule}`, () => withServer((server) => withSingle(server, check)));
  }
  for (const [rule, check] of Object.entries(clusterRules)) {
    test(`three nodes on one ${name} ${rule}`, () =>
      withServer((server) => withThree(server, check)));
  }
}

test('a node waits 60 s for an error that it does not know, and then ends', () =>
  withPostgres((server) =>
    withSingle(server, async ({ store, serve, node, chasqui }) => {
      const ask = (sql: string) => server.ask(basename(store), sql);
      await ask(`create function refuse() returns trigger language plpgsql
        as $$ begin raise 'not today'; end $$`);
      const refuse =
        'create trigger refuse before insert on log_segments execute function refuse()';
      const allow = 'drop trigger refuse on log_segments';

      const sends = keepSending(chasqui);
      await ask(refuse);
      await node.waitsFor(/not today/);
      await ask(allow);
      await sends.progress();

      const refusedAt = performance.now();
      await ask(refuse);
      await waitUntil('the node ends', () => !node.runs, slowly);
      assert.ok(performance.now() - refusedAt >= 60_000);
      assert.match((await node.exit()).said, 'not today');

      await ask(allow);
      await (await serve(store, [], node)).ready();
    }),
  ));

test.run();
