import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { MemoryReservation } from '../dispatch/leases/lease.ts';
import type { InputOf } from './input-and-effect-types.ts';
import { OneQueueLeader } from './test/one-queue-leader.ts';

const large = { size: 200_000 };

/** A reservation on the leader's node that can grow up to `bytesMax`. */
function reservationUpTo(bytesMax: number): MemoryReservation & { bytes: number } {
  return {
    bytes: 0,
    reserve(bytes) {
      if (bytes <= bytesMax) {
        this.bytes = bytes;
      }
      return this.bytes;
    },
  };
}

/** Begins a receive. The result describes its response so far. */
function poll(leader: OneQueueLeader, more: Partial<InputOf<'receive'>>): () => string {
  const asked = {
    group: leader.group.id,
    max: 1,
    waitMs: 60_000,
    leaseMs: undefined,
    consumer: 'c',
    user: 'u',
  };
  const id = leader.request({ type: 'receive', ...asked, ...more });
  return () => {
    const response = leader.responses[id];
    if (response?.type !== 'received') {
      return 'waits';
    }
    return response.neededBytes ? `needs ${response.neededBytes}` : `got ${response.grants.length}`;
  };
}

test('an idle poll reserves nothing, and a large message is reserved before it is read', () => {
  const leader = new OneQueueLeader();
  const room = reservationUpTo(1e6);
  const response = poll(leader, { room });
  assert.is(room.bytes, 0);
  leader.delaysReads = true;
  leader.send(large);
  assert.equal([room.bytes, response()], [200_300, 'waits']);
  leader.read();
  assert.is(response(), 'got 1');
});

test('a consumer without memory causes no read and no lease, and the next one gets the message', () => {
  const leader = new OneQueueLeader();
  leader.send(large);
  leader.delaysReads = true;
  const first = poll(leader, { room: reservationUpTo(0) });
  assert.equal([first(), leader.reads.length], ['needs 200300', 0]);
  const second = poll(leader, { room: reservationUpTo(1e6) });
  leader.read();
  assert.equal([second(), leader.leased[0]!.lease.attempt], ['got 1', 1]);
});

test('a large message among many small ones gets no lease without memory', () => {
  const leader = new OneQueueLeader();
  leader.send(large, ...Array.from({ length: 400 }, () => ({})));
  assert.is(poll(leader, { room: reservationUpTo(1_000) })(), 'needs 200300');
  assert.is(poll(leader, { room: reservationUpTo(1e6) })(), 'got 1');
  assert.is(leader.leased[0]!.lease.size, large.size);
});

test('the memory for a message that is gone after its read is given back', () => {
  const leader = new OneQueueLeader({ ttlMs: 1_000 });
  const room = reservationUpTo(1e6);
  const response = poll(leader, { room });
  leader.delaysReads = true;
  leader.send(large);
  leader.now += 2_000;
  leader.read();
  assert.equal([room.bytes, response()], [0, 'waits']);
});

test('a consumer of another node gets as many messages as fit, in their order', () => {
  const leader = new OneQueueLeader();
  leader.send(large, large, large);
  assert.is(poll(leader, { max: 10, bytesMax: 500_000 })(), 'got 2');
  assert.is(poll(leader, { max: 10, bytesMax: 500_000 })(), 'got 1');
  const offsets = leader.leased.map(({ lease }) => lease.offset);
  assert.equal(offsets, offsets.toSorted());
});

test('one message sends only one consumer of another node away, and stays for it', () => {
  const leader = new OneQueueLeader();
  const responses = [1, 2, 3].map(() => poll(leader, { bytesMax: 1_000 }));
  leader.send(large);
  const back = poll(leader, { bytesMax: 200_300, waitMs: 0, hasReserved: true });
  leader.pass(1_000);
  assert.equal(
    [...responses, back].map((getResponse) => getResponse()),
    ['needs 200300', 'waits', 'waits', 'got 1'],
  );
});

test('a message goes to the next consumer if the first does not come back, also to one that does not wait', () => {
  const leader = new OneQueueLeader();
  poll(leader, { bytesMax: 1_000 });
  leader.send(large);
  const next = poll(leader, { room: reservationUpTo(1e6), waitMs: 0 });
  leader.pass(100);
  assert.is(next(), 'got 1');
});

test.run();
