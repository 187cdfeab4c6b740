import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { type ClusterRig, withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { adminToken, registerUser, userToken } from '../rig/test-users.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { WrongClock } from '../rig/wrong-clock.ts';

const test = testUnless(missingPackage('libfaketime', 'zookeeper'));

const names = ['n1', 'n2', 'n3'];
const partitions = 2;
const daySeconds = 86_400;
const charge = { payload: { cents: 500 }, dedupId: 'order-8' };

const refusalOf = (call: Promise<unknown>) =>
  call.then(
    () => 'none',
    ({ code }) => code,
  );
const addressOf = (rig: ClusterRig) => rig.nodes.get('n1')!.address;

/** Starts or restarts all nodes, with their clocks ahead by this many days. */
async function startOnDay(rig: ClusterRig, clock: WrongClock, day: number): Promise<void> {
  await rig.end();
  clock.set(day * daySeconds);
  for (const name of names) {
    rig.environments.set(name, clock.environment);
  }
  await Promise.all(names.map((name) => rig.start(name)));
  rig.token = await (day === 0 ? registerUser : userToken)(addressOf(rig));
  await rig.settled('n1');
}

async function connectAsAdmin(rig: ClusterRig): Promise<Chasqui> {
  const { address, data } = rig.nodes.get('n1')!;
  return connect({ nodes: address, token: await adminToken(address, data) });
}

/** Lets the user Ben write into a partition until its history has lost this message. */
async function floodUntilGone(rig: ClusterRig, partition: number, isGone: () => Promise<boolean>) {
  const nodes = addressOf(rig);
  await using ben = await connect({ nodes, token: await registerUser(nodes, 'ben') });
  const name = Array.from({ length: 100 }, (_, index) => `videos-${index}`).find(
    (one) => partitionOfQueue(one, partitions) === partition,
  )!;
  await ben.queues.create({ name });
  const writeMore = async () => {
    await ben.queue(name).send({ payload: new Uint8Array(1024 * 1024) });
    await (await ben.queue(name).receiveBatch())[0]!.ack();
    return isGone();
  };
  await waitUntil('the history is trimmed', writeMore, slowly);
}

async function moveLeader(rig: ClusterRig, partition: number): Promise<void> {
  await using admin = await connectAsAdmin(rig);
  const leaderOf = async () => (await admin.cluster()).partitions[partition]!.leader;
  const before = await leaderOf();
  const next = names.find((name) => name !== before)!;
  await admin.moveLeader(partition, next);
  await waitUntil('the leader has moved', async () => (await leaderOf()) === next);
}

/** Ana's page sends two jobs with a token that may only send. One of them gets a result. */
async function runJobs(rig: ClusterRig) {
  await using ana = await connect({ nodes: addressOf(rig), token: rig.token });
  const { partition } = await ana.queues.create({
    name: 'charges',
    dedupUntil: 'end',
    keepAckedIds: true,
    keepResultsMs: 3 * daySeconds * 1_000,
  });
  const { token } = await ana.tokens.create({ name: 'page', rights: ['publish'] });
  await using page = await connect({ nodes: addressOf(rig), token });
  const [kept, plain] = await page.queue('charges').send([charge, { payload: 'plain' }]);
  const [first, second] = await ana.queue('charges').receiveBatch({ max: 2 });
  await first!.ack({ result: 'charged' });
  await second!.ack();
  return { partition, token, id: kept!.id, plainId: plain!.id };
}

test("a page reads its result two days later, after a neighbour's flood and a leader move", () =>
  withTemporaryDirectory((directory) =>
    withEmptyCluster(async (rig) => {
      const clock = new WrongClock(join(directory, 'clock'));
      rig.settings = { partitions };
      await startOnDay(rig, clock, 0);
      await using admin = await connectAsAdmin(rig);
      await admin.updateClusterSettings({ historyBytes: limits.historyBytesMin });
      const { partition, token, id, plainId } = await runJobs(rig);
      await using page = await connect({ nodes: addressOf(rig), token });
      const isGone = (one: string) => async () =>
        (await refusalOf(page.messages.ended(one))) === 'result_gone';

      await floodUntilGone(rig, partition, isGone(plainId));
      await startOnDay(rig, clock, 2);
      await moveLeader(rig, partition);

      assert.is((await page.messages.ended(id)).result, 'charged');
      assert.is((await page.queue('charges').find(charge.dedupId))?.result, 'charged');
      const again = await page.queue('charges').send(charge, { wait: true });
      assert.equal([again.id, again.result], [id, 'charged']);
      await using ben = await connect({
        nodes: addressOf(rig),
        token: await userToken(addressOf(rig), 'ben'),
      });
      assert.is(await refusalOf(ben.messages.ended(id)), 'message_not_found');

      await startOnDay(rig, clock, 4);
      await waitUntil('the result has expired', isGone(id));
      assert.is.not((await page.queue('charges').send(charge)).id, id);
    }),
  ));

test.run();
