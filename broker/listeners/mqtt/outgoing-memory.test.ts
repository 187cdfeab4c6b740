import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { BlockingMemoryBudget } from '../../runtime/blocking-memory-budget.ts';
import { systemAfter } from '../../runtime/time/clock.ts';
import { OutgoingMemory } from './outgoing-memory.ts';

test('a client is stalled only if memory is short and it takes nothing, and a large packet gets more time', () => {
  const memory = new OutgoingMemory(
    new BlockingMemoryBudget('outgoing', 1_000_000, systemAfter),
    'ana',
    {
      recordProblem() {},
    },
  );
  memory.add(500_000);
  assert.equal([memory.isOverdue(0, 0), memory.isOverdue(60_000, 0)], [false, false]);
  memory.add(500_000);
  assert.equal([memory.isOverdue(60_000, 0), memory.isOverdue(60_000, 4_000_000)], [true, false]);
  memory.add(-1);
  assert.equal([memory.isOverdue(61_000, 0), memory.isOverdue(71_001, 0)], [false, true]);
});

test.run();
