// Each test silences a synchronous replica, sends, and makes the waiting commit visible on the
// primary. Then it promotes the replica, and looks for every message that the node has confirmed.
import * as assert from 'uvu/assert';
import { connect } from '../../../tui/client/client.ts';
import { databasePackages, type ServeProcess, withServe } from '../rig/databases/database-nodes.ts';
import {
  type Replicated,
  type WaitingCommit,
  withMariadbReplica,
  withPostgresReplica,
} from '../rig/databases/with-replica.ts';
import { withProxy } from '../rig/network/with-proxy.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...databasePackages));

interface Scene {
  readonly servers: Replicated;
  readonly database: string;
  readonly node: ServeProcess;
  /** Silences the replica, and sends a message. Resolves when its commit waits. */
  stall(): Promise<WaitingCommit>;
  start(...options: string[]): Promise<ServeProcess>;
}

/** Stalls a commit, and ends its wait. Resolves with the node that serves afterwards. */
type Mishap = (scene: Scene) => Promise<ServeProcess>;

async function timeOut({ node, stall }: Scene): Promise<ServeProcess> {
  await stall();
  return node;
}

async function cancel({ servers, database, node, stall }: Scene): Promise<ServeProcess> {
  const { session } = await stall();
  await servers.primary.ask(database, `select pg_cancel_backend(${session})`);
  return node;
}

async function crash({ servers, database, node, stall }: Scene): Promise<void> {
  const { session } = await stall();
  node.process.child.kill('SIGKILL');
  await node.exit();

  const isPostgres = servers.primary.url(database).startsWith('postgres');
  const end = isPostgres ? `select pg_terminate_backend(${session})` : `kill ${session}`;
  await servers.primary.ask(database, end);
}

async function restart(scene: Scene): Promise<ServeProcess> {
  await crash(scene);
  return scene.start();
}

async function takeOver(scene: Scene): Promise<ServeProcess> {
  const standby = await (await scene.start('--standby')).waitsFor(/is in use/);
  await crash(scene);
  return standby;
}

/** Sends a message once, with its payload as dedup id. Resolves with whether it was confirmed. */
async function send({ address }: ServeProcess, token: string, payload: string): Promise<boolean> {
  const response = await fetch(`${address}/v1/queues/jobs/messages`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify({ messages: [{ payload, dedupId: payload }] }),
  }).catch(() => undefined);
  await response?.body?.cancel();
  return response?.ok === true;
}

const losesNothing = (servers: Replicated, mishap: Mishap) =>
  withProxy(`http://127.0.0.1:${servers.primary.port}`, (route) =>
    withServe(async (serve) => {
      const database = await servers.primary.createDatabase();
      const store = servers.primary.url(database, new URL(route.address).host);
      const start = (...options: string[]) => serve(store, options);
      let node = await (await start()).ready(slowly.deadlineMs);
      const token = await registerUser(node.address);
      await using before = await connect({ nodes: node.address, token });
      await before.queues.create({ name: 'jobs' });
      assert.ok(await send(node, token, 'replicated'));

      let isConfirmed = false;
      const sendAgain = async () => {
        if (await send(node, token, 'at risk')) {
          isConfirmed = true;
        }
      };
      let commit: WaitingCommit;
      const stall = async () => {
        servers.link.responses = 'swallow';
        void sendAgain();
        commit = await waitUntil('a commit waits', async () => (await servers.waitingCommits())[0]);
        return commit;
      };

      node = await mishap({ servers, database, node, stall, start });
      const hasDecided = async () => {
        void sendAgain();
        return isConfirmed || (await servers.waitingCommits()).some(({ id }) => id !== commit.id);
      };
      await waitUntil('a later commit waits', hasDecided, { ...slowly, seen: node.process.err });
      await sendAgain();
      assert.not.ok(isConfirmed, 'a message was confirmed that the replica lacks');

      await servers.failOver();
      route.target.port = `${servers.replica.port}`;
      await node.ready(slowly.deadlineMs);
      await waitUntil('the retry is confirmed', () => send(node, token, 'at risk'));

      // A new process has nothing in its caches.
      await node.stop();
      node = await (await start()).ready(slowly.deadlineMs);
      await using after = await connect({ nodes: node.address, token });
      const messages = await after.queue('jobs').receiveBatch({ max: 10 });
      const payloads = messages.map((message) => message.json());
      assert.equal(payloads, ['replicated', 'at risk']);
    }),
  );

const common = { 'a commit times out': timeOut, 'a restart': restart, 'a takeover': takeOver };

// No client can tell that MariaDB has cancelled a commit's wait, so the manual warns of that.
const setUps: [string, typeof withPostgresReplica, Record<string, Mishap>][] = [
  ['PostgreSQL', withPostgresReplica, { ...common, 'a commit is cancelled': cancel }],
  ['MariaDB', (body) => withMariadbReplica('AFTER_COMMIT', body), common],
  ['MariaDB with AFTER_SYNC', (body) => withMariadbReplica('AFTER_SYNC', body), common],
];

for (const [name, withServers, mishaps] of setUps) {
  for (const [event, mishap] of Object.entries(mishaps)) {
    test(`a failover of ${name} loses no confirmed message or duplicate after ${event}`, () =>
      withServers((servers) => losesNothing(servers, mishap)));
  }
}

test.run();
