import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { OneQueueLeader } from '../../core/partition/test/one-queue-leader.ts';
import { findInStore } from './find-in-store.ts';

const job = { dedupId: 'a' };
const ack = { kind: 'ack' } as const;

/** Ways in which a waiting job comes to hold an id whose newest job has already ended. */
const overtakings: Record<string, (leader: OneQueueLeader) => void> = {
  'a redrive'(leader) {
    leader.reject(leader.receive(1));
    leader.send(job);
    leader.settle(leader.receive(1), ack);
    leader.redrive();
  },
  'the expiry of its replacement'(leader) {
    const grants = leader.receive(1);
    leader.send({ ...job, replace: 'own', ttlMs: 1_000 });
    leader.pass(5_000);
    leader.settle(grants, { kind: 'release' });
  },
};

for (const [cause, overtake] of Object.entries(overtakings)) {
  for (const restarts of [false, true]) {
    test(`after ${cause}${restarts ? ' and a restart' : ''}, finding the older job does not hide the newer one`, async () => {
      const leader = new OneQueueLeader({ dedupUntil: 'end', leaseMs: 60_000 });
      leader.send(job);
      overtake(leader);
      if (restarts) {
        leader.checkpoint();
        leader.restart();
      }
      const older = leader.log.findIndex(({ message }) => message);
      const newer = leader.log.findLastIndex(({ message }) => message);

      assert.is(await findInStore(leader, 'a'), older);
      leader.settle(leader.receive(1), ack);
      assert.is(await findInStore(leader, 'a'), newer);
    });
  }
}

test('a job that was polled while it waited is found after its end without a read', async () => {
  const leader = new OneQueueLeader({ dedupUntil: 'end' });
  leader.send(job, { dedupId: 'b' });
  const offset = await findInStore(leader, 'a');
  leader.settle(leader.receive(2), ack);

  leader.isKept = () => assert.unreachable('the history is read') as never;
  assert.is(await findInStore(leader, 'a'), offset);
});

test.run();
