import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { givenQueue, orders } from '../messages/test/queue-fixtures.ts';
import { withScreen } from '../test/with-screen.ts';

const groups = /│ Messages +p send.*│ Manage .*│ List +\/ filter.*│ Move +0-9.*│ Screen .*q quit/s;

test('the help groups its keys at every size, scrolls if it must, and can be searched', () =>
  withScreen({ view: 'queues', given: (client) => givenQueue(client, orders(2)) }, async (ui) => {
    assert.match(await ui.press('<tab>?'), groups);
    assert.match(await ui.resize(80, 24), groups);

    const top = await ui.resize(60, 16);
    assert.match(top, /line 9 of \d+.*↓ down/s);
    assert.match(top + (await ui.press('<pagedown>')) + (await ui.press('<pagedown>')), groups);
    assert.match(await ui.press('log out'), /▸ L +Log out/);
  }));

test.run();
