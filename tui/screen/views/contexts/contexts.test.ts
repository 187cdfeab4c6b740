import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../client/client.ts';
import { ContextStore } from '../../../client/contexts/context-store.ts';
import { withNodeAndClient } from '../../../client/test/with-node.ts';
import { password, withCommands } from '../../../commands/test/with-commands.ts';
import { TestScreen } from '../../test/with-screen.ts';

const shellContext = async () => (await new ContextStore().read()).current;

test('Enter connects only this screen, and U makes a context the default of shells', () =>
  withCommands(({ run }) =>
    withNodeAndClient(async (there, { url }) => {
      await there.queues.create({ name: 'theirs' });
      await run('context mark bob --color red --protected yes');
      await using client = await connect({ context: 'ana' });
      await using ui = new TestScreen(client, { contextName: 'ana', view: 'contexts', isSteady: true });
      await ui.expectFrames('contexts');
      await using reader = new TestScreen(client, { view: 'contexts', isReadOnly: true });
      assert.match(await reader.press('jU'), 'This screen is read-only');
      assert.match(await ui.press('d'), 'This screen uses ana.');
      assert.match(await ui.press('jd<down><enter>'), 'Type bob to confirm.');
      assert.match(await ui.press(`<escape>1cours<enter>6cother<tab>${url}<enter><enter>`), 'Log in to other');
      assert.match(await ui.press(`carla<tab>${password}<enter>`), /│ ✖ /);
      assert.match(await ui.press(`<tab>${password}<enter>1y`), /^ chasqui carla@other .*▸ +theirs/s);
      assert.equal([ui.copied, await shellContext()], [['theirs'], 'ana']);
      assert.match(await ui.press('@'), /login carla --context other.*register carla.*queue create ours/s);
      assert.match(await ui.press('6GUOc<tab>y<enter>'), /^ chasqui {2}carla@other {2}protected/);
      assert.is(await shellContext(), 'other');
      assert.match(await ui.press(':context go ana<enter>1'), /^ chasqui ana .*▸ +ours/s);
    }),
  ));

test('a login as another user gets a context of its own, with the same protection, and shells keep their user', () =>
  withCommands(async ({ run }) => {
    await run('context mark ana --protected yes');
    await using client = await connect();
    await using ui = new TestScreen(client, { contextName: 'ana', view: 'queues' });
    const logIn = (user: string) => ui.press(`:login<enter>${user}<tab>${password}<enter>`);
    assert.match(await logIn('bob'), 'connected to bob@ana as bob. Shells stay with ana.');
    assert.ok(ui.screen.connection.mark.protected);
    assert.match(await ui.press(`:register<enter>eve@a.b<tab>${password}<enter>`), 'The two passwords differ.');
    assert.match(await ui.press(`${password}<enter>`), 'connected to eve@a.b@ana as eve@a.b.');
    assert.match(await logIn('bob'), 'connected to bob@ana as bob.');
    assert.is((await run('whoami')).rows[0].username, 'ana');
    await run('logout');
    assert.match(await logIn('eve@a.b'), 'connected to eve@a.b@ana as');
    assert.match(await logIn('ana'), 'connected to ana as ana.');
    assert.equal(Object.keys((await new ContextStore().read()).contexts), ['bob', 'ana', 'bob@ana', 'eve@a.b@ana']);
  }));

test('a screen without a session opens with the login form, and saves its connection', () =>
  withCommands(async ({ url }) => {
    await using client = await connect({ nodes: url });
    await using ui = new TestScreen(client, {
      contextName: 'new',
      unsaved: { name: 'new', context: { nodes: [url] } },
    });
    await ui.until(/✖ not logged in.*Log in to new/s);
    assert.match(await ui.press(`bob<tab>${password}<enter>`), /● live.*connected to new as bob/s);
    assert.is(await shellContext(), 'ana');
  }));

test.run();
