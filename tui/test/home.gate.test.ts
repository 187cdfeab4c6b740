import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { narrow, quit, withUpCommand } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));

test('on home a new user creates a queue and a topic, subscribes, sends, and sees both messages in the feed', () =>
  withUpCommand(narrow, async ({ terminal }) => {
    await terminal.until(
      /T {2}watch a demo shop run.*No queues yet.*No topics yet.*Messages that you may read/s,
    );
    await terminal.type('corders\rpfor the queue\r');
    await terminal.until(/Live feed.*orders +for the queue/s);
    await terminal.type('\tcshop\rSreadings\r');
    await terminal.until(/└ readings/);
    await terminal.type('pfor the topic\r');
    const home = await terminal.until(
      /└ readings +1 .*Live feed.*shop +for the topic.*orders +for the queue/s,
    );
    assert.match(home, '[0 home]');
    await terminal.type('jr');
    await terminal.until(/Received .*for the topic/);
    await terminal.type('a');
    await terminal.until(/\[0 home\].*└ readings +· /s);
    await quit(terminal);
    await terminal.until(/exit code 0/);
  }));

test.run();
