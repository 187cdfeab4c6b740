import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { senderRuleFor } from '../../dedup/sender-tables.ts';
import { OneQueueLeader } from '../test/one-queue-leader.ts';

const senderRule = () => ({ producerBytesMax: 10_000, keyBytesMax: 20_000 });
const rulesOf = ({ log }: OneQueueLeader) => log.filter((entry) => entry.senderRule).length;

/** Sends one message with each of the idempotency keys from `from` up to `to`. */
function sendKeys(leader: OneQueueLeader, from: number, to: number): void {
  for (let key = from; key < to; key++) {
    const messages = [
      { message: { stream: leader.group.id, payload: new Uint8Array(1) }, sequence: 0 },
    ];
    const producer = { id: `ana/${key}`.padEnd(51), oneShot: true, fingerprint: 1 };
    leader.request({ type: 'publish', messages, producer });
  }
}

test('one entry limits the keys when they become many, and holds after a replay and a checkpoint', () => {
  const leader = new OneQueueLeader({ senderRule });
  sendKeys(leader, 0, 90);
  leader.pass(600_000);
  assert.is(rulesOf(leader), 0);
  for (const round of [1, 2, 3]) {
    sendKeys(leader, 300 * round, 300 * (round + 1));
    leader.pass(600_000);
    assert.equal([rulesOf(leader), leader.state.senders.oneShots.size], [1, 200]);
    if (round === 2) {
      leader.checkpoint();
    }
    leader.restart();
  }
  const { accepted } = leader.group;
  sendKeys(leader, 1_000, 1_200);
  assert.is(leader.group.accepted, accepted);
});

test('a retry finds its first try among many uncommitted keys, and not after a rollback', () => {
  const leader = new OneQueueLeader();
  leader.delaysWrites = true;
  for (const _ of ['first try', 'retry']) {
    sendKeys(leader, 0, 300);
  }
  leader.store();
  assert.is(leader.group.accepted, 300);
  sendKeys(leader, 300, 310);
  leader.refuse();
  leader.pass(60_000);
  sendKeys(leader, 0, 310);
  leader.store();
  assert.is(leader.group.accepted, 310);
});

test('the limits of all partitions together do not grow beyond those of 32, which hold the longest keys', () => {
  const sumOf = (partitions: number) => senderRuleFor(partitions).keyBytesMax! * partitions;
  assert.ok(sumOf(limits.partitionsMax) <= sumOf(32));
  const longest = 49 + 64 + 1 + limits.idempotencyKeyLengthMax;
  assert.ok(senderRuleFor(32).keyBytesMax! >= limits.oneShotKeysMax * longest);
});

test.run();
