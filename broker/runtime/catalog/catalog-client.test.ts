import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { TestClock } from '../test/with-runtime.ts';
import { afterOn } from '../time/clock.ts';
import { CatalogClient } from './catalog-client.ts';

const nextTick = () => new Promise((resolve) => setImmediate(resolve));

test('a wait for the catalog ends after 5 s, even if the node changes in between', async () => {
  const clock = new TestClock();
  const watchers = new Set<() => void>();
  const laggingNode = {
    catalog: { isServing: false, log: { highWatermark: 0 } },
    membership: { isAlone: false, calls: { askLeader: async () => 1 } },
    get steadyNow() {
      return clock.steady();
    },
    after: afterOn(clock),
    onChange(callback: () => void) {
      watchers.add(callback);
      return () => watchers.delete(callback);
    },
  };
  let code: string | undefined;
  new CatalogClient(laggingNode as never).catchUp().catch((error) => {
    code = error.code;
  });
  await nextTick();
  clock.tick(4_999);
  for (const watcher of [...watchers]) {
    watcher();
  }
  await nextTick();
  assert.is(code, undefined);
  clock.tick(1);
  await nextTick();
  assert.equal([code, watchers.size], ['catalog_unavailable', 0]);
});

test.run();
