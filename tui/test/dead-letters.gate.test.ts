import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { connect } from '../client/client.ts';
import { givenDeadLetters, orders, readyAndDead } from '../screen/messages/test/queue-fixtures.ts';
import { assertTerminalRestored, narrow, withUpCommand } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));

test('a dead letter is found from home and repaired, others are redriven at a rate, and quitting cancels a purge', () =>
  withUpCommand(narrow, async (rig) => {
    const { terminal } = rig;
    await using chasqui = await connect();
    await givenDeadLetters(chasqui, orders(8));
    await terminal.until(/Failing: card declined/);
    await terminal.type('0');
    await terminal.until(/▸ ✖ orders +Failing: card declined.*✖ orders +Failing: no stock/s);
    await terminal.type('D');
    await terminal.until(/Dead letters of orders.*6 +all matches/s);
    await terminal.press('Escape');
    await terminal.until(/▸ ✖ orders +Failing: card declined/);
    await terminal.press('Enter');
    await terminal.until(/\[1 queues.*▸ ✖ +orders/s);
    await terminal.type('D');
    await terminal.until(
      /Dead letters of orders.*6 +rejected: card declined.*2 +rejected: no stock/s,
    );
    await terminal.type('l\rE');
    await terminal.until(/Edit and resend.*"order": 1001/s);
    await terminal.press('Up', 'Up', 'End', 'Left', 'BSpace', '9', 'Enter');
    await terminal.until(/"order": 1002.*✔ Resent as \S+, dead letter \S+ deleted/s);
    const { messages } = await chasqui.queue('orders').browse();
    assert.equal(
      messages.map(({ payload }) => payload),
      [{ order: 1009, customer: 'Grace Hopper' }],
    );
    await terminal.press('Escape');
    await terminal.until(/Dead letters of orders/);
    await terminal.type('hM1/h\r');
    await terminal.until(/█░+ 1 of 7\. Esc stops/);
    await terminal.press('Escape');
    await terminal.until(/6 +all causes.*1 dead letter ready again/s);
    await terminal.press('d', 'Down', 'Down', 'Enter', 'u');
    await terminal.until(/Undone/);
    assert.equal(await readyAndDead(chasqui), [2, 6]);
    await terminal.press('d', 'Down', 'Down', 'Enter');
    await terminal.until(/unless you press u/);
    await terminal.press('C-c');
    await terminal.until(/Not done, because you quit: chasqui queue purge orders/);
    await assertTerminalRestored(rig);
  }));

test.run();
