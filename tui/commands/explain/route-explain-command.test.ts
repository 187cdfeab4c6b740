import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withCommands } from '../test/with-commands.ts';

test('route explain lists who gets a message, and has no empty list for a missing topic', () =>
  withCommands(async ({ run }) => {
    const explain = async () =>
      (await run('route explain shop/eu', { terminal: { stdout: true } })).out;
    assert.match(
      await explain(),
      /^A message to shop\/eu would be refused\. There is no topic shop\./,
    );
    assert.not.match(await explain(), 'nobody');
    await run('topic create shop');
    await run('sub create us shop/us');
    assert.match(
      await explain(),
      'Would get it\n  nobody\n\nWould not get it\n  subscription us  shop/us\n',
    );
  }));

test.run();
