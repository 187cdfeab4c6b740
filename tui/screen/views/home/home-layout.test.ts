import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Headline, homeAreas } from './home-layout.ts';

const shop = { queues: 5, topics: 2, subscriptions: 3 };
const rowsAt = () => ({ least: 3, all: 5 });
const headlines = {
  calm: { kind: 'calm' },
  welcome: { kind: 'welcome' },
  unknown: { kind: 'unknown' },
  single: { kind: 'single', rowsAt },
  few: { kind: 'list', count: 2, keepsLists: false },
  ten: { kind: 'list', count: 10, keepsLists: false },
  many: { kind: 'list', count: 100, keepsLists: true },
} as const;

const areasOf = (
  width: number,
  height: number,
  totals = shop,
  headline: Headline = headlines.calm,
) => homeAreas({ left: 0, top: 0, width, height: height - 4 }, totals, headline);

const fitsReservedRows = (width: number, height: number, headline: Headline): boolean =>
  height >= 36 && (headline.kind !== 'list' || (headline === headlines.few && width >= 110));

test('the panes fill every size without a gap, and in a large terminal a few incidents move no list', () => {
  const brokers = [0, 1, 5, 40, 10_000].flatMap((queues) =>
    [0, 3, 500].map((topics) => ({ ...shop, queues, topics })),
  );
  for (const totals of brokers) {
    for (const width of [60, 80, 109, 110, 200]) {
      for (let height = 16; height <= 70; height++) {
        for (const headline of Object.values(headlines)) {
          const where = `${width}x${height} ${headline.kind} ${JSON.stringify(totals)}`;
          const areas = areasOf(width, height, totals, headline);
          const { calm: _line, ...boxes } = areas;
          const cells = Object.values(areas).map((area) => area.width * area.height);
          assert.is(
            cells.reduce((sum, count) => sum + count),
            width * (height - 4),
            where,
          );
          assert.ok(Math.min(...Object.values(boxes).map((area) => area.height)) >= 4, where);
          if (fitsReservedRows(width, height, headline)) {
            assert.equal(areas.queues, areasOf(width, height, totals).queues, where);
          }
        }
      }
    }
  }
});

test('a calm broker needs one line, and a small terminal gives the other rows to the lists', () => {
  const { calm, chart, queues } = areasOf(80, 24, { ...shop, queues: 9 });
  assert.equal([calm!.height, chart, queues!.height], [1, undefined, 12]);
  assert.is(areasOf(120, 40).calm!.height, 1);
});

test('a single incident has no list, and in a small terminal the whole width and no spare row', () => {
  const { incidents, details } = areasOf(80, 24, shop, headlines.single);
  assert.equal([incidents!.width, incidents!.height, details], [80, 7, undefined]);
});

test('in a large terminal, a single incident takes the place of the chart, and the map stays', () => {
  const { map, chart, incidents } = areasOf(120, 40, shop, headlines.single);
  assert.equal([map, chart, incidents!.width], [areasOf(120, 40).map, undefined, 120]);
});

test('the chart grows with the height of the terminal', () => {
  assert.equal(
    [40, 60, 80].map((height) => areasOf(140, height).chart!.height),
    [9, 15, 20],
  );
});

test('ten incidents and their details fill a small terminal, unless the user works in the lists', () => {
  const { incidents, details, queues } = areasOf(80, 24, shop, headlines.ten);
  assert.equal(
    [incidents!.width, incidents!.height, details!.height, queues],
    [80, 12, 8, undefined],
  );
  assert.is(areasOf(80, 24, shop, headlines.many).queues!.height, 4);
});

test('in trouble, home has five panes, and three of them are the queues, the topics and the feed', () => {
  const panesAt = (width: number, height: number, headline: Headline) =>
    Object.keys(areasOf(width, height, shop, headline)).join(' ');
  assert.is(panesAt(140, 40, headlines.single), 'incidents map queues topics feed');
  for (const headline of [headlines.few, headlines.ten, headlines.many]) {
    assert.is(panesAt(140, 40, headline), 'incidents details queues topics feed');
    assert.is(panesAt(140, 30, headline), 'incidents details queues topics feed');
    assert.is(panesAt(80, 40, headline), 'incidents details queues topics feed');
  }
});

test('a long list takes the rows that a short one does not need', () => {
  const { queues, topics } = areasOf(200, 60, { queues: 900, topics: 1, subscriptions: 0 });
  assert.equal([queues!.height, topics!.height], [18, 6]);
});

test.run();
