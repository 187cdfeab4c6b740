import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Lease } from '../../dispatch/leases/lease.ts';
import { AttemptHistory, attemptBytesMax } from './attempt-history.ts';
import { attemptsKeptMs, groupLimits } from './group-attempts.ts';

const leaseOf = (process: string, more: Partial<Lease> = {}): Lease =>
  ({ group: 1, user: 'ann', consumer: 'ann', process, offset: 0, grantedAt: 0, ...more }) as Lease;

/** Acks one job in each ms. */
function work(record: AttemptHistory, group: number, from: number, to: number): void {
  for (let now = from; now < to; now++) {
    record.addAcks(group, [leaseOf('web:1', { group, offset: now, grantedAt: now - 5 })], now);
  }
}

test('a busy queue keeps its latest attempts, and a sample of every earlier time', () => {
  const record = new AttemptHistory();
  work(record, 1, 0, 300_000);
  const attempts = record.of(1);
  assert.ok(attempts.length <= 8 * groupLimits.rounds);
  assert.is(attempts.at(-512)!.offset, 300_000 - 512);
  for (let from = 0; from < 300_000; from += 60_000) {
    assert.ok(
      attempts.filter(({ endedAt }) => endedAt >= from && endedAt < from + 60_000).length >= 16,
      `${from}`,
    );
  }
  assert.is(record.report(1, [], 300_000).workers[0]!.acks, 300_000);
});

test('a batch is one attempt, and a lease of an earlier leader is none', () => {
  const record = new AttemptHistory();
  const { grantedAt: _at, ...adopted } = leaseOf('web:2');
  record.addAcks(1, [leaseOf('web:1'), leaseOf('web:1', { offset: 1 }), adopted], 9);
  assert.equal(
    record.of(1).map(({ worker, count, endedAt }) => [worker.process, count, endedAt]),
    [['web:1', 2, 9]],
  );
});

test('each position in a batch sometimes represents it, so no kind of job stays unseen', () => {
  const record = new AttemptHistory();
  for (let batch = 0; batch < 100; batch++) {
    const leases = Array.from({ length: 8 }, (_, n) => leaseOf('web:1', { offset: 8 * batch + n }));
    record.addAcks(1, leases, batch);
  }

  const positions = new Set(record.of(1).map(({ offset }) => offset % 8));
  assert.is(positions.size, 8);
});

test('a group forgets the workers that were idle longest, and the oldest causes', () => {
  const record = new AttemptHistory();
  for (let n = 0; n < 600; n++) {
    record.addFailure(leaseOf(`web:${n}`), `no ${'x'.repeat(n % 90)}`, n);
  }
  const { workers, recent } = record.report(1, [], 600);
  assert.ok(workers.length <= groupLimits.workers);
  assert.equal([workers.at(-1)!.process, recent!.causes.length], ['web:599', groupLimits.causes]);
  assert.is(recent!.rounds.flat().filter(({ worker }) => workers[worker]).length, workers.length);
});

test('busy groups share the budget of a partition, and very many idle ones are forgotten', () => {
  const record = new AttemptHistory();
  for (let now = 0; now < 3_000; now++) {
    for (let group = 1; group <= 20; group++) {
      work(record, group, now, now + 1);
    }
  }
  assert.ok(record.bytes <= attemptBytesMax);
  for (let group = 1; group <= 20; group++) {
    assert.ok(record.of(group).length >= 64);
  }
  for (let group = 21; group < 4_000; group++) {
    work(record, group, 3_000, 3_001);
  }
  assert.ok(record.bytes <= attemptBytesMax);
  assert.equal([record.of(1).length, record.of(3_999).length], [0, 1]);
});

test('the record of a group expires after a day', () => {
  const record = new AttemptHistory();
  work(record, 1, 0, 10);
  record.expire(attemptsKeptMs);
  assert.is(record.of(1).length, 10);
  record.expire(attemptsKeptMs + 10);
  assert.equal([record.of(1), record.bytes], [[], 0]);
});

test.run();
