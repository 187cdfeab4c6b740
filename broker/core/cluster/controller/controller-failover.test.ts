import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ControllerFailover } from './controller-failover.ts';

const others = [['b'], ['c']];

test('a controller that is lost for half a second is replaced, one that is back before is not', () => {
  const watch = new ControllerFailover();
  assert.not(watch.shouldReplace('b', others, 0));
  watch.disconnected('b', 1_000);
  assert.not(watch.shouldReplace('b', others, 1_499));
  watch.connected('b');
  assert.not(watch.shouldReplace('b', others, 5_000));
  watch.disconnected('b', 6_000);
  assert.ok(watch.shouldReplace('b', others, 6_500));
});

test('a node that has lost most peers does not replace the controller, except in a cluster of two', () => {
  const watch = new ControllerFailover();
  watch.disconnected('b', 0);
  watch.disconnected('c', 0);
  assert.not(watch.shouldReplace('b', others, 9_000));
  assert.ok(watch.shouldReplace('b', [['b']], 9_000));
});

test('attempts in a row back off, until there has been a long quiet period', () => {
  const watch = new ControllerFailover();
  watch.disconnected('b', 0);
  const tries: number[] = [];
  for (let now = 0; now <= 20_000; now += 100) {
    if (watch.shouldReplace('b', others, now)) {
      tries.push(now);
    }
  }
  assert.equal(tries, [500, 1_500, 3_500, 7_500, 15_500]);
  watch.connected('b');
  watch.disconnected('b', 200_000);
  assert.ok(watch.shouldReplace('b', others, 200_500));
});

test('a slow controller is relieved only by a node that can reach it', () => {
  const watch = new ControllerFailover();
  watch.disconnected('b', 0);
  assert.not(watch.shouldRelieve('b', 9_000));
  watch.connected('b');
  assert.ok(watch.shouldRelieve('b', 9_000));
});

test.run();
