import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { CoalescedTask } from './coalesced-task.ts';
import { settled } from './test/runner-rig.ts';

/** A task whose runs end when the test says so. */
class Runs {
  readonly ends: PromiseWithResolvers<number>[] = [];
  readonly work = new CoalescedTask(() => {
    const end = Promise.withResolvers<number>();
    this.ends.push(end);
    return end.promise;
  });
}

test('callers that arrive during a run share the next one', async () => {
  const { ends, work } = new Runs();
  const first = work.run();
  const later = [work.run(), work.run()];
  assert.is(ends.length, 1);
  ends[0]!.resolve(1);
  assert.is(await first, 1);
  await settled();
  assert.is(ends.length, 2);
  ends[1]!.resolve(2);
  assert.equal(await Promise.all(later), [2, 2]);
  work.run();
  assert.is(ends.length, 3);
});

test('a failed run rejects for all its callers, and the next run still begins', async () => {
  const { ends, work } = new Runs();
  const first = work.run().catch((error: Error) => error.message);
  const second = work.run();
  ends[0]!.reject(new Error('away'));
  assert.is(await first, 'away');
  await settled();
  ends[1]!.resolve(7);
  assert.is(await second, 7);
});

test.run();
