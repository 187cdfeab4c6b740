import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { type Headline, homeAreas } from './home-areas.ts';

const shop = { queues: 5, topics: 2, subscriptions: 3 };
const rowsAt = () => ({ least: 3, all: 5 });
const headlines = {
  calm: { kind: 'calm' },
  welcome: { kind: 'welcome' },
  unknown: { kind: 'unknown' },
  cause: { kind: 'cause', rowsAt },
  causes: { kind: 'causes', rowsAt, count: 2 },
} as const;

const areasOf = (
  width: number,
  height: number,
  totals = shop,
  headline: Headline = headlines.calm,
) => homeAreas({ left: 0, top: 0, width, height: height - 4 }, totals, headline);

test('the panes fill every size without a gap, and in a large terminal the lists never move', () => {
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
          if (height >= 36) {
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

test('a single cause has no list, and in a small terminal the whole width and no spare row', () => {
  const { causes, details } = areasOf(80, 24, shop, headlines.cause);
  assert.equal([causes!.width, causes!.height, details], [80, 7, undefined]);
});

test('in a large terminal, a single cause leaves the map where it is, and the chart in sight', () => {
  const { map, chart, details } = areasOf(120, 40, shop, headlines.cause);
  assert.equal([map, chart!.height, details], [areasOf(120, 40).map, 9, undefined]);
});

test('in a large terminal the lists get the rows that they need, and the map stays below a cause', () => {
  const { causes, details, map, queues, topics } = areasOf(200, 60, shop, headlines.causes);
  assert.equal(
    [causes, details, map, queues, topics].map((area) => area?.height),
    [4, 18, 22, 8, 8],
  );
});

test('a long list takes the rows that a short one does not need', () => {
  const { queues, topics } = areasOf(200, 60, { queues: 900, topics: 1, subscriptions: 0 });
  assert.equal([queues!.height, topics!.height], [20, 6]);
});

test.run();
