import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Random } from '../../../test/simulation/random.ts';
import { OneQueueLeader } from '../../partition/test/one-queue-leader.ts';
import { DataPartitionState } from '../data-partition-state.ts';
import { isStateTablePart } from './state-table-blocks.ts';

function shrinkBlocks({ state: { stateTableBlocks } }: OneQueueLeader): void {
  stateTableBlocks.sizes = { splitFrom: 6, rowsMax: 4 };
}

const remindersOf = ({ now }: OneQueueLeader, delays: readonly number[]) =>
  delays.map((ms) => ({ dueAt: now + ms }));

/** A leader with 40 reminders. The one in the middle is due first. */
function withReminders(): OneQueueLeader {
  const leader = new OneQueueLeader();
  leader.send(...remindersOf(leader, new Array(40).fill(1e9).with(21, 1_000)));
  return leader;
}

const writtenBlocks = ({ state }: OneQueueLeader) =>
  state.takeDirtyParts().filter(({ group, state }) => state && isStateTablePart(group));

test('an ack writes no block of reminders, and a reminder that is due writes only its own', () => {
  const leader = withReminders();
  shrinkBlocks(leader);
  assert.is(writtenBlocks(leader).length, 10);
  leader.settle(leader.lease(1), { kind: 'ack' });
  assert.is(writtenBlocks(leader).length, 0);
  leader.pass(2_000);
  leader.settle(leader.receive(1), { kind: 'ack' });
  assert.is(writtenBlocks(leader).length, 1);
});

test('a small set gets no blocks', () => {
  assert.is(writtenBlocks(withReminders()).length, 0);
});

test('a part that an interrupted checkpoint has left behind is ignored and deleted', () => {
  const leader = withReminders();
  shrinkBlocks(leader);
  const parts = leader.state.takeDirtyParts().map(({ group, state }) => ({ group, state: state! }));
  const left = { ...parts.at(-1)!, group: parts.at(-1)!.group + 1 };
  const loaded = new DataPartitionState();
  loaded.restore(leader.state.header(), [...parts, left]);
  assert.is(loaded.hash(), leader.state.hash());
  assert.equal(loaded.takeDirtyParts(), [{ group: left.group, state: undefined }]);
});

test('checkpoints with blocks give the state of a full replay, also after failed ones, and leave no part behind', () => {
  const random = new Random(7);
  const leader = new OneQueueLeader({ deadMax: 30, leaseMs: 1e9 });
  const some = () => random.between(1, 12);
  const steps = [
    () =>
      leader.send(
        ...remindersOf(
          leader,
          Array.from({ length: some() }, () => random.between(0, 20_000)),
        ),
      ),
    () => leader.pass(random.between(0, 2_000)),
    () => leader.settle(leader.receive(some()), { kind: 'ack' }),
    () =>
      leader.settle(leader.lease(some()), {
        kind: 'nack',
        delayMs: random.between(0, 20_000),
        error: '',
      }),
    () => leader.reject(leader.receive(some())),
    () => leader.checkpoint(),
    () => leader.state.markDirty(leader.state.takeDirtyParts().map(({ group }) => group)),
  ];
  const purge = () => leader.ask({ type: 'purge', group: leader.group.id, scope: 'all', by: 'u' });
  for (let count = 1; count <= 400; count++) {
    shrinkBlocks(leader);
    steps[random.between(0, steps.length - 1)]!();
    if (count % 150 === 0) {
      purge();
    }
    if (count % 40 !== 0) {
      continue;
    }
    leader.checkpoint();
    // A restart compares the checkpoint with a full replay.
    leader.restart();
  }
  purge();
  leader.checkpoint();
  assert.equal(leader.storedParts, [leader.group.id]);
});

test.run();
