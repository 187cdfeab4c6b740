import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { openStorage } from '../../../storage-adapters/open-storage.ts';
import { connect } from '../../../tui/client/client.ts';
import { previousRelease, unpackRelease } from '../compat/releases.ts';
import {
  type DatabaseRig,
  databasePackages,
  databases,
  keepOlderCopy,
  type Serve,
  type ServeProcess,
  withServe,
} from '../rig/databases/database-nodes.ts';
import { type FaultProxy, withProxy } from '../rig/network/with-proxy.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...databasePackages));

const inUse = /^This node is a standby: .* is in use by another/;
const leavesTime = /was unavailable, and its node has 20 s to return/;

const startStandby = async (serve: Serve, store: string) =>
  (await serve(store, ['--standby'])).waitsFor(inUse);

/** Makes one call without retries, and resolves with its status. 0 if the node has gone. */
async function post({ address }: ServeProcess, token: string, path: string, body: object) {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
  const request = { method: 'POST', headers, body: JSON.stringify(body) };
  const response = await fetch(`${address}${path}`, request).catch(() => undefined);
  await response?.body?.cancel();
  return response?.status ?? 0;
}

interface Pair {
  readonly server: DatabaseRig;
  readonly database: string;
  readonly serve: Serve;
  readonly holder: ServeProcess;
  readonly standby: ServeProcess;
  /** The holder's way to the database. */
  readonly link: FaultProxy;
  /** Resolves with whether the node has confirmed the message. */
  send(node: ServeProcess, payload: string): Promise<boolean>;
  /** Browses the payloads of all waiting messages. */
  stored(node: ServeProcess): Promise<unknown[]>;
}

/** Runs `body` with a holder that has confirmed the message `first`, and its standby. */
const withPair = (server: DatabaseRig, body: (pair: Pair) => Promise<void>) =>
  withProxy(`http://127.0.0.1:${server.port}`, (link) =>
    withServe(async (serve) => {
      const database = await server.createDatabase();
      const linked = server.url(database, new URL(link.address).host);
      const holder = await (await serve(linked, ['--standby'])).ready();
      const token = await registerUser(holder.address);

      const send = async (node: ServeProcess, payload: string) => {
        const status = await post(node, token, '/v1/queues/jobs/messages', {
          messages: [{ payload }],
        });
        return status >= 200 && status < 300;
      };
      const stored = async ({ address }: ServeProcess) => {
        await using chasqui = await connect({ nodes: address, token });
        const messages = await chasqui.queue('jobs').receiveBatch({ max: 100 });
        return messages.map((message) => message.json());
      };
      await post(holder, token, '/v1/queues', { name: 'jobs' });
      assert.ok(await send(holder, 'first'));

      const standby = await startStandby(serve, server.url(database));
      await body({ server, database, serve, holder, standby, link, send, stored });
    }),
  );

async function waitsAndTakesOver({ server, database, serve, holder, standby, stored }: Pair) {
  assert.is((await standby.get('/healthz')).status, 200);
  assert.is((await standby.get('/v1/queues')).body.code, 'shutting_down');
  assert.equal(await server.ask(database, 'select 1 from node where boot_sequence > 1'), []);
  assert.match((await (await serve(server.url(database))).exit()).said, '(data_in_use)');

  const stopped = await startStandby(serve, server.url(database));
  assert.is((await stopped.stop()).code, 0);

  const rival = await startStandby(serve, server.url(database));
  holder.process.child.kill('SIGKILL');
  const isReady = async (node: ServeProcess) => (await node.get('/readyz')).status === 200;
  const winner = await waitUntil('one standby serves', async () =>
    (await isReady(standby)) ? standby : (await isReady(rival)) && rival,
  );
  const loser = await (winner === standby ? rival : standby).waitsFor(inUse);
  await winner.stop();
  assert.equal(await stored(await loser.ready()), ['first']);
}

async function assertTakenOver(holder: ServeProcess): Promise<void> {
  const { code, said } = await holder.exit();
  assert.is(code, 1);
  assert.match(said, 'another node has taken over');
}

async function replacesCutHolder({ holder, standby, link, send, stored }: Pair): Promise<void> {
  link.refusing = true;
  link.cutAll();
  const unconfirmed = send(holder, 'cut off');
  assert.ok(await send(await standby.ready(), 'second'));

  link.refusing = false;
  await assertTakenOver(holder);
  assert.not.ok(await unconfirmed);
  assert.equal(await stored(standby), ['first', 'second']);
}

async function replacesFrozenHolder({ holder, standby, send, stored }: Pair) {
  holder.process.child.kill('SIGSTOP');
  const unconfirmed = send(holder, 'frozen');
  assert.ok(await send(await standby.ready(slowly.deadlineMs), 'second'));

  holder.process.child.kill('SIGCONT');
  await assertTakenOver(holder);
  assert.not.ok(await unconfirmed);
  assert.equal(await stored(standby), ['first', 'second']);
}

async function replacesBusyHolder({ server, database, holder, standby, link, send, stored }: Pair) {
  const isPostgres = server.url(database).startsWith('postgres');
  const other = await server.openSession(database);
  await other.ask(isPostgres ? 'begin; lock table log_segments' : 'lock table log_segments write');
  const unconfirmed = send(holder, 'blocked');
  const waiting = isPostgres
    ? "select 1 from pg_stat_activity where wait_event_type = 'Lock'"
    : "select 1 from information_schema.processlist where state like 'Waiting for table%'";
  await waitUntil('the write waits', async () => (await server.ask(database, waiting)).length > 0);

  link.hidesCloses = true;
  holder.process.child.kill('SIGKILL');
  assert.not.ok(await unconfirmed);

  // The table stays locked until the server has ended the holder's session.
  const isFree = async () => !inUse.test((await standby.get('/readyz')).body.reason ?? '');
  await waitUntil('the takeover begins', isFree, slowly).finally(() => other.end());
  assert.equal(await stored(await standby.ready()), ['first']);
}

async function survivesEndedSession({ server, database, holder, standby, send, stored }: Pair) {
  await standby.stop();
  holder.process.child.kill('SIGSTOP');
  await openStorage(server.url(database)).waitForLock!(
    () => {},
    AbortSignal.timeout(slowly.deadlineMs),
  );

  holder.process.child.kill('SIGCONT');
  assert.ok(await send(await holder.ready(), 'second'));
  assert.equal(await stored(holder), ['first', 'second']);
}

async function leavesHolderTime({ server, holder, standby, link, send, stored }: Pair) {
  link.refusing = true;
  await server.process.restart();
  await standby.waitsFor(leavesTime);

  link.refusing = false;
  await standby.waitsFor(inUse);
  assert.ok(await send(await holder.ready(), 'second'));

  await holder.stop();
  assert.equal(await stored(await standby.ready(slowly.deadlineMs)), ['first', 'second']);
}

async function hidesNoLoss({ server, database, serve, holder, standby, link, send }: Pair) {
  const failOver = await keepOlderCopy(server);
  assert.ok(await send(await holder.ready(), 'lost'));
  link.refusing = true;
  await failOver();
  await standby.ready(slowly.deadlineMs);
  for (let count = 0; count < 10; count++) {
    assert.ok(await send(standby, 'raises the number of the last write'));
  }

  link.refusing = false;
  const lost = /has lost the last \d+ writes that it had confirmed/;
  assert.match((await holder.exit()).said, lost);
  assert.match((await standby.exit()).said, lost);
  const next = await serve(server.url(database), ['--standby']);
  assert.match((await next.exit()).said, '--accept-storage');
}

const rules = {
  'writes nothing while it waits, and only one of two takes over from a killed holder':
    waitsAndTakesOver,
  'takes over from a holder that is cut off, which confirms nothing more and exits':
    replacesCutHolder,
  'takes over from a frozen holder once its session has ended': replacesFrozenHolder,
  'takes over from a holder that vanishes in the middle of a statement': replacesBusyHolder,
  'leaves the holder time to return after a restart of the database': leavesHolderTime,
  'hides no loss, although it took over before the holder was back': hidesNoLoss,
};

/** Deploys ten times as a hosting platform does, while a producer and a worker run. */
async function deployTenTimes(serve: Serve, store: string): Promise<void> {
  let node = await (await serve(store, [], unpackRelease())).ready();
  const token = await registerUser(node.address);
  await withProxy(node.address, async (router) => {
    await using chasqui = await connect({ nodes: router.address, token, onOutage() {} });
    const jobs = await chasqui.queues.create({ name: 'jobs' }).then(() => chasqui.queue('jobs'));
    const errors: unknown[] = [];
    const done: number[] = [];
    const onError = (error: unknown) => void errors.push(error);
    const worker = jobs.work((message) => void done.push(message.json() as number), {
      concurrency: 4,
      onError,
    });

    let sent = 0;
    let isOver = false;
    const produce = async () => {
      while (!isOver) {
        await jobs.send({ payload: sent++ }).catch(onError);
      }
    };
    const producers = Promise.all([produce(), produce()]);
    // After a failure the client is closed, and its sends would fail in an endless loop.
    using stack = new DisposableStack();
    stack.defer(() => {
      isOver = true;
    });

    for (let deploy = 0; deploy < 10; deploy++) {
      const goal = done.length + 50;
      await waitUntil('jobs are done', () => done.length >= goal, { seen: () => errors });
      const next = await startStandby(serve, store);
      router.target = new URL(next.address);
      assert.is((await node.stop()).code, 0);
      node = next;
    }

    isOver = true;
    await producers;
    await waitUntil('all jobs are done', () => new Set(done).size === sent, slowly);
    await worker.stop();
    assert.equal(errors.map(String), []);
  });
}

for (const [name, withServer] of Object.entries(databases)) {
  for (const [rule, check] of Object.entries(rules)) {
    test(`a standby on ${name} ${rule}`, () => withServer((server) => withPair(server, check)));
  }

  test(`a frozen node without a standby goes on after ${name} has ended its session`, () =>
    withServer((server) => withPair(server, survivesEndedSession)));

  test(`the SDK loses no job and reports no error through ten deploys on ${name}, the first from ${previousRelease.version}`, () =>
    withServer(async (server) => {
      const store = server.url(await server.createDatabase());
      await withServe((serve) => deployTenTimes(serve, store));
    }));

  test(`a deploy on ${name} can go back to ${previousRelease.version} while the feature level is held`, () =>
    withServer((server) =>
      withServe(async (serve) => {
        const store = server.url(await server.createDatabase());
        const hold = `--max-feature-level=${previousRelease.featureLevel}`;
        const newer = await (await serve(store, [hold])).ready();
        const token = await registerUser(newer.address);
        await newer.stop();

        const older = await (await serve(store, [], unpackRelease())).ready();
        assert.is(await post(older, token, '/v1/queues', { name: 'jobs' }), 201);
      }),
    ));
}

test('a standby takes over an SQLite file in the same data directory', () =>
  withTemporaryDirectory((data) =>
    withServe(async (serve) => {
      const store = `sqlite:${join(data, 'chasqui.db')}`;
      const holder = await (await serve(store, [], { data })).ready();
      const token = await registerUser(holder.address);
      const standby = await (await serve(store, ['--standby'], { data })).waitsFor(inUse);

      await holder.stop();
      assert.is(await post(await standby.ready(), token, '/v1/queues', { name: 'jobs' }), 201);
    }),
  ));

test.run();
