import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { withScreen } from '../test/with-screen.ts';
import { rememberPayload } from './payload-history.ts';

async function given(client: Chasqui): Promise<void> {
  await client.queues.create({ name: 'orders' });
  await client.topics.create({ name: 'news' });
}

test('the send forms recall the sent payloads, and keep the typed text', () =>
  withScreen({ view: 'queues', given }, async (ui, client) => {
    await ui.press('pfirst<enter>psecond<enter>punsent<escape>');

    assert.match(await ui.press('2pmine<ctrl-p>'), '┃ second');
    assert.match(await ui.press('<ctrl-p><ctrl-p>'), /┃ first.*no earlier payload/s);
    assert.match(await ui.press('<ctrl-n><ctrl-n>'), '┃ mine');

    await ui.press('<ctrl-p>!<enter>');
    const { messages } = await client.topics.read('news', {});
    assert.is(messages[0]!.payloadBase64, btoa('second!'));
  }));

test('the next login recalls nothing', () =>
  withScreen({ view: 'queues', given }, async (ui) => {
    await ui.press('psecret<enter>');
    ui.screen.connect(ui.screen.connection.broker, ui.screen.view);

    assert.match(await ui.press('p<ctrl-p>'), 'There is no earlier payload of this login.');
  }));

test('the history keeps the newest 50 payloads, up to 8 MiB', () => {
  const history: string[] = [];
  for (let n = 0; n < 60; n++) {
    rememberPayload(history, `${n}`);
  }
  assert.is(history.length, 50);

  for (const letter of 'abc') {
    rememberPayload(history, letter.repeat(3 * 1024 * 1024));
  }
  assert.equal(
    history.map((payload) => payload[0]),
    ['c', 'b'],
  );
});

test.run();
