import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OneQueueLeader } from './test/one-queue-leader.ts';

function watchedLeader(): OneQueueLeader {
  const leader = new OneQueueLeader();
  leader.partition.step({ type: 'watch', what: leader.group.id, on: true }, leader.now);
  return leader;
}

const gapsAtStepDown = ({ partition }: OneQueueLeader) =>
  partition.stepDown().filter(({ type }) => type === 'feedGap');

test('a leader that steps down with uncommitted messages reports a gap to their feeds', () => {
  const leader = watchedLeader();
  leader.slowDown();
  leader.send({}, {});

  assert.equal(gapsAtStepDown(leader), [
    { type: 'feedGap', groups: [leader.group.id], addresses: [] },
  ]);
});

test('a leader whose messages are all committed reports no gap', () => {
  const leader = watchedLeader();
  leader.send({});

  assert.equal(gapsAtStepDown(leader), []);
});

test.run();
