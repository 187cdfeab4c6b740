import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withClock } from '../client/test/with-clock.ts';
import { DataPoller } from './data-poller.ts';

test('polls come half as often while nothing happens, and at once after a key', () =>
  withClock(async (pass) => {
    // Polls keep to the seconds of the clock, so the counts depend on when the test begins.
    await pass(2_500 - (Date.now() % 2_000));
    const polls = new DataPoller(() => {});
    let requests = 0;
    const requestsIn = async (ms: number): Promise<number> => {
      const before = requests;
      await pass(ms);
      return requests - before;
    };
    polls.read('totals', async () => requests++);
    await pass(1_000);
    assert.ok((await requestsIn(3_000)) >= 3);
    await pass(4_000);
    assert.is(await requestsIn(8_000), 4);
    polls.wake();
    assert.ok((await requestsIn(110)) >= 1);
    assert.ok((await requestsIn(3_000)) >= 3);
    polls.stop();
  }));

test.run();
