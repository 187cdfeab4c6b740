import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BrokerError } from '../../core/broker-error.ts';
import { type RuntimeRig, withRuntime } from '../../runtime/test/with-runtime.ts';
import { refusalOf } from '../../test/rig/refusal-of.ts';
import { NodeRouter } from '../node-router.ts';
import { override } from '../test/override.ts';

const ann = { user: 'ann', admin: false };
const filter = 'shop/#';

/** A router whose partitions cannot apply definitions, as when they lack replicas. */
function withDeafPartitions({ runtime }: RuntimeRig): NodeRouter {
  const refuse = () => Promise.reject(new BrokerError('not_enough_replicas'));
  return new NodeRouter(override(runtime, { definitions: { applyCatalog: refuse } }), 'memory');
}

test('a queue or topic created while its partitions are unavailable is pending, not refused', () =>
  withRuntime(async (rig) => {
    const deaf = withDeafPartitions(rig);
    assert.ok((await deaf.createQueue(ann, 'orders', {})).pending);
    assert.ok((await deaf.topics.create(ann, 'shop', {})).pending);

    rig.clock.tick(1_000);
    await new Promise((resolve) => setImmediate(resolve));
    assert.not.ok(
      (await rig.router.getQueue(ann, 'orders')).pending,
      'its partition has caught up by itself',
    );
    assert.not.ok((await rig.router.topics.get(ann, 'shop')).pending);
  }));

test('creating a subscription fails while its partitions are unavailable, and can be repeated', () =>
  withRuntime(async (rig) => {
    await rig.router.topics.create(ann, 'shop', {});
    const deaf = withDeafPartitions(rig);
    assert.is(
      await refusalOf(deaf.subscriptions.put(ann, 'all', { filter }, {})),
      'not_enough_replicas',
    );
    assert.not.ok((await rig.router.subscriptions.put(ann, 'all', { filter }, {})).isNew);
  }));

test('a deletion while partitions are unavailable is not reported as refused', () =>
  withRuntime(async (rig) => {
    await rig.router.createQueue(ann, 'orders', {});
    await rig.router.topics.create(ann, 'shop', {});
    await rig.router.subscriptions.put(ann, 'all', { filter }, {});
    const deaf = withDeafPartitions(rig);
    assert.is(
      await refusalOf(deaf.deleteQueue(ann, 'orders', { ifEmpty: false })),
      'outcome_unknown',
    );
    assert.is(await refusalOf(deaf.subscriptions.delete(ann, 'all')), 'outcome_unknown');
    assert.is(await refusalOf(deaf.topics.delete(ann, 'shop')), 'outcome_unknown');
    assert.is(await refusalOf(rig.router.getQueue(ann, 'orders')), 'queue_not_found');
    assert.is(await refusalOf(rig.router.topics.get(ann, 'shop')), 'topic_not_found');
  }));

test('while no leader responds, a plain list fails and an overview still has every name', () =>
  withRuntime(async ({ router, runtime }) => {
    await router.createQueue(ann, 'orders', {});
    await router.topics.create(ann, 'shop', {});
    await router.subscriptions.put(ann, 'all', { filter }, {});
    const query = () => Promise.reject(new BrokerError('partition_unavailable'));
    const membership = override(runtime.membership, { isAlone: false });
    const cutOff = new NodeRouter(override(runtime, { query, membership }), 'memory');
    const limit = 10;
    for (const plain of [
      () => cutOff.listQueues(ann, { limit }),
      () => cutOff.listQueues(ann, { limit, sort: 'depth' }),
      () => cutOff.topics.list(ann, { limit }),
      () => cutOff.subscriptions.list(ann, { limit }),
    ]) {
      assert.is(await refusalOf(plain()), 'partition_unavailable');
    }
    const pages = [
      await cutOff.listQueues(ann, { limit, why: true }),
      await cutOff.listQueues(ann, { limit, sort: 'trouble' }),
      await cutOff.topics.list(ann, { limit, sort: 'name' }),
      await cutOff.subscriptions.list(ann, { limit, search: '' }),
    ];
    assert.equal(
      pages.map(({ items }) => items.map(({ name }) => name).join()),
      ['orders', 'orders', 'shop', 'all'],
    );
  }));

test('while no leader responds, a definition is readable, and counts are not', () =>
  withRuntime(async ({ router, runtime }) => {
    await router.topics.create(ann, 'shop', { partitions: 2 });
    const { view } = await router.subscriptions.put(ann, 'all', { filter }, { leaseMs: 7_000 });
    const refuse = () => Promise.reject(new BrokerError('partition_unavailable'));
    const catalogClient = override(runtime.catalogClient, { catchUp: refuse });
    const cutOff = new NodeRouter(override(runtime, { query: refuse, catalogClient }), 'memory');

    const { name, id, owner, partitions, options } = view;
    const expected = { name, id, owner, partitions, filter, filters: [filter], options };
    assert.equal(await cutOff.definition(ann, 'subscription', 'all'), expected);
    assert.equal((await cutOff.definition(ann, 'topic', 'shop')).partitions, partitions);
    assert.is(await refusalOf(cutOff.subscriptions.get(ann, 'all')), 'partition_unavailable');
  }));

test.run();
