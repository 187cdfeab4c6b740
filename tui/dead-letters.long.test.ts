import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../broker/test/rig/test-unless.ts';
import { type Chasqui, connect } from './client/client.ts';
import { assertGivenBack, narrow, quit, wide, withUp } from './test/with-up.ts';

const test = testUnless(missingPackage('tmux'));

/** Four messages that a consumer has rejected, for two reasons. */
async function rejectFour(chasqui: Chasqui): Promise<void> {
  await chasqui.queues.create({ name: 'orders' });
  for (const n of [1, 2, 3, 4]) await chasqui.queue('orders').send({ payload: { n } });
  const taken = await chasqui.messages.receive('orders', { max: 4 });
  const reject = taken.map(({ lease }, index) => ({ lease, reason: index === 0 ? 'late' : 'no stock' }));
  await chasqui.messages.settle('orders', { reject });
}

for (const size of [narrow, wide])
  test(`dead letters are found, redriven, changed and purged from the keyboard, at ${size.columns}x${size.rows}`, () =>
    withUp(size, async (rig) => {
      const { terminal } = rig;
      await using chasqui = await connect();
      await rejectFour(chasqui);
      await terminal.type('0');
      await terminal.until(/▸ ✖ orders +4 dead letters/);
      await terminal.press('Tab', 'Enter');
      await terminal.until(/Dead letters of the queue orders[\s\S]*3 +rejected: no stock[\s\S]*1 +rejected: late/);
      // The first of the most frequent cause.
      await terminal.type('l m');
      await terminal.until(/✔ Redrove 1 dead letter of orders/);
      await terminal.type('E');
      await terminal.until(/Edit and resend[\s\S]*"n": 3/);
      await terminal.press('Down', 'End', 'BSpace', '7', 'Enter');
      await terminal.until(/✔ Resent as \S+, dead letter \S+ deleted/);
      await terminal.type('hhD');
      await terminal.until(/Drop all 2 dead letters of the queue orders/);
      await terminal.type('y');
      await terminal.until(/In \d s, unless you press u or quit: purge the dead letters of orders/);
      await terminal.type('u');
      await terminal.until(/Taken back/);
      await terminal.type('Dy');
      await terminal.until(/There are no dead letters in the queue orders/);
      const { counts } = await chasqui.queues.info('orders');
      assert.equal([counts.ready, counts.dead], [2, 0]);
      const left = await chasqui.messages.receive('orders', { max: 4 });
      assert.equal(left.map(({ payload }) => payload).sort(byNumber), [{ n: 2 }, { n: 7 }]);
      await terminal.press('Escape');
      await terminal.until(/q quit/);
      await quit(terminal);
      await assertGivenBack(rig);
    }));

const byNumber = (a: unknown, b: unknown): number => (a as { n: number }).n - (b as { n: number }).n;

test('a redrive at a rate shows how far it is and is stopped, and quitting cancels a waiting purge with a note', () =>
  withUp(narrow, async (rig) => {
    const { terminal } = rig;
    await using chasqui = await connect();
    await chasqui.queues.create({ name: 'orders' });
    const messages = Array.from({ length: 60 }, (_, n) => ({ payload: { n } }));
    await chasqui.queue('orders').send(messages);
    const taken = await chasqui.messages.receive('orders', { max: 60 });
    await chasqui.messages.settle('orders', { reject: taken.map(({ lease }) => ({ lease, reason: 'late' })) });
    await terminal.until(/orders +0 +0 +0 +60/);
    await terminal.type('D');
    await terminal.until(/60 +rejected: late/);
    await terminal.type('M');
    await terminal.until(/Make all 60 dead letters of the queue orders ready again/);
    await terminal.type('5/s');
    await terminal.press('Enter');
    await terminal.until(/█+░+ \d+ of 60\. Esc stops: redrive/);
    await terminal.press('Escape');
    const screen = await terminal.until(/Redrove \d+ dead letters? of orders/);
    const redriven = Number(/Redrove (\d+)/.exec(screen)![1]);
    const countsAfter = async () => (await chasqui.queues.info('orders')).counts;
    const { ready, dead } = await countsAfter();
    assert.equal([ready, dead], [redriven, 60 - redriven]);
    await terminal.type('Dy');
    await terminal.until(/In \d s, unless you press u or quit/);
    await terminal.press('C-c');
    await terminal.until(/not done because you left: purge the dead letters of orders/);
    await assertGivenBack(rig);
  }));

test.run();
