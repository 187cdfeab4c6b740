import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withScreen } from '../../test/with-screen.ts';

test('the view creates a schedule, runs, pauses, edits and deletes it', () =>
  withScreen({ view: 'schedules', isSteady: true }, async (ui, client) => {
    await client.queues.create({ name: 'reports' });
    await ui.until(/No schedules/);
    await ui.press(
      'cnightly<tab>{"kind":"daily"}<tab>reports<tab>0 3 29 2 *<tab>America/Lima<enter>',
    );
    await ui.until(/▸ nightly/);
    assert.match(await ui.press('p'), 'Send the message of schedule nightly now?');
    await ui.press('<enter>');
    await ui.until(/by hand, sent/);
    await client.schedules.create('poll', {
      queue: 'reports',
      everyMs: 86_400_000,
      paused: true,
      message: { payload: 1 },
    });
    await ui.press('<ctrl-r>');
    await ui.until(/poll .*paused/);
    await ui.expectFrames('schedules');
    await ui.press('z');
    await ui.until(/nightly .*paused/);
    await ui.press('O<tab><tab><tab>2h<enter>');
    await ui.until(/nightly .*every 2h/);
    assert.equal((await client.schedules.get('nightly')).message.payload, { kind: 'daily' });
    await ui.press('d<down><enter>');
    await ui.until(/▸ poll/);
  }));

test('the details list the next three runs, and a run that has just become due is "now"', () =>
  withScreen({ view: 'schedules' }, async (ui, client) => {
    await client.queues.create({ name: 'jobs' });
    const { nextAt } = await client.schedules.create('daily', {
      queue: 'jobs',
      everyMs: 86_400_000,
      message: { payload: 1 },
    });
    ui.screen.connection.now = () => Date.parse(nextAt!) + 300;
    await ui.press('<ctrl-r>');
    await ui.until(/every \w+ +now .*next +[-\d :]+, now .*, in 23h .*, in 47h .*Queue jobs/s);
  }));

test.run();
