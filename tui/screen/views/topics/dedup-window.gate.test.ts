import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../../broker/test/rig/wait-until.ts';
import { limits } from '../../../../proto/limits.ts';
import type { Chasqui } from '../../../client/client.ts';
import { withScreen } from '../../test/with-screen.ts';

async function fillWithIds(client: Chasqui): Promise<void> {
  await client.topics.create({ name: 'events', dedupWindowMs: limits.dedupWindowMsMax });
  for (const dedupId of ['a', 'b', 'c', 'd']) {
    await client.topic('events').publish('', { payload: 1, dedupId });
  }
}

test('home shows a topic that forgets dedup ids, and leads to the form with its window', async () => {
  const before = { ...limits.packedDedupIds };
  Object.assign(limits.packedDedupIds, { from: 1, max: 2 });

  await withScreen({ given: fillWithIds }, async (ui, client) => {
    await ui.until(/Too many dedup ids in the topic events/);
    assert.match(await ui.press('0'), 'Enter see the topic');
    await ui.press('<enter>');
    await ui.until(/dedup window 1d/);

    await ui.press('O');
    await ui.until(/Dedup window +│ 1d/);
    await ui.press('<tab><ctrl-u>2h<enter>');
    const windowMs = async () => (await client.topics.info('events')).options.dedupWindowMs;
    await waitUntil('the window is changed', async () => (await windowMs()) === 7_200_000);
  }).finally(() => Object.assign(limits.packedDedupIds, before));
});

test.run();
