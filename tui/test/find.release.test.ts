import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { connect } from '../client/client.ts';
import { confirmQuit, narrow, withUpCommand } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));

test('? finds a key by its meaning, and : finds a queue and a command by name', () =>
  withUpCommand(narrow, async ({ terminal }) => {
    await using chasqui = await connect({ context: 'local' });
    for (const name of ['mail', 'orders', 'payments']) {
      await chasqui.queues.create({ name });
    }
    await terminal.type('?dead letter');
    await terminal.until(/M +Redrive all listed dead letters/);
    await terminal.press('Escape');
    await terminal.until(/q quit/);
    await terminal.type(':orders\r');
    await terminal.until(/▸ +orders/);
    await terminal.type(':queue pau\t\r');
    await terminal.until(/▸ ‖ +orders/);
    await terminal.type(':q\r');
    await confirmQuit(terminal);
    await terminal.until(/exit code 0/);
  }));

test.run();
