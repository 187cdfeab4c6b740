import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { connect } from '../client/client.ts';
import { ContextStore } from '../client/internal.ts';
import { type CommandRig, password, withCommands } from '../commands/test/with-commands.ts';
import { showSecret } from './dialogs/show-secret.ts';
import { clickableText, keyEvents, TestScreen } from './test/with-screen.ts';

const secret = 's3cret';
const logInBob = `bob<tab>${password}<enter>`;

/** Leaves the secret in a name, a payload, a lease, the log, a draft, a search and the finder. */
function withTracesOfAna(body: (ui: TestScreen, rig: CommandRig) => Promise<void>): Promise<void> {
  return withCommands(async (rig) => {
    await rig.run('queue create open');
    await rig.run(`queue create ${secret} --private`);
    await using client = await connect();
    await using ui = new TestScreen(client, { contextName: 'ana', view: 'queues' });
    await ui.resize(80, 24);
    await ui.press(`p${secret}<escape>/${secret}<enter>p${secret}<enter>r:${secret}<escape>`);
    assert.match(await ui.press('@'), `queue send ${secret} ${secret}`);
    await body(ui, rig);
  });
}

const dialogs = ['', '@', '1p', '1/<up>', ':<up>'];
const everyPage = [...dialogs, ...'0123456789FI?u', ':s3', '1<tab>'];

async function assertNoTrace(ui: TestScreen, pages = dialogs): Promise<void> {
  for (const keys of pages) {
    ui.session.input(keyEvents(keys));
    await waitUntil('the screen has settled', () => ui.session.isSettled, { everyMs: 5 });
    ui.session.update();
    const text = `${ui.title}\n${clickableText(ui.frame)}`;
    assert.not.match(text, secret, `after ${keys}:\n${text}`);
    ui.session.input(keyEvents('<escape>'));
  }
}

test('after a logout, no view or dialog shows anything of the earlier user', () =>
  withTracesOfAna(async (ui) => {
    await ui.press('L<down><enter>');
    await ui.until(/▸ Log in/);
    await assertNoTrace(ui, ['', 'G<enter>@']);

    await ui.press('0');
    assert.match(await ui.press(`<enter>${logInBob}`), /^ chasqui bob@ana/);
    await assertNoTrace(ui, everyPage);
  }));

test('after a change of context, a late response reaches neither the screen nor the terminal', () =>
  withTracesOfAna(async (ui) => {
    const earlier = ui.screen;
    assert.match(await ui.press(':context go bob<enter>'), /^ chasqui bob /);

    earlier.activity.report('ok', secret, { command: secret });
    showSecret(earlier, 'token', secret, secret);
    await earlier.copy(secret, secret);
    await earlier.terminal.lend(async () => assert.unreachable('the pager opened'));
    assert.equal(ui.copied, []);
    await assertNoTrace(ui);
  }));

test('a session that ends closes an open form, and a login from a shell closes the welcome', () =>
  withTracesOfAna(async (ui, { run }) => {
    await ui.press(`1p${secret}`);
    await ui.screen.client.sessions.logOut();
    await ui.until(/▸ Log in/);
    await assertNoTrace(ui, ['', 'G<enter>@', '0']);

    await run('login ana --password-stdin', { stdin: password });
    await ui.until(/^ chasqui ana .*\[0 home\]/s);
  }));

test('the screen follows a shell that logs in another user, and gives the messages back', () =>
  withTracesOfAna(async (ui, { run }) => {
    const earlier = ui.screen;
    await using ana = await connect();
    await run('login bob --password-stdin', { stdin: password });
    await ui.until(/^ chasqui bob@ana/);
    await assertNoTrace(ui);

    await earlier.disconnect();
    assert.is((await ana.queues.info(secret)).counts.ready, 1);
  }));

test('the screen stays while the same user is logged in again', () =>
  withCommands(async ({ run }) => {
    await using client = await connect();
    await using ui = new TestScreen(client, { contextName: 'ana', view: 'contexts' });
    await ui.resize(80, 24);
    const { screen } = ui;
    const store = new ContextStore();
    const { username: _, ...withoutUser } = (await store.get()).context;

    await store.save('ana', withoutUser);
    await ui.press('<ctrl-r>');
    await run('login ana --password-stdin', { stdin: password });
    await ui.press('<ctrl-r>c');
    assert.ok(ui.screen === screen);
  }));

test.run();
