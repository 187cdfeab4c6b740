import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type NodeSettings, startNode } from '../../broker/main.ts';
import { followEvents } from '../../broker/test/rig/http/follow-events.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { registerUser } from '../../broker/test/rig/test-users.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { testNodeSettings } from '../../broker/test/rig/with-node.ts';
import { type Chasqui, connect } from './client.ts';

interface Rig {
  readonly client: Chasqui;
  readonly address: string;
  readonly token: string;
  restart(): Promise<void>;
}

function withRestarts(
  changes: Partial<NodeSettings>,
  body: (rig: Rig) => Promise<void>,
): Promise<void> {
  return withTemporaryDirectory(async (data) => {
    let node = await startNode(testNodeSettings(data, changes));
    const address = node.addresses[0]!;
    const token = await registerUser(address);
    const client = await connect({ nodes: address, token });
    const restart = async () => {
      await node.close();
      node = await startNode(testNodeSettings(data, { ...changes, listen: [address] }));
    };
    try {
      await body({ client, address, token, restart });
    } finally {
      await client.close();
      await node.close();
    }
  });
}

test('a single node keeps a lease, the order of its key and a rate across two restarts', () =>
  withRestarts({}, async ({ client, restart }) => {
    await client.queues.create({ name: 'jobs', ordered: 'key', leaseMs: 3_600_000, rate: '2/h' });
    const jobs = client.queue('jobs');
    for (const job of ['a1', 'a2', 'a3']) {
      await jobs.send({ payload: job, key: 'a' });
    }
    const [first] = await jobs.receiveBatch({ waitMs: 0 });
    for (const _ of [1, 2]) {
      await restart();
      assert.equal(await jobs.receiveBatch({ waitMs: 0 }), []);
    }
    await first!.ack();
    const [second] = await jobs.receiveBatch({ waitMs: 0 });
    assert.equal([second?.json(), second?.attempt], ['a2', 1]);
    await second!.ack();
    assert.equal(await jobs.receiveBatch({ waitMs: 0 }), []);
  }));

test('a single node releases the messages of an event stream at its stop, and counts no attempt', () =>
  withRestarts({}, async ({ client, address, token, restart }) => {
    await client.queues.create({ name: 'jobs', leaseMs: 3_600_000 });
    await client.queue('jobs').send({ payload: 1 });
    await (await followEvents(`${address}/v1/queues/jobs/events`, { token })).until(1);
    await restart();
    assert.is((await client.queue('jobs').receiveBatch({ waitMs: 0 }))[0]?.attempt, 1);
  }));

test('a late ack counts, and does not make the other acks of its batch late', () =>
  withRestarts({}, async ({ client }) => {
    await client.queues.create({ name: 'jobs', leaseMs: 1_000 });
    const jobs = client.queue('jobs');
    for (const job of [1, 2, 3, 4]) {
      await jobs.send({ payload: job });
    }
    const messages = await jobs.receiveBatch({ max: 4 });
    await waitUntil('the leases ran out', async () => (await jobs.info()).counts.ready === 4);
    const options = [{ late: true }, {}, { late: true, result: 3 }, { late: false }];
    const acks = messages.map((message, index) =>
      message.ack(options[index]).then(
        () => 'acked',
        ({ code }) => code,
      ),
    );
    assert.equal(await Promise.all(acks), ['acked', 'stale_lease', 'acked', 'stale_lease']);
  }));

test.run();
