import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ClockDoubt, isClockOff, reasonAgainstClock } from './compare-clocks.ts';

test('a clock is off when more than half of all nodes have another time', () => {
  assert.is(isClockOff([]), false);
  assert.is(isClockOff([1_900, -1_900]), false);
  assert.is(isClockOff([3_000, 0]), false);
  assert.is(isClockOff([3_000, 3_100]), true);
  assert.is(isClockOff([-3_000, 3_000]), true);
  assert.is(isClockOff([5_000]), false, 'of two nodes nobody knows which is wrong');
  assert.is(isClockOff([5_000, 5_000, 0]), false);
  assert.is(isClockOff([5_000, 5_000, 5_000]), true);
});

test('a node leads on while the others follow a new time a little later than it', () => {
  const doubt = new ClockDoubt();
  const off = [60_000, 60_000];
  const fine = [0, 60_000];
  assert.is(doubt.isOff(off, 1_000), false);
  assert.is(doubt.isOff(off, 5_900), false);
  assert.is(doubt.isOff(fine, 5_950), false);
  assert.is(doubt.isOff(off, 6_000), false);
  assert.is(doubt.isOff(off, 11_000), true);
  assert.is(doubt.isOff(fine, 11_300), false);
});

test('a starting node with a wrong clock is told the difference', () => {
  const hour = 3_600_000;
  assert.is(reasonAgainstClock([]), undefined);
  assert.is(reasonAgainstClock([50_000, 59_000]), undefined);
  assert.is(reasonAgainstClock([-2 * hour, 3]), undefined);
  assert.match(reasonAgainstClock([-2 * hour, -2 * hour + 40])!, /is 2 h ahead of the other nodes': set it/);
  assert.match(reasonAgainstClock([90_000, 100_000])!, /is 2 min behind/);
  assert.match(reasonAgainstClock([-400 * 24 * hour])!, /is 9600 h ahead/);
});

test.run();
