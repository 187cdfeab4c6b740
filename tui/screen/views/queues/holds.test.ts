import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../../client/client.ts';
import { withScreen } from '../../test/with-screen.ts';

async function holdCalls(client: Chasqui): Promise<void> {
  await client.queues.create({ name: 'calls', maxHoldMs: 600_000, lateAfterMs: 1 });
  const calls = client.queue('calls');
  await calls.send([{ payload: 1 }, { payload: 2 }]);

  const [job] = await calls.receiveBatch({ max: 1, consumer: 'web-1' });
  await job!.nack({ temporary: true, delayMs: 600_000, hold: 'queue' });
}

for (const view of ['queues', 'home'] as const) {
  test(`the view ${view} names a hold and its worker, and Z ends the hold`, () =>
    withScreen({ view, given: holdCalls }, async (ui, client) => {
      await ui.until(/web-1 holds delivery/i);
      await ui.press('Z');
      assert.is((await client.queue('calls').receiveBatch({ max: 1 })).length, 1);
    }));
}

test.run();
