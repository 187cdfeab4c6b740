import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withScreen } from '../../test/with-screen.ts';

test('W asks for an address and shows who would get a message, and the response stays current', () =>
  withScreen(
    { view: 'topics', given: (client) => client.topics.create({ name: 'shop' }) },
    async (ui, client) => {
      await client.subscriptions.put('us', { filter: 'shop/us/#' });
      await ui.until(/shop/);
      await ui.press('W<end>eu/created<enter>');
      await ui.until(
        /Route of shop\/eu\/created.*nobody.*subscription us .*Level 2 is "eu", not "us"/s,
      );
      await client.subscriptions.put('eu', { filter: 'shop/eu/#' });
      await ui.press('<ctrl-r>');
      await ui.until(/Would get it.*subscription eu .*Would not get it/s);
      assert.not.match(await ui.press('<escape>'), 'Would get it');
    },
  ));

test.run();
