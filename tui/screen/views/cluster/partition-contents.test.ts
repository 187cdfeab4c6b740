import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../client/client.ts';
import { TestScreen, withScreen } from '../../test/with-screen.ts';

test('an ordinary user sees the queues and topics of a partition, and the number of hidden ones', () =>
  withScreen({ view: 'cluster' }, async (_, admin, node) => {
    const { partitionCount } = await admin.cluster();
    const { partition } = await admin.queues.create({ name: 'orders' });
    await admin.topics.create({ name: 'news', partitions: partitionCount });
    await admin.topics.create({ name: 'secret', partitions: partitionCount, private: true });
    await using ana = await connect({ nodes: node.url, token: await node.tokenOf('ana') });
    await using ui = new TestScreen(ana, { view: 'cluster' });

    await ui.until(new RegExp(`${partition} .* queue orders · topic news · 1 hidden`));
    await ui.press(`${'l'.repeat(partition)}<enter>`);
    await ui.until(/Topics +news, and 1 topic that you may not see.*Queues +orders/s);
    assert.not.match(JSON.stringify(await ana.partitionContents()), 'secret');
  }));

test('the names of a partition are limited, and its content is unknown if the node cannot list it', () =>
  withScreen({ view: 'queues' }, async (ui, client) => {
    const { partitionCount: partitions } = await client.cluster();
    await Promise.all(
      Array.from({ length: 21 }, (_, n) => client.topics.create({ name: `t${n}`, partitions })),
    );
    const countsOf = async (query: object) => {
      const { names, total } = (await client.partitionContents(query)).partitions[0]!.topics;
      return [names.length, total];
    };
    assert.equal(await countsOf({}), [20, 21]);
    assert.equal(await countsOf({ partition: 1 }), [21, 21]);
    assert.is(await countsOf({ partition: 999 }).catch(({ code }) => code), 'invalid_request');

    client.partitionContents = () => Promise.reject(new Error('No leader.'));
    await ui.press('4l');
    await ui.until(/▸ +1 .* unknown.*Holds +unknown. No leader./s);
  }));

test.run();
