import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Chasqui } from '../../client/client.ts';
import { commandForms } from '../../commands/command-form-registry.ts';
import { offeredValues } from '../diagnosis/advised-actions.ts';
import { withScreen } from '../test/with-screen.ts';

async function given(client: Chasqui): Promise<void> {
  await client.queues.create({ name: 'builds' });
  const payloads = ['big mail', 'big text', 'small mail', 'small text'];
  await client.queue('builds').send(payloads.map((payload) => ({ payload })));
}

test('an offered command keeps all its options, and its question counts each match once', () =>
  withScreen({ given }, async (_, client) => {
    const options = ['--search', 'big', '--or', 'small text', '--or', 'text', '--when-idle'];
    const values = offeredValues(['queue', 'postpone', 'builds', ...options, '--max-leased', '2']);
    const prepared = commandForms['queue postpone'].prepare({ name: 'builds', ...values });

    assert.is(
      prepared.shellText,
      "chasqui queue postpone builds --search big --or 'small text' --or text --when-idle --max-leased 2",
    );
    assert.match(
      (await prepared.question(client)) ?? '',
      /^3 of 4 waiting messages match big or small text or text\. .*at most 2 at once/,
    );
  }));

test('postponed messages get a tab, whose list and deletion leave out a delayed message', () =>
  withScreen({ given }, async (ui, client) => {
    const queue = client.queue('builds');
    await queue.send({ payload: 'big mail reminder', delayMs: 86_400_000 });
    await queue.postpone('big');

    await ui.resize(120, 40);
    await ui.press('1');
    await ui.until(/scheduled 3 +postponed 2/);
    await ui.press('hhh');
    await ui.until(/\[postponed 2\].*due within.*big mail.*big text/s);
    assert.not.match(ui.text, 'reminder');

    await ui.press('<enter>/mail<enter><ctrl-x>');
    await ui.until(/1 of 2 postponed messages match/);
  }));

test('the question of a timed rule warns if a ready or delayed match may expire', () =>
  withScreen({ given }, async (_, client) => {
    const questionOf = async (values: Record<string, string>) =>
      (await commandForms['queue postpone']
        .prepare({ name: 'builds', ...values })
        .question(client))!;
    await client.queue('builds').send([
      { payload: 'urgent', ttlMs: 3_600_000 },
      { payload: 'reminder', ttlMs: 3_600_000, delayMs: 600_000 },
    ]);

    assert.match(await questionOf({ search: 'urgent' }), 'Postponed messages may expire');
    assert.match(await questionOf({ search: 'reminder' }), 'Postponed messages may expire');
    assert.not.match(await questionOf({ search: 'big' }), 'expire');
    assert.not.match(await questionOf({ search: 'urgent', rate: '5/s' }), 'expire');
  }));

test('a queue whose trouble is only about postponed messages opens their tab', () =>
  withScreen({ given }, async (ui, client) => {
    const queue = client.queue('builds');
    await queue.postpone('big', { or: ['small'], whenIdle: true });
    await queue.pause();

    await ui.resize(120, 40);
    await ui.press('1');
    await ui.until(/\[postponed 4\].*big mail/s);
  }));

test.run();
