import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { MemoryBudget } from '../core/memory/memory-budget.ts';
import { ExhaustedMemoryBudgets } from './exhausted-memory-budgets.ts';

test('a budget is used up from a refusal until the call would fit, and for ten seconds at least', () => {
  const budget = new MemoryBudget('definitions', 1_000);
  const usedUp = new ExhaustedMemoryBudgets();
  const namesAt = (now: number) => {
    usedUp.tick([budget], now);
    return usedUp.names.join();
  };
  const held = budget.hold('ana', 700);
  assert.is(namesAt(0), '');
  assert.throws(() => held.take(100), /Delete unused queues/);
  assert.equal([namesAt(1_000), namesAt(600_000)], ['definitions', 'definitions']);
  assert.throws(() => held.take(100));
  held[Symbol.dispose]();
  assert.equal(
    [namesAt(601_000), namesAt(610_000), namesAt(611_000)],
    ['definitions', 'definitions', ''],
  );
});

test.run();
