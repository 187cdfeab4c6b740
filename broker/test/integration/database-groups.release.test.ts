// Each test sends to a node whose store is in a group of three database servers, behind a balancer.
// It disturbs the group, and then compares the queue with the ledger of confirmed messages.
import * as assert from 'uvu/assert';
import { keepSending, patientClient, receiveAll } from '../rig/cluster/send-ledger.ts';
import { type ServeProcess, withServe } from '../rig/databases/database-nodes.ts';
import {
  type DatabaseGroup,
  groupPackages,
  withGalera,
  withGroupReplication,
} from '../rig/databases/with-database-group.ts';
import type { MysqlRig } from '../rig/databases/with-mysql.ts';
import { type FaultProxy, withProxy } from '../rig/network/with-proxy.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';

const test = testUnless(missingPackage(...groupPackages));

interface Scene {
  readonly group: DatabaseGroup;
  readonly database: string;
  readonly balancer: FaultProxy;
  readonly node: ServeProcess;
  /** Starts a standby behind the same balancer. It must still wait at the end. */
  addStandby(): Promise<void>;
  /** Resolves when further sends are confirmed. Rejects if a node exits first. */
  progress(): Promise<void>;
}

/** Sends new connections to another member. */
function route({ balancer }: Scene, member: MysqlRig): void {
  balancer.target.port = `${member.port}`;
}

async function crashWriter(scene: Scene): Promise<void> {
  const [writer, next] = scene.group.members;
  await scene.addStandby();
  await writer.process.stop('SIGKILL');
  route(scene, next);
}

async function expelWriter(scene: Scene): Promise<void> {
  const [writer, next] = scene.group.members;
  route(scene, next);
  await scene.group.expel(writer);
}

async function switchOver(scene: Scene): Promise<void> {
  const [first, second, third] = scene.group.members;
  for (const member of [second, third, first]) {
    await scene.group.promote(member);
    route(scene, member);
    scene.balancer.cutAll();
    await scene.progress();
  }
}

async function failOverToLaggingMember(scene: Scene): Promise<void> {
  const { group, database, node } = scene;
  const [, lagging, third] = group.members;
  const session = await lagging.openSession(database);
  await session.ask(group.lagSql);
  await scene.progress();

  await crashWriter(scene);
  await group.noticesCrash(third);

  const hasDecided = async () =>
    !node.runs || group.lagReason.test((await node.get('/readyz')).body.reason ?? '');
  await waitUntil('the node waits for the member', hasDecided, {
    ...slowly,
    seen: node.process.err,
  });
  await session.end();
}

const mishaps = {
  'the writing member crashes': crashWriter,
  'the writing member leaves the group': expelWriter,
  'the writes are switched from member to member': switchOver,
  'a lagging member takes the writes': failOverToLaggingMember,
};

/** Runs a node under load, and checks that it outlasts `mishap`. */
const losesNothing = (group: DatabaseGroup, mishap: (scene: Scene) => Promise<void>) =>
  withProxy(`http://127.0.0.1:${group.members[0].port}`, (balancer) =>
    withServe(async (serve) => {
      const database = await group.members[0].createDatabase();
      const store = group.members[0].url(database, new URL(balancer.address).host);
      const node = await (await serve(store, ['--standby'])).ready(slowly.deadlineMs);
      const standbys: ServeProcess[] = [];
      const addStandby = async () => {
        standbys.push(await (await serve(store, ['--standby'])).waitsFor(/is in use/));
      };

      await using chasqui = await patientClient(node.address, await registerUser(node.address));
      await chasqui.queues.create({ name: 'jobs' });
      const sends = keepSending(chasqui);
      const progress = () => sends.progress(slowly.deadlineMs, [node, ...standbys]);

      await progress();
      await mishap({ group, database, balancer, node, addStandby, progress });
      await progress();

      const confirmed = await sends.end();
      assert.equal(await receiveAll(chasqui), confirmed);
      await Promise.all(standbys.map((standby) => standby.waitsFor(/is in use/)));
    }),
  );

/** The lock of a store belongs to one member. A node on another member therefore takes over. */
const takesOverCleanly = ({ members: [first, second] }: DatabaseGroup) =>
  withServe(async (serve) => {
    const database = await first.createDatabase();
    const node = await (await serve(first.url(database))).ready(slowly.deadlineMs);
    const token = await registerUser(node.address);
    await using before = await patientClient(node.address, token);
    await before.queues.create({ name: 'jobs' });

    // Each commit of the first node ends an attempt of the second one's start, so this leaves gaps.
    const confirmed: string[] = [];
    let count = 0;
    const sendUntilExit = () => {
      const payload = `job-${count++}`;
      const sent = before.queue('jobs').send({ payload }, { signal: AbortSignal.timeout(2_000) });
      sent.then(() => confirmed.push(payload)).catch(() => {});
      return !node.runs;
    };
    const next = await serve(second.url(database));
    await waitUntil('the first node ends', sendUntilExit, slowly);
    assert.match((await node.exit()).said, 'another node has taken over');

    await next.ready(slowly.deadlineMs);
    await using after = await patientClient(next.address, token);
    const stored = new Set(await receiveAll(after));
    assert.ok(confirmed.length > 0);
    assert.ok(confirmed.every((payload) => stored.has(payload)));
  });

const groups = {
  Galera: withGalera,
  'Group Replication': withGroupReplication('single-primary'),
  'Group Replication with several primaries': withGroupReplication('multi-primary'),
};

for (const [name, withGroup] of Object.entries(groups)) {
  for (const [event, mishap] of Object.entries(mishaps)) {
    test(`${name}: no node exits and no message is lost when ${event}`, () =>
      withGroup((group) => losesNothing(group, mishap)));
  }
}

test('Galera: a node on another member takes the store over, and neither node reports a loss', () =>
  withGalera(takesOverCleanly));

test.run();
