import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { connect } from '../client/client.ts';
import { orders } from '../screen/test/shop-fixture.ts';
import { narrow, withUpCommand } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux'));

test('the user follows a failing edge of the map to its error, retries, and sees the dots move again', () =>
  withUpCommand(narrow, async ({ terminal }) => {
    await using chasqui = await connect({ context: 'local' });
    await chasqui.queues.create({ name: 'archive' });
    await chasqui.queues.create({ name: 'payments', retryDelayMs: 3_600_000 });
    const payments = chasqui.queue('payments');
    const stop = new AbortController();
    let isDown = true;
    const pay = async (): Promise<void> => {
      if (isDown) {
        throw new Error('database is down');
      }
    };
    const working = payments.work(pay, { signal: stop.signal, onError: () => {} });
    try {
      await payments.send(orders(20));
      await waitUntil('all have failed', async () => (await payments.info()).retrying === 20);
      await terminal.type('F');
      await terminal.until(/▸payments .*✖ database is down.*\n.* 20 ━+▶/);
      // biome-ignore lint/suspicious/noControlCharactersInRegex: the colour's escape sequence
      assert.match(await terminal.styled(), /\u001b\[91m(\u001b\[1m)? ?━+▶/);
      await terminal.press('Enter');
      await terminal.until(/\[retrying 20\].*database is down/s);
      isDown = false;
      await terminal.type('F');
      await terminal.until(/▸payments.*R retry now/s);
      await terminal.type('R');
      await terminal.until(/20 messages ready now/);
      await waitUntil('all are acked', async () => (await payments.info()).counts.acked === 20);
      const edges = new Set<string>();
      const isMoving = async (): Promise<boolean> => {
        await payments.send(orders(1));
        const [edge] = /[─●]*●[─●]*▶ (?!none)/.exec(await terminal.screen()) ?? [];
        return edge !== undefined && edges.add(edge).size > 3;
      };
      await waitUntil('the dots move', isMoving, { everyMs: 100 });
    } finally {
      stop.abort();
      await working;
    }
  }));

test.run();
