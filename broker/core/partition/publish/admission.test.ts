import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { ProducerIdentity, PublishOutcome } from '../input-and-effect-types.ts';
import { OneQueueLeader } from '../test/one-queue-leader.ts';

const producer: ProducerIdentity = { id: 'p', oneShot: false, fingerprint: 0 };
const oneShot: ProducerIdentity = { id: 'ada/key', oneShot: true, fingerprint: 7 };

/** Asks to publish messages with these numbers. */
function publish(
  leader: OneQueueLeader,
  by: ProducerIdentity | undefined,
  numbers: readonly number[],
  dedupId = '',
): void {
  const messages = numbers.map((sequence) => {
    const payload = Uint8Array.of(sequence);
    return {
      message: { stream: leader.group.id, payload, dedupId: dedupId && `${dedupId}${sequence}` },
      sequence,
    };
  });
  leader.ask({ type: 'publish', messages, producer: by });
}

function outcomesOf(leader: OneQueueLeader): readonly PublishOutcome[] {
  const value = leader.response;
  return value?.type === 'published' ? value.outcomes : [];
}

const offsets = (leader: OneQueueLeader) =>
  outcomesOf(leader).map((one) => ('offset' in one ? one.offset : one.refused));
const duplicates = (leader: OneQueueLeader) =>
  outcomesOf(leader).map((one) => 'offset' in one && one.duplicate);
const ways: readonly (readonly [string, ProducerIdentity | undefined, string])[] = [
  ['a producer', producer, ''],
  ['an Idempotency-Key', oneShot, ''],
  ['a dedup id', undefined, 'd'],
];

for (const [name, by, dedupId] of ways) {
  test(`with ${name}, a new leader recognises messages that the previous leader stored`, () => {
    const leader = new OneQueueLeader({ dedupWindowMs: 60_000 });
    leader.slowDown();
    publish(leader, by, [0, 1], dedupId);
    const first = leader.log.length;
    leader.failOver(2);
    publish(leader, by, [0, 1], dedupId);
    assert.equal(offsets(leader), [first, first + 1]);
    assert.equal(duplicates(leader), [true, true]);
    assert.is(leader.group.accepted, 2);
  });

  test(`with ${name}, a retry is recognised after a restart from a checkpoint`, () => {
    const leader = new OneQueueLeader({ dedupWindowMs: 60_000 });
    publish(leader, by, [0, 1], dedupId);
    leader.checkpoint();
    leader.restart();
    publish(leader, by, [0, 1], dedupId);
    assert.equal(duplicates(leader), [true, true]);
  });

  test(`with ${name}, messages lost in a failover are accepted as new, after the stored ones`, () => {
    const leader = new OneQueueLeader({ dedupWindowMs: 60_000 });
    leader.slowDown();
    publish(leader, by, [0, 1, 2], dedupId);
    leader.failOver(1);
    publish(leader, by, [0, 1, 2], dedupId);
    assert.equal(duplicates(leader), [true, false, false]);
    assert.is(leader.group.accepted, 3);
  });
}

test('a partition refuses sends while its followers lag too far, and resumes when they catch up', () => {
  const leader = new OneQueueLeader();
  const payload = new Uint8Array(1024 * 1024);
  const messages = [{ message: { stream: leader.group.id, payload }, sequence: 0 }];
  const send = () => leader.ask({ type: 'publish', messages, producer: undefined });
  leader.slowDown();
  for (let mebibytes = 0; mebibytes <= 32; mebibytes += 1) {
    send();
  }
  send();
  assert.equal(offsets(leader), ['too_many_requests']);
  leader.store();
  send();
  assert.type(offsets(leader)[0], 'number');
});

test('a new leader detects sequence gaps and unknown producers', () => {
  const leader = new OneQueueLeader();
  publish(leader, producer, [0, 1]);
  leader.failOver();
  publish(leader, producer, [2, 4]);
  assert.equal(offsets(leader).slice(1), ['sequence_gap']);
  publish(leader, { ...producer, id: 'other' }, [5]);
  assert.equal(offsets(leader), ['unknown_producer']);
});

test('a key that was used for something else is refused by the next leader, too', () => {
  const leader = new OneQueueLeader();
  publish(leader, oneShot, [0]);
  leader.failOver();
  publish(leader, { ...oneShot, fingerprint: 8 }, [0]);
  assert.equal(offsets(leader), ['idempotency_key_reused']);
});

test('a producer whose first request was lost must restart at sequence 0', () => {
  const leader = new OneQueueLeader();
  leader.slowDown();
  publish(leader, producer, [0, 1]);
  leader.failOver(0);
  publish(leader, producer, [2]);
  assert.equal(offsets(leader), ['unknown_producer']);
  publish(leader, producer, [0, 1]);
  assert.equal(duplicates(leader), [false, false]);
});

test('a retrying producer has each message in the log once, in order, at the offset of its receipt', async () => {
  const way = fc.constantFrom(producer, oneShot);
  const fates = fc.array(
    fc.record({
      count: fc.integer({ min: 1, max: 4 }),
      kept: fc.array(fc.nat(5), { maxLength: 3 }),
    }),
  );
  await fc.assert(
    fc.property(way, fates, (by, requests) => {
      const leader = new OneQueueLeader();
      const reported: number[] = [];
      let next = 0;
      for (const [index, { count, kept }] of requests.entries()) {
        const own = by.oneShot ? { ...by, id: `${by.id}${index}` } : by;
        const numbers = Array.from(
          { length: count },
          (_, position) => (by.oneShot ? 0 : next) + position,
        );
        next += count;
        for (const some of kept) {
          leader.slowDown();
          publish(leader, own, numbers);
          leader.failOver(some);
        }
        publish(leader, own, numbers);
        reported.push(...(offsets(leader) as number[]));
      }
      const logged = leader.log.flatMap(({ message }, offset) => (message ? [offset] : []));
      assert.equal(reported, logged);
      assert.is(logged.length, next);
    }),
  );
});

test.run();
