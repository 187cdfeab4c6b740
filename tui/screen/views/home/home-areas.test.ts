import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { homeAreas } from './home-areas.ts';

const shop = { queues: 5, topics: 2, subscriptions: 3 };
const trouble = { causes: 2, detailRows: () => 5 };
const areasOf = (width: number, height: number, totals = shop, isCalm = true) =>
  homeAreas(
    { left: 0, top: 0, width, height: height - 4 },
    { totals, trouble: isCalm ? undefined : trouble, hasNote: !isCalm },
  );

test('the panes fill every size without a gap, and trouble does not move the lists or the feed', () => {
  const brokers = [0, 1, 5, 40, 10_000].flatMap((queues) =>
    [0, 3, 500].map((topics) => ({ ...shop, queues, topics })),
  );
  for (const totals of brokers) {
    for (const width of [60, 80, 109, 110, 200]) {
      for (let height = 16; height <= 70; height++) {
        const where = `${width}x${height} ${JSON.stringify(totals)}`;
        const calm = areasOf(width, height, totals);
        const troubled = areasOf(width, height, totals, false);
        for (const areas of [calm, troubled].map(Object.values)) {
          const cells = areas.reduce((sum, area) => sum + area.width * area.height, 0);
          assert.is(cells, width * (height - 4), where);
          assert.ok(Math.min(...areas.map((area) => area.height)) >= 4, where);
        }
        for (const pane of ['queues', 'topics', 'feed'] as const) {
          assert.equal(troubled[pane], calm[pane], where);
        }
      }
    }
  }
});

test('in a large terminal the lists get the rows that they need, and the map stays below a cause', () => {
  const { causes, details, map, queues, topics } = areasOf(200, 60, shop, false);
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
