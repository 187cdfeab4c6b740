import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { textCursorOf } from './draw-frame.ts';
import { pageOf } from './page.ts';
import type { ScreenView } from './screen.ts';
import { type Chart, chartLines } from './terminal/charts.ts';
import { lineText, sliceLine, span } from './terminal/styled-line.ts';
import { withScreen } from './test/with-screen.ts';

test('the text cursor stands behind the typed text in a form, a filter and the palette, and nowhere else', () =>
  withScreen(
    { view: 'queues', given: (client) => client.queues.create({ name: 'orders' }) },
    async (ui) => {
      const beforeCursor = async (keys: string): Promise<string | undefined> => {
        await ui.press(keys);
        const cursor = textCursorOf(ui.frame.picture.panes);
        return cursor && lineText(sliceLine(ui.frame.rows[cursor.y]!, 0, cursor.x));
      };
      assert.is(await beforeCursor(''), undefined);
      assert.match((await beforeCursor('c世界ab<left>'))!, / 世界a$/);
      assert.match((await beforeCursor('<ctrl-e><ctrl-u><escape>/ord'))!, /^ \/ ord$/);
      assert.match((await beforeCursor('<escape>:top'))!, /> top$/);
      assert.is(await beforeCursor('<escape>'), undefined);
    },
  ));

test('a screen reader gets the names and values of a chart, and no Braille', () => {
  const chart: Chart = {
    from: 0,
    stepSeconds: 1,
    series: [{ name: 'backlog', samples: [1, 9, 7] }],
    markers: [],
  };
  const view: ScreenView = {
    name: 'queues',
    open: () =>
      pageOf({
        actions: () => [],
        draw: (size) => ({ title: [span('A')], lines: chartLines(chart, size) }),
      }),
  };
  return withScreen({ views: [view] }, async (ui) => {
    assert.match(ui.text, /⣿/);
    assert.match(ui.frame.spoken(), /backlog 7/);
    assert.not.match(ui.frame.spoken(), /[\u2800-\u28ff]/);
  });
});

test.run();
