import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { connect } from '../../../client/client.ts';
import { TestScreen, withScreen } from '../../test/with-screen.ts';

test("the owner deletes a topic with another user's private subscription, after a question", () =>
  withScreen({ view: 'topics' }, async (_, admin, node) => {
    await using ana = await connect({ nodes: node.url, token: await node.tokenOf('ana') });
    await ana.topics.create({ name: 'shop' });
    await admin.subscriptions.put('secret', { filter: 'shop/#', private: true });
    await using ui = new TestScreen(ana, { view: 'topics' });
    await ui.until(/▸ shop/);

    const question = await ui.press('d<down>');
    assert.match(question, /and 1 subscription that you.*topic rm shop --with-subscriptions/s);
    assert.not.match(question, 'secret');
    await ui.press('<enter>');
    await ui.until(/No topics yet/);
    assert.equal((await admin.subscriptions.list()).subscriptions, []);
  }));

test.run();
