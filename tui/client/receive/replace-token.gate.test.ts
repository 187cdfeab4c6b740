import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { type Chasqui, connect } from '../client.ts';
import { withNodeAndClient } from '../test/with-node.ts';

const tokenFor = (client: Chasqui, name: string, pattern = 'jobs') =>
  client.tokens.create({ name, pattern, rights: ['consume'] });

test('a job runs once although the token of its worker is replaced and revoked', () =>
  withNodeAndClient(async (client, node) => {
    await client.queues.create({ name: 'jobs', leaseMs: 600_000 });
    await client.queues.create({ name: 'witness', leaseMs: 600_000 });
    const jobs = client.queue('jobs');
    const old = await tokenFor(client, 'old', '*');
    let { token } = old;
    await using working = await connect({ nodes: node.url, token: () => token });
    const gate = Promise.withResolvers<void>();
    const worker = working.queue('jobs').work(() => gate.promise);
    const { id } = await jobs.send({ payload: 1 });
    await client.queue('witness').send({ payload: 2 });
    await working.queue('witness').receiveBatch();
    await waitUntil('the job runs', () => worker.running === 1);

    ({ token } = await tokenFor(client, 'new'));
    await client.tokens.remove(old.id);
    // The new token does not cover this queue, so its message returns as soon as the node acts on
    // the revocation.
    const [returned] = await client.queue('witness').receiveBatch({ waitMs: 30_000 });
    assert.is(returned?.attempt, 1);
    const again = await jobs.receiveBatch({ waitMs: 1_000 });
    gate.resolve();
    await worker.stop();
    assert.equal(again, []);
    assert.is((await client.messages.ended(id)).state, 'acked');
  }));

test.run();
