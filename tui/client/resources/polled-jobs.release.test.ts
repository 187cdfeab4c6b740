import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { maintenanceDefaults } from '../../../broker/runtime/store/maintenance.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { withNode } from '../../../broker/test/rig/with-node.ts';
import { connect } from '../client.ts';

const history = { bytes: 200_000, ms: 3_600_000 };
const maintenance = { ...maintenanceDefaults, checkpointEntries: 1, checkpointMs: 0, history };

test('a page that polls a job sees its end, although other traffic has pushed the message out of the history', () =>
  withNode({ partitions: 1, maintenance }, async ({ address, adminToken }) => {
    await using client = await connect({ nodes: address, token: adminToken });
    await client.queues.create({ name: 'jobs', dedupUntil: 'end', leaseMs: 600_000 });
    await client.queues.create({ name: 'noise' });
    const jobs = client.queue('jobs');
    const noise = client.queue('noise');
    const statusOf = (id: string) =>
      client.messages.status(id, { history: true }).then(
        ({ groups }) => groups[0]!.state,
        ({ code }) => code,
      );
    const makeNoise = async (bytes: number) => {
      const { id } = await noise.send({ payload: new Uint8Array(bytes) });
      await (await noise.receiveBatch())[0]!.ack();
      return id;
    };
    const { id } = await jobs.send({ payload: 'import', dedupId: 'import-7' });
    const { id: unpolled } = await jobs.send({ payload: 'other' });
    const [job, other] = await jobs.receiveBatch({ max: 2 });
    const witness = await makeNoise(1);
    await waitUntil('the history has moved past the job', async () => {
      await makeNoise(20_000);
      assert.equal(
        [await statusOf(id), (await jobs.find('import-7'))?.state],
        ['leased', 'leased'],
      );
      return (await statusOf(witness)) === 'message_gone';
    });
    assert.is(await statusOf(id), 'leased');

    await Promise.all([job!.ack({ result: 42 }), other!.ack()]);
    await waitUntil('the finished messages are deleted', async () => {
      await makeNoise(1);
      return (await statusOf(unpolled)) === 'message_gone';
    });
    assert.is(await statusOf(id), 'acked');
    assert.is((await jobs.find('import-7'))?.result, 42);

    const afterEnd = await makeNoise(1);
    await waitUntil('the history has moved past the end too', async () => {
      await makeNoise(20_000);
      return (await statusOf(afterEnd)) === 'message_gone';
    });
    assert.is(await statusOf(id), 'acked');
    assert.is((await jobs.find('import-7'))?.result, 42);
  }));

test.run();
