import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../client/client.ts';
import { TestScreen, withScreen } from '../../test/with-screen.ts';

test('an admin creates a user, promotes her and changes her grants', () =>
  withScreen({ view: 'users' }, async (ui, client) => {
    assert.match(
      await ui.press('cana<tab>long password<tab>long passwort<enter>'),
      'The two passwords differ.',
    );
    assert.not.match(ui.text, 'long pass');
    assert.match(await ui.press('<backspace>d<enter>'), /▸ ana +● user/);
    assert.match(await ui.press(':user demote'), /▸ user demote +ana is not an admin/);
    assert.match(await ui.press('<escape>:user promote<enter><enter>'), /▸ ana +★ admin/);
    assert.match(await ui.press('<enter>corders.*<tab>y<enter>'), /▸ orders\.\* +publish /);
    assert.match(await ui.press('O<tab> <enter>'), /▸ orders\.\* +publish, consume/);
    assert.match(await ui.press('d<down><enter>'), 'No grants.');
    assert.equal((await client.grants.list()).grants, []);
    assert.not.match(JSON.stringify(ui.screen.activity.log), 'long pass');
  }));

test('an admin sets a quota, and the list shows its use and limit', () =>
  withScreen({ view: 'users' }, async (ui, client) => {
    await client.queues.create({ name: 'jobs' });
    assert.match(await ui.press(':user quota<enter><tab>5<enter>'), /▸ admin .* 1 of 5 /);
  }));

test('the secret of a token is shown once, can be copied or piped, and is not logged', () =>
  withScreen({ view: 'users' }, async (ui) => {
    assert.match(await ui.press(':tokens<enter>cshop<tab><tab>y<enter>y'), 'shown only once');
    const secret = ui.copied[0]!;
    await ui.press('|wc -c<enter>');
    await ui.until(new RegExp(`wc -c +done[^]*│ +${secret.length} `));
    assert.match(await ui.press('<escape><escape>'), /▸ shop +\* +publish/);
    assert.not.match(ui.text + JSON.stringify(ui.screen.activity.log), secret.slice(0, 30));
    assert.match(await ui.press('d<down><enter>'), 'No tokens.');
  }));

test("an admin lists a user's tokens, and the question before disabling names them", () =>
  withScreen({}, async (_, admin, node) => {
    await using ana = await connect({ nodes: node.url, token: await node.tokenOf('ana') });
    for (const name of ['a', 'b', 'c', 'd', 'e', 'monitor']) {
      await ana.tokens.create({ name, rights: name === 'monitor' ? [] : ['publish'] });
    }
    await using ui = new TestScreen(admin, { view: 'users' });

    await ui.press('/ana<enter>');
    assert.match(await ui.press(':user tokens<enter>'), /Tokens of ana.*monitor +\* +see /s);
    assert.match(
      await ui.press('<escape>:user disable<enter>'),
      /revoked for good.*a, b, c, d, e and 1 more/s,
    );
  }));

test('a copy that may have failed says so, and names another way to the token', () =>
  withScreen({ view: 'users' }, async (ui) => {
    ui.copyResult = 'asked';
    const text = await ui.press(':tokens<enter>cshop<tab><tab>y<enter>y');
    assert.match(
      text,
      /• Asked the terminal to copy the token\. If nothing pastes, press V and select it\.\n V select/,
    );
    ui.copyResult = 'no tool';
    assert.match(await ui.press('y'), 'press V and select it, or install xclip or wl-clipboard.');
  }));

test('a user who is no admin sees only herself', () =>
  withScreen({}, async (_, _admin, node) => {
    await using client = await connect({ nodes: node.url, token: await node.tokenOf('ana') });
    await using ui = new TestScreen(client, { view: 'users' });
    assert.match(
      await ui.press('c'),
      /Only admins see other users.*▸ ana.*1 of 1.*Only admins can do this/s,
    );
  }));

test.run();
