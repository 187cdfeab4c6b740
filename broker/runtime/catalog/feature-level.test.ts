import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { minFeatureLevel, supportedFeatureLevel } from '../../../proto/log/feature-level.ts';
import { BrokerError } from '../../core/broker-error.ts';
import { CatalogState } from '../../core/catalog/catalog-state.ts';
import { withRuntime } from '../test/with-runtime.ts';
import { FeatureLevel, type FeatureLevelNode } from './feature-level.ts';

/** The catalog's leader in a cluster at level 1. `done` lists its writes in order. */
function leaderAmong(offers: Record<string, number | undefined>) {
  const state = new CatalogState();
  state.apply(1, { signingKeyDefined: { id: 'key' } });
  const done: string[] = [];
  const node: FeatureLevelNode = {
    catalog: { isServing: true, log: { state } },
    catalogClient: {
      catchUp: async () => {},
      async append(entry) {
        state.apply(2, entry);
        return done.push(`append ${entry.featureLevelRaised?.level}`);
      },
    },
    membership: {
      featureLevels: async () => new Map(Object.entries(offers)),
      fenceOlderNodes: async (level) => void done.push(`fence ${level}`),
    },
    events: { record: (code) => void done.push(code) },
  };
  return { level: new FeatureLevel(node, 2), node, state, offers, done };
}

test('the level rises once, to the lowest offer, after older nodes are fenced out', async () => {
  const { level, done } = leaderAmong({ n1: 2, n2: 3 });
  await Promise.all([level.tick(0), level.ensure(2)]);
  await level.tick(5_000);
  assert.equal(done, ['fence 2', 'append 2', 'feature_level_raised']);
});

for (const [offer, obstacle] of [
  [1, 'n2 offers level 1'],
  [undefined, 'n2 is down'],
] as const) {
  test(`while ${obstacle}, the level stays and a refusal says so`, async () => {
    const { level, offers, done } = leaderAmong({ n1: 2, n2: offer });
    await level.tick(0);
    const refusal = await level.ensure(2).catch((error) => error);
    assert.is(refusal?.code, 'upgrade_needed');
    assert.match(refusal.detail, `at level 1: ${obstacle}.`);
    assert.equal(done, []);
    offers.n2 = 2;
    await level.tick(1_000);
    assert.is(level.current, 2);
  });
}

test('the level stays while the fence cannot be written', async () => {
  const { level, node } = leaderAmong({ n1: 2 });
  node.membership.fenceOlderNodes = () => Promise.reject(new BrokerError('catalog_unavailable'));
  await level.tick(0);
  assert.is(level.current, 1);
});

test('a node whose catalog is behind catches up before it refuses a feature', async () => {
  const { level, node, state, done } = leaderAmong({ n1: 2, n2: undefined });
  node.catalogClient.catchUp = async () => state.apply(2, { featureLevelRaised: { level: 2 } });
  await level.ensure(2);
  assert.equal(done, []);
});

test("a starting node whose catalog is behind catches up before it refuses a peer's pin", async () => {
  const { level, node, state, done } = leaderAmong({});
  const featureLevelRaised = { level: minFeatureLevel };
  node.catalogClient.catchUp = async () => state.apply(2, { featureLevelRaised });
  assert.ok(await level.raiseToMinimum(new Map([['n2', minFeatureLevel - 1]])));
  assert.equal(done, []);
});

test('a store that brings its level into a new cluster fences older nodes out', async () => {
  const { level, state, done } = leaderAmong({ n1: 2, n2: 1 });
  state.apply(2, { featureLevelRaised: { level: 2 } });
  await level.tick(0);
  assert.equal(done, ['fence 2']);
});

test('a new single node serves at the newest level, without an event', () =>
  withRuntime(async ({ runtime }) => {
    assert.is(runtime.featureLevel.current, supportedFeatureLevel);
    assert.equal(runtime.events.since().events, []);
  }));

test.run();
