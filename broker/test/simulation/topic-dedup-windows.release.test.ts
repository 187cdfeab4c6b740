import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import type { NaivePublished } from './models/naive-topics.ts';
import type { Profile } from './profile.ts';
import { Simulation } from './simulation.ts';

/** The windows of each topic. The first ends several times in a run, and the second changes. */
const windows = [[700], [300, 2_000, limits.dedupWindowMsDefault], [limits.dedupWindowMsMax]];

/** Gives the topics their own windows. It leaves out the devices, whose wills need five minutes. */
function withWindows(drawn: Profile): Profile {
  const topics = drawn.topics && {
    ...drawn.topics,
    topics: drawn.topics.topics.map((plan, at) => ({ ...plan, dedupWindows: windows[at]! })),
  };
  return { ...drawn, topics, retries: true };
}

const repeatsItsId = ({ topic, offset, dedupId }: NaivePublished) =>
  dedupId !== '' && topic.messages.some((one) => one.dedupId === dedupId && one.offset < offset);

for (const cluster of [false, true]) {
  test(`under faults, each topic of ${cluster ? 'a cluster' : 'a node'} ignores a repeat exactly for its window`, async () => {
    const { from } = limits.packedDedupIds;
    const published: NaivePublished[] = [];

    for (let seed = 1, runs = 0; runs < (cluster ? 4 : 6); seed++) {
      const simulation = new Simulation(seed, { cluster, change: withWindows });
      if (simulation.profile.topics === undefined) {
        continue;
      }
      // Every second run packs its ids.
      Object.assign(limits.packedDedupIds, { from: runs++ % 2 === 0 ? from : 1 });
      const report = await simulation
        .run()
        .finally(() => Object.assign(limits.packedDedupIds, { from }));
      assert.equal(report.anomalies, [], `in seed ${seed}`);
      published.push(...[...simulation.models.values()].flatMap((model) => [...model.published]));
    }
    assert.ok(published.some(repeatsItsId), 'no window has ended');
  });
}

test.run();
