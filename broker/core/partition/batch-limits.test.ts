import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { IEntry } from '../../../proto/log/protobuf-types.ts';
import { OneQueueLeader } from './test/one-queue-leader.ts';
import { applyOne } from './test/test-leader.ts';

const sliceMax = 3;
const count = 10;

/** Operations that affect all messages of a queue at once, with the expected counts. */
interface Work {
  readonly what: string;
  readonly options?: object;
  readonly prepare: (leader: OneQueueLeader) => void;
  readonly begin: (leader: OneQueueLeader) => void;
  readonly movedBy: (entry: IEntry) => number | null | undefined;
  readonly isDone: (leader: OneQueueLeader) => boolean;
}

const many = <T>(item: T): T[] => Array.from({ length: count }, () => item);
const purge = (leader: OneQueueLeader) =>
  leader.ask({ type: 'purge', group: 1, scope: 'all', by: 'u' });

const works: readonly Work[] = [
  {
    what: 'messages that are due',
    prepare: (leader) => leader.send(...many({ dueAt: leader.now + 500 })),
    begin: (leader) => leader.pass(500),
    movedBy: ({ due }) => due?.offsets?.length,
    isDone: ({ group }) => group.scheduled.count === 0 && group.returned.count === count,
  },
  {
    what: 'messages that expire',
    prepare: (leader) => leader.send(...many({ ttlMs: 2_000 })),
    begin: (leader) => leader.pass(3_000),
    movedBy: ({ settled }) => settled?.count,
    isDone: ({ group }) => group.live === 0 && group.expired === count,
  },
  {
    what: 'leases of a dead consumer',
    prepare: (leader) => leader.lease(count),
    begin: (leader) => leader.pass(2_000),
    movedBy: ({ returned }) => returned?.messages?.length,
    isDone: ({ group }) => group.returned.count === count,
  },
  {
    what: 'scheduled messages that are purged',
    prepare: (leader) => leader.send(...many({ dueAt: leader.now + 90_000 })),
    begin: purge,
    movedBy: ({ settled }) => settled?.count,
    isDone: ({ group, response }) =>
      group.live === 0 && response?.type === 'done' && response.count === count,
  },
  {
    what: 'dead letters that are redriven',
    prepare: (leader) => leader.reject(leader.lease(count)),
    begin: (leader) => leader.redrive(),
    movedBy: ({ redriven }) => redriven?.offsets?.length,
    isDone: ({ group, response }) =>
      group.returned.count === count && response?.type === 'done' && response.count === count,
  },
];

for (const { what, prepare, begin, movedBy, isDone } of works) {
  test(`many ${what} at once go in slices, each after the commit of the one before`, () => {
    const leader = new OneQueueLeader({ sliceMax, deadMax: count });
    prepare(leader);
    const before = leader.log.length;
    leader.slowDown();
    begin(leader);
    const slices = () => leader.log.slice(before).flatMap((entry) => movedBy(entry) ?? []);
    leader.store();
    assert.is(slices()[0], sliceMax);
    leader.pass(1_000);
    assert.ok(isDone(leader));
    assert.ok(Math.max(...slices()) <= sliceMax, `slices of ${slices()}`);
  });
}

test('a queue with many due messages does not hold up those of another one', () => {
  const leader = new OneQueueLeader({ sliceMax: 4 });
  const definition = { ...leader.group.definition, id: 2, name: 'other', catalogOffset: 2 };
  leader.ask(applyOne({ type: 'define', definition }));
  leader.send(...many({ dueAt: leader.now + 500 }));
  const message = { stream: 2, payload: new Uint8Array(1), dueAt: leader.now + 501 };
  leader.ask({ type: 'publish', messages: [{ message, sequence: 0 }], producer: undefined });
  leader.slowDown();
  leader.pass(600);
  leader.store();
  assert.is(leader.state.groups.get(2)!.returned.count, 1);
});

test.run();
