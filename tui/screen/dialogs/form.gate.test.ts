import { Webhook } from 'standardwebhooks';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTarget } from '../../../broker/webhooks/test/with-target.ts';
import { connect } from '../../client/client.ts';
import { withCommands } from '../../commands/test/with-commands.ts';
import { accessOf } from '../../text/access-text.ts';
import { TestScreen, withScreen } from '../test/with-screen.ts';

test('a form makes the secret of a new webhook, shows it once, and keeps it when the URL changes', () =>
  withTarget((target) =>
    withCommands(
      async ({ run }) => {
        await using client = await connect();
        await using ui = new TestScreen(client, { view: 'queues' });
        assert.match(await ui.press(':webhook<enter>hooks<enter>'), 'is not a URL');
        assert.match(
          await ui.press(`<tab>${target.url}<enter>y`),
          /Webhook secret of hooks.*shown only once/s,
        );
        assert.not.match(await ui.press('<escape>@'), 'whsec_');
        assert.not.match(
          await ui.press(`<escape>:update --webhook<enter>${target.url}2<enter>`),
          'whsec_',
        );
        await run('queue send hooks 1');
        const [request] = await target.received(1);
        assert.equal(
          [request!.path, new Webhook(ui.copied[0]!).verify(request!.body, request!.headers)],
          ['/hook2', 1],
        );
        assert.match(
          await ui.press(`cplain<enter>:update --webhook<enter>${target.url}<enter>`),
          'secret of plain',
        );
      },
      { webhookAllow: ['127.0.0.1'] },
    ),
  ));

test('a webhook to this machine is refused with the command that allows it', () =>
  withTarget((target) =>
    withScreen({ view: 'queues' }, async (ui) => {
      const text = await ui.press(`:webhook<enter>hooks<tab>${target.url}<enter>`);
      assert.match(text.replace(/[\s│]+/g, ' '), '`chasqui up --webhook-allow 127.0.0.1`');
      assert.not.match(text, 'whsec_');
    }),
  ));

test(': finds an option, and opens its form at that field, under the heading of its group', () =>
  withScreen({}, async (ui, client) => {
    assert.match(await ui.press('c'), /more .*expiry, retries, limits, order, webhook/);
    assert.match(await ui.press('<escape>:ordered<enter>'), /── Order ─.*\n.*Ordered +┃/);
    assert.match(await ui.press('k<enter>'), 'Name is missing.');
    await ui.press('jobs<enter>');
    assert.is((await client.queues.info('jobs')).options.ordered, 'key');
  }));

test('Enter moves on to a required field that is empty, and complains only there', () =>
  withScreen({ view: 'users' }, async (ui) => {
    assert.not.match(await ui.press('cana<enter>'), '✖');
    assert.match(ui.text, /Password +┃/);
    assert.match(await ui.press('long password<enter>'), /Repeat +┃/);
    assert.not.match(ui.text, '✖');
    assert.match(await ui.press('long password<enter>'), /▸ ana +● user/);

    assert.not.match(await ui.press(':login<enter>ana<enter>'), '✖');
    assert.match(await ui.press('<enter>'), 'Password is missing.');
  }));

test('on a closed broker, the forms that create propose private, and send what they show', () =>
  withScreen(
    { given: (client) => client.updateClusterSettings({ closed: true }) },
    async (ui, client) => {
      assert.match(await ui.press(':topic create<enter>'), /Private +│ ○ no {2}● yes/);
      for (const noun of ['queue', 'sub']) {
        assert.match(await ui.press(`<escape>:${noun} create<enter>`), /Access +│.*● private/);
      }
      await ui.press(
        '<escape>cclosed<enter>:queue create --private<enter>n<up><up><up><up>open<enter>',
      );
      assert.equal(
        (await client.queues.list()).queues.map(
          ({ name, options }) => `${name} ${accessOf(options)}`,
        ),
        ['closed private', 'open not shared'],
      );
    },
  ));

test('the form of a schedule shows its next runs in its time zone, or why there are none', () =>
  withScreen(
    { view: 'schedules', given: (client) => client.queues.create({ name: 'q' }) },
    async (ui) => {
      assert.match(await ui.press('cn<tab>1<tab>q<tab>0 25 1 1 *'), 'The hour cannot be 25.');
      const text = await ui.press('<ctrl-u>0 3 1 1 *<tab>America/Lima');
      assert.match(text, /Next runs in America\/Lima:.*\n.*(\w{3} \d{4}-01-01 03:00(, )?){3}/);
      assert.match(
        await ui.press('<enter>:schedule update --every<enter>1h'),
        /Next runs in UTC:.*\n.*\d\d:\d\d/,
      );
    },
  ));

test.run();
