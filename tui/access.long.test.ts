import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../broker/test/rig/test-unless.ts';
import { groupOptions, newTopicOptions, withDefaults } from '../proto/options.ts';
import { type ChasquiError, connect } from './client/client.ts';
import type { TmuxTerminal } from './pictures/tmux-terminal.ts';
import { assertGivenBack, narrow, quit, wide, withUp } from './test/with-up.ts';

const test = testUnless(missingPackage('tmux'));

test('a queue gets options from the keyboard, and without any those that the form shows', () =>
  withUp(narrow, async (rig) => {
    const { terminal } = rig;
    await using chasqui = await connect({ context: 'local' });
    await terminal.until(/No queues yet/);
    await terminal.type('cplain\r');
    await terminal.until(/✔ Created queue plain/);
    await terminal.type('cnews\t\t\t\td\t\t100\t10MiB\td\ty');
    await terminal.until(/Private +┃ ○ no +● yes/);
    await terminal.press('Enter');
    await terminal.until(/✔ Created queue news/);
    assert.equal((await chasqui.queues.info('plain')).options, withDefaults(groupOptions));
    const wanted = { expiredTo: 'dead', maxLength: 100, maxBytes: 10 * 1024 ** 2, overflow: 'drop-oldest' } as const;
    assert.equal((await chasqui.queues.info('news')).options, {
      ...withDefaults(groupOptions),
      ...wanted,
      private: true,
    });
    await terminal.type('O\t\t\t\t\t\t0\r');
    await terminal.until(/✔ Changed the options of the queue news/);
    assert.is((await chasqui.queues.info('news')).options.maxBytes, 0);
    const { partitions, ...options } = withDefaults(newTopicOptions);
    const topic = await chasqui.topics.create({ name: 'bills' });
    assert.equal([topic.options, topic.partitions.length], [options, partitions]);
    await quit(terminal);
    await assertGivenBack(rig);
  }));

test('rights are granted, and a token does what it was made for and no more', () =>
  withUp(wide, async (rig) => {
    const { folder, terminal } = rig;
    await using chasqui = await connect({ context: 'local' });
    await chasqui.queues.create({ name: 'orders' });
    await chasqui.users.register({ username: 'ana', password: 'long enough' });
    await terminal.type('5');
    await terminal.until(/Users 2[\s\S]* ana /);
    await terminal.type('j\rcbills.*\ty\r');
    await terminal.until(/▸ bills\.\* +publish/);
    assert.equal(
      (await chasqui.grants.list({ username: 'ana' })).grants.map(({ pattern, rights }) => [pattern, rights]),
      [['bills.*', ['publish']]],
    );
    await terminal.type('dy');
    await terminal.until(/Nothing yet: c grants rights/);
    assert.equal((await chasqui.grants.list({ username: 'ana' })).grants, []);
    await terminal.press('Escape');
    await useToken(terminal, folder, chasqui.nodes);
    await terminal.press('Escape');
    await quit(terminal);
    await assertGivenBack(rig);
  }));

async function useToken(terminal: TmuxTerminal, folder: string, nodes: readonly string[]): Promise<void> {
  await terminal.until(/t your tokens/);
  await terminal.type('tcshop\torders\ty\r');
  await terminal.until(/The token shop/);
  await terminal.type('s');
  await terminal.until(/Saved as .*shop\.token/);
  const file = join(folder, 'shop.token');
  assert.is(statSync(file).mode & 0o777, 0o600);
  await using program = await connect({ nodes: [...nodes], token: readFileSync(file, 'utf8') });
  await program.queue('orders').send({ payload: 1 });
  const codeOf = (call: Promise<unknown>): Promise<string> =>
    call.then(
      () => 'done',
      ({ code }: ChasquiError) => code,
    );
  assert.is(await codeOf(program.queue('orders').receiveBatch({ waitMs: 0 })), 'forbidden');
  await terminal.press('Escape');
  await terminal.until(/▸ shop +orders +publish/);
  await terminal.type('dy');
  await terminal.until(/The token shop is worth nothing any more/);
  assert.is(await codeOf(program.queue('orders').send({ payload: 2 })), 'invalid_token');
}

test.run();
