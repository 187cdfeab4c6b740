import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { refusalOf } from '../test/rig/refusal-of.ts';
import { BlockingMemoryBudget } from './blocking-memory-budget.ts';
import { TestClock } from './test/with-runtime.ts';
import { afterOn } from './time/clock.ts';

const megabyte = 1_000_000;
const never = new AbortController().signal;

/** A budget in which `ana` has used up her share. */
function fullBudget() {
  const clock = new TestClock();
  const budget = new BlockingMemoryBudget('answers', 4 * megabyte, afterOn(clock));
  const held = budget.open('ana');
  held.reserve(3 * megabyte);
  return { clock, budget, held };
}

test('waiting calls get memory in their order, and only as many as fit', async () => {
  const { budget, held } = fullBudget();
  const reservations = [1, 2, 3].map(() => budget.open('ana'));
  const waits = reservations.map((reservation) => reservation.wait(2 * megabyte, never));
  const sizes = () => reservations.map(({ bytes }) => bytes / megabyte);
  assert.equal(sizes(), [0, 0, 0]);
  held[Symbol.dispose]();
  assert.equal(sizes(), [2, 2, 0]);
  reservations[0]![Symbol.dispose]();
  assert.equal(await Promise.all(waits), [true, true, true]);
  for (const reservation of reservations) {
    reservation[Symbol.dispose]();
  }
  assert.equal([budget.total, budget.isAwaited], [0, false]);
});

test("small responses and other users' responses pass a user's queue, and small ones have a limit too", () => {
  const { budget } = fullBudget();
  assert.is(budget.open('ana').reserve(megabyte), 0);
  assert.is(budget.open('ben').reserve(megabyte), megabyte);
  let count = 0;
  while (count < 10_000 && budget.open('ana').reserve(60_000) > 0) {
    count += 1;
  }
  assert.ok(count > 100 && count < 1_000, `${count} responses`);
});

test('a wait ends at its deadline with the name of the budget, or when its caller leaves', async () => {
  const { clock, budget } = fullBudget();
  const leaving = new AbortController();
  const left = budget.open('ana').wait(megabyte, leaving.signal);
  const late = refusalOf(budget.open('ana').wait(megabyte, never, 500));
  leaving.abort();
  clock.tick(500);
  assert.is(await left, false);
  assert.is(await late, 'too_many_requests');
  assert.equal([budget.total, budget.isAwaited], [3 * megabyte, false]);
});

test('messages of one size fit into the free memory, however many polls at other nodes take them', () => {
  const budget = new BlockingMemoryBudget('answers', 100 * megabyte, afterOn(new TestClock()));
  const offers = Array.from({ length: 1_000 }, () => budget.open('ana').offer());
  assert.is(budget.total, 0);
  for (const size of [100_000, megabyte, 4 * megabyte]) {
    assert.ok(offers.filter((offer) => offer >= size).length * size <= budget.roomOf('ana'));
  }
});

test.run();
