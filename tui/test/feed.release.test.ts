import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { connect } from '../client/client.ts';
import { orders } from '../screen/messages/test/queue-fixtures.ts';
import { quit, wide, withUpCommand } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));

test('a feed of a filter counts thousands of messages, holds them while it is paused, and shows them afterwards', () =>
  withUpCommand(wide, async ({ terminal }) => {
    await using chasqui = await connect({ context: 'local' });
    await chasqui.topics.create({ name: 'shop' });
    await terminal.type(":feed 'shop/#'\r");
    await terminal.until(/● following.*Live feed of shop\/#/s);
    const messages = orders(2_000);
    for (let sent = 500; sent <= 2_000; sent += 500) {
      await chasqui.topic('shop').publish('eu', messages.slice(sent - 500, sent));
      await terminal.until(
        new RegExp(`${sent.toLocaleString('en')} seen, none skipped.*"order": 1499`, 's'),
      );
      await terminal.type('z');
      await terminal.until(/‖ paused/);
    }
    await terminal.type('Z');
    await terminal.until(/● following.*"order": 2999.*2,000 of 2,000/s);
    await quit(terminal);
    await terminal.until(/exit code 0/);
  }));

test.run();
