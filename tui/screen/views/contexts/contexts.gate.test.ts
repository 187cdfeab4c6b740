import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../client/client.ts';
import { ContextStore } from '../../../client/contexts/context-store.ts';
import { withNodeAndClient } from '../../../client/test/with-node.ts';
import { password, withCommands } from '../../../commands/test/with-commands.ts';
import { withTlsCommands } from '../../../commands/test/with-tls-commands.ts';
import { isLoggedOut } from '../../broker-connection.ts';
import { type ScreenSetup, TestScreen, withScreen } from '../../test/with-screen.ts';

const shellContext = async () => (await new ContextStore().read()).current;

test('Enter connects only this screen, and U makes a context the default of shells', () =>
  withCommands(({ run }) =>
    withNodeAndClient(async (there, { url }) => {
      await there.queues.create({ name: 'theirs' });
      await run('context mark bob --color red --protected yes');
      await using client = await connect({ context: 'ana' });
      await using ui = new TestScreen(client, {
        contextName: 'ana',
        view: 'contexts',
        isSteady: true,
      });
      await ui.expectFrames('contexts');
      await using reader = new TestScreen(client, { view: 'contexts', isReadOnly: true });
      assert.match(await reader.press('jU'), 'This screen is read-only');
      assert.match(await ui.press('d'), 'This screen uses ana.');
      assert.match(await ui.press('jd<down><enter>'), 'Type bob to confirm.');
      assert.match(
        await ui.press(`<escape>1cours<enter>6c<escape>c${url}<tab><tab>other<enter>`),
        /Welcome to Chasqui.*not encrypted.*▸ Log in.*Register/s,
      );
      assert.match(await ui.press(`<down><enter>carla<tab>${password}<enter>`), /Repeat +┃/);
      assert.match(await ui.press(`${password}<enter>1y`), /^ chasqui carla@other .*▸ +theirs/s);
      assert.equal([ui.copied, await shellContext()], [['theirs'], 'ana']);
      assert.match(await ui.press('@'), /login carla --context other.*register carla(?!.*ours)/s);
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
    assert.match(
      await ui.press(`:register<enter>eve@a.b<tab>${password}<tab>x<enter>`),
      'The two passwords differ.',
    );
    assert.match(
      await ui.press(`<backspace>${password}<enter>`),
      'connected to eve@a.b@ana as eve@a.b.',
    );
    assert.match(await logIn('BOB'), /^ chasqui bob@ana .*connected to bob@ana as bob\./s);
    assert.is((await run('whoami')).rows[0].username, 'ana');
    await run('logout');
    assert.match(await logIn('eve@a.b'), /^ chasqui eve@a.b@ana /);
    assert.match(await logIn('Ana'), 'connected to ana as ana.');
    assert.equal(Object.keys((await new ContextStore().read()).contexts), [
      'bob',
      'ana',
      'bob@ana',
      'eve@a.b@ana',
    ]);
  }));

/** Opens a screen on a node to which the user has never logged in. */
const withWelcome = (body: (ui: TestScreen) => Promise<void>, setup: ScreenSetup = {}) =>
  withCommands(async ({ url }) => {
    await using client = await connect({ nodes: url });
    await using ui = new TestScreen(client, { hasNoLogin: true, target: { url }, ...setup });
    await ui.until(/▸ Log in/);
    await body(ui);
  });

test('before a login, the screen shows only a welcome, whichever view was asked for', () =>
  withWelcome(
    async (ui) => {
      for (const keys of ['', '<escape>', '1', ':']) {
        const text = await ui.press(keys);
        assert.match(text, /not logged in.*▸ Log in.*Register/s);
        assert.not.match(text, /✖|token|Queues|0 home/);
      }
      assert.is(ui.text.match(/127\.0\.0\.1/g)?.length, 1, 'the address stands once');
      assert.match(await ui.resize(60, 16), /▸ Log in.*Use another broker.*Saved contexts/s);
    },
    { view: 'queues' },
  ));

test('the welcome logs in, and saves the connection without making it the default of shells', () =>
  withWelcome(async (ui) => {
    assert.not.match(await ui.press('<enter>'), 'Repeat');
    assert.match(await ui.press(`bob<tab>${password}<enter>`), /● live.*connected to \S+ as bob/s);
    assert.is(ui.text.split('\n')[0]!.match(/127\.0\.0\.1/g)?.length, 1);
    assert.is(await shellContext(), 'ana');
  }));

test('the welcome registers a user, and leads to the other brokers and back', () =>
  withWelcome(async (ui) => {
    assert.match(await ui.press('G<enter>'), /\[6 contexts\].*ana/s);
    assert.not.match(ui.text, '✖');
    await ui.press('0');
    assert.match(await ui.press('<down><enter>Ana María<tab><enter>'), /┃ Ana María.*"Ana-Maria"/s);
    const text = await ui.press(`<ctrl-u>carla<tab>${password}<tab>${password}<enter>`);
    assert.match(text, /carla@.*● live.*\[0 home\]/s);
  }));

test('the welcome asks for the address, then for the CA, and saves both only with the login', () =>
  withTlsCommands(async ({ url, run }) => {
    const { host } = new URL(url);
    const client = await connect({ nodes: url });
    await client.close();
    await using given = new TestScreen(client, { hasNoLogin: true, target: { url: host } });
    assert.is((await given.until(/CA file ┃.*An unknown CA signed/s)).match(/✖/g)?.length, 1);

    await using ui = new TestScreen(client, { hasNoLogin: true });
    assert.not.match(await ui.until(/Welcome to Chasqui.*Address ┃/s), /✖|127\.0/);
    assert.match(await ui.press(`${host}/docs<enter>`), /CA file ┃.*An unknown CA signed/s);
    assert.match(await ui.press('~/ca.pem<enter>'), `${url} (TLS)`);
    assert.equal((await run('context ls')).rows, []);

    assert.match(
      await ui.press(`<enter>Ana<tab>${password}<enter>`),
      `chasqui ana@${host}  ● live`,
    );
    assert.is((await run('whoami')).rows[0].username, 'ana');
  }));

test('L ends the session at the node after giving messages back, and the screen offers to log in', () =>
  withCommands(async ({ run, url }) => {
    await run('queue create secrets');
    await run('queue send secrets 1');
    await using client = await connect();
    await using ui = new TestScreen(client, { contextName: 'ana', view: 'queues' });
    assert.match(await ui.press('rLj<enter>'), /● live.*Nothing was changed/s);
    const { accessToken } = (await new ContextStore().get('ana')).context;
    await ui.press('L<down><enter>');
    assert.not.match(await ui.until(/not logged in.*▸ Log in.*✔ Logged out/s), 'secrets');
    await using copy = await connect({ nodes: url, token: accessToken! });
    assert.ok(await copy.users.me().then(() => false, isLoggedOut), 'the token has ended');
    assert.match(await ui.press(`<enter>ana<tab>${password}<enter>1`), /● live.*\[ready 1\]/s);
    assert.is((await run('queue browse secrets')).rows[0].attempts, 0);
  }));

test('the screen makes no other request during a logout, and goes on if the logout fails', () =>
  withCommands(async () => {
    await using client = await connect();
    await using ui = new TestScreen(client, { contextName: 'ana', view: 'queues' });

    let hasPolled = false;
    client.sessions.logOut = async () => {
      ui.session.update();
      ui.screen.read('probe', async () => (hasPolled = true));
      await client.users.me();
      throw new Error('The logout has failed.');
    };
    await ui.press('L<down><enter>');

    await ui.until(/● live.*The logout has failed/s);
    assert.not(hasPolled);
  }));

test('the first admin can set a password before logging out, and is not logged in again without it', () =>
  withScreen({}, async (_, client, { url }) => {
    let ownerLogins = 0;
    const logInAsOwner = async () => void ownerLogins++;
    await using ui = new TestScreen(client, { logInAsOwner, startedHere: 'node', target: { url } });
    assert.match(
      await ui.press(':logout<enter>'),
      /first admin has no\W+password.*▸ Stay logged in/s,
    );
    await ui.press('<down><enter>a new password<tab>a new password<enter>');
    await ui.until(/not logged in.*▸ Log in/s);
    assert.is(ownerLogins, 0);
    await using fresh = await connect({ nodes: url });
    await fresh.sessions.logIn({ username: 'admin', password: 'a new password' });
    assert.match(await ui.press('q'), 'Programs may use this broker.');
  }));

test('the commands that the screen offers name its broker', () =>
  withCommands(async ({ url }) => {
    await using client = await connect({ context: 'bob' });
    await using ui = new TestScreen(client, { contextName: 'bob', view: 'queues' });
    assert.match(await ui.press('corders<enter>'), 'chasqui queue create orders --context bob');
    for (const payload of [1, 2]) {
      await client.queue('orders').send({ payload });
    }
    assert.match(await ui.press('r@'), 'chasqui queue receive orders --context bob');

    const { accessToken: token } = await client.sessions.logIn({ username: 'bob', password });
    await using unsaved = await connect({ nodes: url, token });
    await using byUrl = new TestScreen(unsaved, { view: 'queues', target: { url } });
    assert.match(await byUrl.press('r@'), `chasqui queue receive orders --url ${url}`);
  }));

test.run();
