import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../../../broker/test/rig/wait-until.ts';
import type { Chasqui } from '../../../client/client.ts';
import { detailsOf, withScreen } from '../../test/with-screen.ts';

async function rejectAll(client: Chasqui, name: string, errors: readonly string[]): Promise<void> {
  const queue = client.queue(name);
  await queue.send(errors.map((payload) => ({ payload })));
  const messages = await queue.receiveBatch({ max: errors.length });
  for (const [index, message] of messages.entries()) {
    await message.reject(errors[index]!);
  }
}

test('the map does not blame the last error for all dead letters', () => {
  const given = async (client: Chasqui) => {
    await client.queues.create({ name: 'cards' });
    await rejectAll(client, 'cards', ['bad amount', 'bad amount', 'bad amount', 'card declined']);
  };
  return withScreen(
    { given, view: 'flow' },
    async (ui) => void (await ui.until(/4 dead letters, 75%: bad amount/)),
  );
});

test('home blames the queue that dead letters have left, and not their target', () => {
  const given = async (client: Chasqui) => {
    await client.queues.create({ name: 'graves' });
    await client.queues.create({ name: 'tasks', deadTo: 'graves' });
    await rejectAll(client, 'tasks', ['no IBAN', 'no IBAN']);
    await waitUntil(
      'the letters have moved',
      async () => (await client.queues.info('tasks')).counts.dropped === 2,
    );
  };
  return withScreen({ given, view: 'home' }, async (ui) => {
    const frame = await ui.until(/no IBAN +tasks.*2 dead letters moved to graves/s);
    assert.not.match(detailsOf(ui), 'Start the workers');
    assert.not.match(frame, 'No consumers');
  });
});

test.run();
