import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { OneQueueLeader } from '../test/one-queue-leader.ts';

/**
 * Sends a request whose messages have these sequence numbers. Returns a function that describes its
 * response so far.
 */
function send(
  leader: OneQueueLeader,
  sequences: number[],
  decidedBelow = 0,
  isRefused = (_: number) => false,
) {
  const messages = sequences.map((sequence) => ({
    // Stream 0 is refused with `queue_not_found`.
    message: { stream: isRefused(sequence) ? 0 : 1, payload: new Uint8Array(1) },
    sequence,
  }));
  const producer = { id: 'p', oneShot: false, fingerprint: 0, decidedBelow };
  const id = leader.request({ type: 'publish', messages, producer });
  return () => {
    const response = leader.responses[id];
    if (response?.type !== 'published') {
      return response?.type === 'refused' ? response.refused : 'open';
    }
    return response.outcomes
      .map((one) => ('refused' in one ? one.refused : one.duplicate ? 'duplicate' : 'new'))
      .join();
  };
}

const stored = (leader: OneQueueLeader) =>
  leader.log.flatMap(({ message }) => (message ? [message.sequence] : []));

test('requests that overtake each other are stored in the order of their numbers', () => {
  const leader = new OneQueueLeader();
  const third = send(leader, [4]);
  const second = send(leader, [2, 3]);
  assert.equal([second(), third()], ['open', 'open']);
  assert.equal([send(leader, [0, 1])(), second(), third()], ['new,new', 'new,new', 'new']);
  assert.equal(stored(leader), [0, 1, 2, 3, 4]);
});

test('an early request is refused as a whole after its wait, and can be repeated', () => {
  const leader = new OneQueueLeader();
  send(leader, [0]);
  const early = send(leader, [2, 3]);
  leader.pass(limits.earlyRequestMs - 1);
  assert.is(early(), 'open');
  leader.pass(1);
  assert.is(early(), 'sequence_early');
  assert.equal(stored(leader), [0]);
  assert.is(send(leader, [2, 3], 2)(), 'new,new');
});

test('an early request waits no longer and no shorter when the clock is set', () => {
  for (const byMs of [3_600_000, -3_600_000]) {
    const leader = new OneQueueLeader();
    const early = send(leader, [1]);
    leader.setClock(byMs);
    leader.pass(limits.earlyRequestMs - 1);
    assert.is(early(), 'open');
    leader.pass(1);
    assert.is(early(), 'sequence_early');
  }
});

test('a producer cannot have more than eight open requests', () => {
  const leader = new OneQueueLeader();
  const responses = Array.from({ length: limits.openRequestsMax }, (_, index) =>
    send(leader, [index + 1]),
  );
  assert.equal(
    responses.map((response) => response()),
    [...Array(7).fill('open'), 'sequence_early'],
  );
});

test('a message that is refused for good does not hold up the next request', () => {
  const leader = new OneQueueLeader();
  const second = send(leader, [2]);
  assert.is(send(leader, [0, 1], 0, (sequence) => sequence === 1)(), 'new,queue_not_found');
  assert.is(second(), 'new');
});

test('a request waits behind one that was refused for the moment, so the order holds', () => {
  const leader = new OneQueueLeader();
  leader.input({ type: 'replicas', areEnough: false });
  assert.is(send(leader, [0])(), 'not_enough_replicas');
  leader.input({ type: 'replicas', areEnough: true });
  const second = send(leader, [1]);
  assert.is(second(), 'open');
  assert.equal([send(leader, [0])(), second()], ['new', 'new']);
});

test('a request waits behind one that a full disk has rolled back', () => {
  const leader = new OneQueueLeader();
  leader.slowDown();
  const first = send(leader, [0, 1], 0, (sequence) => sequence === 1);
  leader.refuse();
  assert.is(first(), 'storage_full,queue_not_found');
  assert.is(send(leader, [2])(), 'open');
});

test('a request that waits for a read holds up the later ones', () => {
  const leader = new OneQueueLeader({ maxLength: 3, dropOldest: true });
  leader.send({}, {}, {});
  leader.checkpoint();
  leader.slowReads();
  leader.restart();
  const first = send(leader, [0]);
  const second = send(leader, [1]);
  assert.equal([first(), second()], ['open', 'open']);
  leader.read();
  assert.equal([first(), second()], ['new', 'new']);
});

test('a leader that steps down refuses its waiting requests', () => {
  const leader = new OneQueueLeader();
  const early = send(leader, [1]);
  leader.failOver();
  assert.is(early(), 'partition_unavailable');
});

test('the next leader knows every number from decidedBelow on, however scattered', () => {
  const leader = new OneQueueLeader();
  const sequences = Array.from({ length: 400 }, (_, index) => index);
  const isOdd = (sequence: number) => sequence % 2 === 1;
  send(leader, sequences, 0, isOdd);
  leader.checkpoint();
  leader.restart();
  send(leader, [399, 400], 0, isOdd);
  const even = sequences.filter((sequence) => !isOdd(sequence));
  assert.is(send(leader, even)(), even.map(() => 'duplicate').join());
  send(leader, [402], 402);
  assert.is(send(leader, [0])(), 'sequence_stale', 'decided numbers are forgotten');
});

test('a dedup id holds although an earlier message with that id in the request is stale', () => {
  const leader = new OneQueueLeader();
  const message = { stream: 1, payload: new Uint8Array(1), dedupId: 'a' };
  const producer = { id: 'p', oneShot: false, fingerprint: 0, decidedBelow: 0 };
  leader.request({ type: 'publish', messages: [{ message, sequence: 0 }], producer });
  send(leader, [2], 2);

  const messages = [
    { message, sequence: 1, replace: 'any' as const },
    { message, sequence: 3 },
  ];
  leader.request({ type: 'publish', messages, producer });
  assert.equal(stored(leader), [0, 2]);
});

test.run();
