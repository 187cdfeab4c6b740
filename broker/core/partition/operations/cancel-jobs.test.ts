import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OneQueueLeader, offsetsOf } from '../test/one-queue-leader.ts';

test('a cancel of many jobs does not wait for a job that is being nacked, and drops it when repeated', () => {
  const leader = new OneQueueLeader({ dedupUntil: 'end' });
  leader.send({ dedupId: 'a' });
  leader.send({ dedupId: 'b' });
  const grants = leader.receive(2);
  const [nacked, running] = offsetsOf(grants);
  leader.slowDown();
  leader.settle(grants.slice(0, 1), { kind: 'nack', delayMs: 0, error: '' });

  const cancel = {
    type: 'cancelMany',
    group: 1,
    dedupIds: ['a', 'b', 'b'],
    below: 100,
    by: '',
    ownFrom: undefined,
  } as const;
  const requests = [leader.request(cancel), leader.request(cancel)];
  leader.store();

  assert.equal(
    requests.map((id) => leader.responses[id]),
    [
      { type: 'cancelled', jobs: [{ offset: running, wasLeased: true }], more: true },
      { type: 'cancelled', jobs: [{ offset: nacked, wasLeased: false }] },
    ],
  );
  assert.is(leader.group.live, 0);
});

test.run();
