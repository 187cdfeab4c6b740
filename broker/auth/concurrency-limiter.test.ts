import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ConcurrencyLimiter } from './concurrency-limiter.ts';
import { refusal } from './test/with-auth.ts';

/** Jobs that the test starts and finishes. */
function handWork() {
  const begun: number[] = [];
  const ends = new Map<number, PromiseWithResolvers<number>>();
  const piece = (id: number) => () => {
    begun.push(id);
    const end = Promise.withResolvers<number>();
    ends.set(id, end);
    return end.promise;
  };
  return {
    begun,
    piece,
    end: (id: number) => ends.get(id)?.resolve(id),
    fail: (id: number) => ends.get(id)?.reject(new Error(`${id}`)),
  };
}

const nextTick = () => new Promise((resolve) => setImmediate(resolve));

test('jobs above the limit wait in order, and a full queue refuses more', async () => {
  const { begun, piece, end } = handWork();
  const work = new ConcurrencyLimiter({ atOnce: 2, waitingMax: 2, waitingPerCallerMax: 2 });
  const results = [1, 2, 3, 4].map((id) => work.run('one', piece(id)));
  const refused = await refusal(() => work.run('one', piece(5)));
  assert.is(refused.code, 'too_many_requests');
  assert.is(refused.retryAfterMs, 1000);
  assert.equal(begun, [1, 2]);
  end(2);
  await nextTick();
  assert.equal(begun, [1, 2, 3]);
  for (const id of [1, 3]) {
    end(id);
  }
  await nextTick();
  end(4);
  assert.equal(await Promise.all(results), [1, 2, 3, 4]);
});

test('a failed job frees its slot', async () => {
  const { begun, piece, end, fail } = handWork();
  const work = new ConcurrencyLimiter({ atOnce: 1, waitingMax: 1, waitingPerCallerMax: 1 });
  const first = work.run('one', piece(1));
  const second = work.run('one', piece(2));
  fail(1);
  await first.then(
    () => assert.unreachable(),
    (error) => assert.is(error.message, '1'),
  );
  await nextTick();
  end(2);
  assert.is(await second, 2);
  const third = work.run('one', piece(3));
  await nextTick();
  assert.equal(begun, [1, 2, 3]);
  end(3);
  assert.is(await third, 3);
});

test('a newcomer does not overtake one that waits', async () => {
  const { begun, piece, end } = handWork();
  const work = new ConcurrencyLimiter({ atOnce: 1, waitingMax: 5, waitingPerCallerMax: 5 });
  const running = [work.run('one', piece(1)), work.run('one', piece(2))];
  end(1);
  await running[0];
  running.push(work.run('one', piece(3)));
  await nextTick();
  assert.equal(begun, [1, 2]);
  end(2);
  await nextTick();
  end(3);
  await Promise.all(running);
  assert.equal(begun, [1, 2, 3]);
});

test('one caller cannot fill the queue', async () => {
  const { begun, piece, end } = handWork();
  const work = new ConcurrencyLimiter({ atOnce: 1, waitingMax: 3, waitingPerCallerMax: 2 });
  const running = [1, 2, 3].map((id) => work.run('greedy', piece(id)));
  assert.is((await refusal(() => work.run('greedy', piece(4)))).code, 'too_many_requests');
  running.push(work.run('other', piece(5)));
  assert.is((await refusal(() => work.run('third', piece(6)))).code, 'too_many_requests');
  for (const id of [1, 2, 3, 5]) {
    end(id);
    await nextTick();
  }
  await Promise.all(running);
  assert.equal(begun, [1, 2, 3, 5]);
});

test.run();
