import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';
import type { Chasqui } from '../../client/client.ts';
import { withScreen } from '../test/with-screen.ts';

async function given(client: Chasqui): Promise<void> {
  await client.queues.create({ name: 'jobs' });
  await client.queue('jobs').send({ payload: [1, 2] });
}

test('the life of a message shows its result once it is acked', () =>
  withScreen({ view: 'queues', given }, async (ui, client) => {
    assert.match(await ui.press('<enter><enter>'), 'not delivered yet');
    const [message] = await client.queue('jobs').receiveBatch();
    await message!.ack({ result: { sum: 3 } });
    await waitUntil('the result is shown', async () =>
      (await ui.press('')).includes('result {"sum":3}'),
    );
  }));

test.run();
