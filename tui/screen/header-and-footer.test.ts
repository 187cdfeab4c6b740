import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import type { Chasqui } from '../client/client.ts';
import { renderPlainText } from './terminal/components/render-to-text.tsx';
import { createShop } from './test/shop-fixture.ts';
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
      activity.report('error', text);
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

/** The keys in the footer. */
const footerKeysOf = ({ frame }: TestScreen): string[] =>
  frame.picture.footer.at(-1)!.flatMap(({ token, text }) => (token === 'key' ? text.trim() : []));

test('a footer has at most eight keys, also in a wide terminal, and ? lists the others', () =>
  withScreen({ given: createShop }, async (ui) => {
    await ui.resize(250, 40);
    for (const keys of [...'0123456789F', '0<tab>', '1<enter>', '1:orders<enter>D', '<enter>']) {
      await ui.press(keys);
      const shown = footerKeysOf(ui);
      assert.ok(shown.length <= 8, ui.text);
      assert.equal(shown.slice(-2), ['?', 'q']);
    }
    assert.match(await ui.press('0?'), /p send.*c create.*y copy/s);
  }));

test('the footer starts with the repair of the selected incident or queue, at every width', () => {
  const given = async (client: Chasqui) => {
    const name = `orders.${'of-a-very-long-name.'.repeat(4)}eu`;
    await client.queues.create({ name, lateAfterMs: 1 });
    await client.queues.pause(name);
    await client.queue(name).send({ payload: 1 });
  };
  return withScreen({ given }, async (ui) => {
    for (const keys of ['0', '<tab>', '1']) {
      await ui.press(keys);
      for (const width of [60, 200]) {
        await ui.resize(width, 24);
        assert.is(footerKeysOf(ui)[0], 'Z', ui.text);
      }
    }
  });
});

test('Ink draws only ASCII where it must, and keeps the borders in place beside any script', () =>
  withScreen({ view: 'queues' }, async (ui, client) => {
    await client.queues.create({ name: 'orders', description: 'año 世界 नमस्ते น้ำ 🚀' });
    await ui.until(/año/);
    const rows = renderPlainText(ui.frame.picture, { colors: 16, isAscii: true }).split('\n');
    assert.not.match(rows.join(''), /[^ -~]/);
    assert.equal(new Set(rows.slice(2, -2).map(({ length }) => length)), new Set([120]));
    assert.is(
      ui.text.replaceAll('\u200c', '').normalize('NFKC'),
      clickableText(ui.frame).normalize('NFKC'),
    );
  }));

test.run();
