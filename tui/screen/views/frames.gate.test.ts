import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { eventTable, operatorEventText } from '../../../proto/event-table.ts';
import { lineWidth } from '../terminal/styled-line.ts';
import { createShop } from '../test/shop-fixture.ts';
import { steadyNow, withScreen } from '../test/with-screen.ts';

const events = (['node_down', 'leaders_changed', 'disk_full', 'node_back'] as const).map(
  (code, index) => {
    const facts = { peer: 'n3', partitions: 11, leaders: 'n1 17, n2 16', freeMiB: 48 };
    return {
      id: code,
      at: new Date(steadyNow - 600_000 + 70_000 * index).toISOString(),
      node: 'n1',
      code,
      level: eventTable[code].level,
      text: operatorEventText(code, facts),
      facts,
    };
  },
);

test('each view and dialog looks like its recorded frames, and fits from 60 to 300 columns', () =>
  withScreen({ given: createShop, isSteady: true }, async (ui, client) => {
    client.clusterEvents = async () => ({ cursor: '', events });
    const all = ['60x16', '80x24', '120x40', '200x60'];
    for (const [name, keys, sizes] of [
      ['home', '', all],
      ['queues', '1j', all],
      ['help', '?', all.slice(0, 3)],
      ['palette', '<escape>:mail', ['80x24']],
      ['delete', '<escape>d', ['80x24']],
      ['sort', '<escape>s', ['80x24']],
      ['options', '<escape>O', all.slice(0, 3)],
      ['create', '<escape>cbills', ['80x24']],
      ['topics', '<escape>2', all.slice(1)],
      ['subscriptions', '3', all.slice(1)],
      ['users', '5', all.slice(1)],
      ['events', '7j', all.slice(1)],
    ] as const) {
      await ui.press(keys);
      await ui.expectFrames(name, [...sizes]);
      for (const [width, height] of [
        [60, 16],
        [61, 70],
        [110, 16],
        [300, 17],
      ] as const) {
        await ui.resize(width, height);
        assert.equal(ui.frame.rows.map(lineWidth), Array(height).fill(width), name);
      }
      await ui.resize(120, 40);
    }
  }));

test('an empty broker opens on the first steps', () =>
  withScreen({ isSteady: true }, (ui) => ui.expectFrames('first-frame', ['80x24', '120x40'])));

test.run();
