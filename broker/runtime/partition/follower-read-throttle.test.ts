import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { settled } from '../test/runner-rig.ts';
import { TestClock } from '../test/with-runtime.ts';
import { FollowerReadThrottle } from './follower-read-throttle.ts';

test('reads for followers run one at a time, urgent ones first, and take half of the time', async () => {
  const clock = new TestClock();
  const reads = new FollowerReadThrottle(clock);
  const begun: number[] = [];
  const open: (() => void)[] = [];
  for (const lag of [900, 500, 20]) {
    reads.run(lag < 100, () => {
      begun.push(lag);
      return new Promise<void>((resolve) => open.push(resolve));
    });
  }
  assert.equal(begun, [900], 'the others wait');
  clock.tick(40);
  open[0]!();
  await settled();
  clock.tick(39);
  assert.equal(begun, [900], 'a delay as long as the read');
  clock.tick(1);
  assert.equal(begun, [900, 20]);
  open[1]!();
  await settled();
  assert.equal(begun, [900, 20, 500]);
});

test('a failed read rejects for its caller, and the next one begins', async () => {
  const reads = new FollowerReadThrottle(new TestClock());
  const failed = reads
    .run(false, () => Promise.reject(new Error('broken')))
    .catch(({ message }) => message);
  assert.is(await reads.run(false, () => Promise.resolve('read')), 'read');
  assert.is(await failed, 'broken');
});

test.run();
