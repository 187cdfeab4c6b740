import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { plainText } from './terminal/components/picture-text.tsx';
import { clickableText, TestScreen, withScreen } from './test/with-screen.ts';

test('the top line names the user and the context, and does not repeat the user', () =>
  withScreen({}, async (ui, client) => {
    assert.match(ui.text, /^ chasqui admin@local /);
    await using named = new TestScreen(client, { contextName: 'admin@there' });
    assert.match(await named.until(/● live/), /^ chasqui admin@there /);
  }));

test('the note of the start does not come back after a message', () =>
  withScreen({ nodeNote: 'node started at 7470' }, async (ui) => {
    assert.match(ui.text, 'node started at 7470');
    assert.match(await ui.press('u'), 'Nothing to undo.');
    assert.not.match(await ui.press('1'), /Nothing to undo|node started/);
  }));

test('an error about a missing leader goes when all partitions have one, and another error stays', () =>
  withScreen({}, async (ui) => {
    const { activity, connection } = ui.screen;
    let now = Date.now();
    connection.now = () => now;
    for (const [text, stays] of [
      ['The partition has no leader at the moment; try again.', false],
      ['The queue is full.', true],
    ] as const) {
      activity.tell('error', text);
      ui.session.update();
      assert.match(ui.text, text);
      now += 4_000;
      ui.session.update();
      assert.is(ui.text.includes(text), stays);
    }
  }));

test('a message leaves the status line after 15 seconds', () =>
  withScreen({}, async (ui) => {
    await ui.press('u');
    assert.match(await ui.pass(14_000), 'Nothing to undo.');
    assert.not.match(await ui.pass(1_000), 'Nothing to undo.');
  }));

test('live data is drawn at most four times a second', () =>
  withScreen({}, async (ui) => {
    ui.screen.connection.polls.stop();
    const since = performance.now();
    ui.session.update();
    const frames = new Set([ui.frame]);
    const hasThreeMore = () => {
      ui.screen.redraw();
      return frames.add(ui.frame).size > 3;
    };
    await waitUntil('three more frames are drawn', hasThreeMore, { everyMs: 5 });
    // A busy machine only makes the time longer.
    assert.ok(performance.now() - since > 700);
  }));

test('Ink draws only ASCII where it must, and keeps the borders in place beside any script', () =>
  withScreen({ view: 'queues' }, async (ui, client) => {
    await client.queues.create({ name: 'orders', description: 'año 世界 नमस्ते น้ำ 🚀' });
    await ui.until(/año/);
    const rows = plainText(ui.frame.picture, { colors: 16, isAscii: true }).split('\n');
    assert.not.match(rows.join(''), /[^ -~]/);
    assert.equal(new Set(rows.slice(2, -2).map(({ length }) => length)), new Set([120]));
    assert.is(
      ui.text.replaceAll('\u200c', '').normalize('NFKC'),
      clickableText(ui.frame).normalize('NFKC'),
    );
  }));

test.run();
