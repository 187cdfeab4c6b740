import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { runAllSteps } from '../../../../proto/shared/stepwise-work.ts';
import type { Lease } from '../../dispatch/leases/lease.ts';
import { AttemptHistory } from '../attempts/attempt-history.ts';
import { between, type Random, shareOf } from '../test/random-queues.ts';
import { mergeWorkerReports } from '../workers/merge-worker-reports.ts';
import { findUnhealthyWorkers } from '../workers/unhealthy-workers.ts';

const hourMs = 3_600_000;

/**
 * Three workers that take turns. Each attempt takes 10 ms, in a partition that `random` chooses.
 */
class Crew {
  now = 0;
  /** The process of each worker. A new one starts without counts. */
  pid = 1;
  batch = 1;
  #offset = 0;
  readonly #partitions: AttemptHistory[];
  readonly #random: Random;

  constructor(partitions = 1, random: Random = () => 0) {
    this.#partitions = Array.from({ length: partitions }, () => new AttemptHistory());
    this.#random = random;
  }

  /**
   * Gives each worker `rounds` deliveries. A delivery fails if `errorOf` returns a text for the
   * worker's number.
   */
  work(rounds: number, errorOf: (worker: number) => string | false = () => false): void {
    for (let attempt = 0; attempt < 3 * rounds; attempt++) {
      const worker = 1 + (attempt % 3);
      const counts = this.#partitions[between(this.#random, 0, this.#partitions.length - 1)]!;
      const leases = Array.from({ length: this.batch }, () => this.#leaseOf(worker));
      const error = errorOf(worker);
      this.now += 10;
      if (error) {
        for (const lease of leases) {
          counts.addFailure(lease, error, this.now);
        }
      } else {
        counts.addAcks(1, leases, this.now);
      }
    }
  }

  get named() {
    const connected = [1, 2, 3].map((worker) => this.#leaseOf(worker));
    const reports = this.#partitions.map((counts) =>
      counts.report(1, connected, this.now, 1 / this.#partitions.length),
    );
    return runAllSteps(findUnhealthyWorkers(mergeWorkerReports(reports), this.now)).flatMap(
      ({ workers }) => workers,
    );
  }

  get failing(): string {
    return this.named.flatMap(({ name, isFailing }) => (isFailing ? [name] : [])).join();
  }

  #leaseOf(worker: number): Lease {
    const process = `web-${worker}:${this.pid}`;
    return {
      group: 1,
      user: 'ann',
      consumer: 'ann',
      process,
      offset: this.#offset++,
      grantedAt: this.now,
    } as Lease;
  }
}

const outage = () => 'db is down';
const unhealthyThird = (worker: number) => worker === 3 && outage();

function recoveredCrew(): Crew {
  const crew = new Crew();
  crew.work(15, unhealthyThird);
  assert.is(crew.failing, 'web-3:1');
  crew.work(40);
  return crew;
}

test('a failure with another error does not accuse a recovered worker again', () => {
  const crew = recoveredCrew();
  crew.work(1, (worker) => worker === 3 && 'card declined');
  assert.equal([crew.named.length, crew.failing], [1, '']);
});

test('a recovered worker is not named for a short outage, or for one more failure, with its old error', () => {
  for (const errorOf of [outage, unhealthyThird]) {
    const crew = recoveredCrew();
    crew.work(1, errorOf);
    assert.equal(crew.named, []);
  }
});

test('an outage that has ended does not hide an unhealthy worker, and is not in its counts', () => {
  const crew = new Crew();
  crew.work(500, outage);
  crew.work(20);
  crew.work(100, unhealthyThird);
  assert.equal(
    crew.named.map(({ sentence }) => sentence),
    [
      'All 100 failed attempts were on web-3:1. The other 2 workers failed none of 198 jobs in the last 2s.',
    ],
  );
});

test('an old outage of processes that have ended does not hide an unhealthy worker', () => {
  const crew = new Crew();
  crew.work(500, outage);
  crew.now += hourMs;
  crew.pid = 2;
  crew.work(100, unhealthyThird);
  assert.is(crew.failing, 'web-3:2');
});

test('a worker that fails every job is named even if it gets only one job in an hour', () => {
  const crew = new Crew();
  for (let hour = 0; hour < 20; hour++) {
    crew.work(1, unhealthyThird);
    crew.now += hourMs;
  }
  assert.is(crew.failing, 'web-3:1');
});

test('a worker that fails half of its jobs is named even if it gets only one job in an hour', () => {
  const crew = new Crew();
  for (let hour = 0; hour < 60; hour++) {
    crew.work(1, (worker) => hour % 2 === 1 && unhealthyThird(worker));
    crew.now += hourMs;
  }
  assert.is(crew.failing, 'web-3:1');
});

test('a worker that fails in bursts is named, and is failing also between two bursts', () => {
  const crew = new Crew();
  for (let burst = 0; burst < 10; burst++) {
    crew.work(5, unhealthyThird);
    crew.work(25);
  }
  assert.is(crew.failing, 'web-3:1');
  crew.work(250);
  assert.is(crew.failing, '');
});

test('a worker that stays broken after an outage of all is named', () => {
  const crew = new Crew();
  crew.work(500, outage);
  crew.work(80, unhealthyThird);
  assert.is(crew.failing, 'web-3:1');
});

test('a worker that fails few jobs has recovered after a quarter of an hour of good work', () => {
  const crew = new Crew();
  for (let failure = 0; failure < 30; failure++) {
    crew.work(1, unhealthyThird);
    crew.work(15);
  }
  crew.work(30);
  assert.is(crew.failing, 'web-3:1');
  crew.now += hourMs / 4;
  assert.is(crew.failing, '');
});

test('an earlier stray failure does not delay the recovery of a worker', () => {
  const crew = new Crew();
  crew.work(1, unhealthyThird);
  crew.work(19);
  crew.work(100, unhealthyThird);
  crew.work(30);
  assert.is(crew.failing, '');
});

test('a worker that was unhealthy three times and is repaired does not hide the next culprit', () => {
  const crew = new Crew();
  for (let episode = 0; episode < 3; episode++) {
    crew.work(75, (worker) => worker === 1 && outage());
    crew.work(75);
  }
  crew.work(60, unhealthyThird);
  assert.is(crew.failing, 'web-3:1');
});

test('one failure days after a repair does not bring back the old failures, also in an idle queue', () => {
  const crew = new Crew();
  crew.work(100, unhealthyThird);
  crew.work(5);
  crew.now += 72 * hourMs;
  crew.work(1, unhealthyThird);
  assert.equal(crew.named, []);
});

test('an acked batch does not erase the failed batches of a worker', () => {
  const crew = new Crew();
  crew.batch = 30;
  for (let n = 0; n < 30; n++) {
    crew.work(1);
    crew.work(1, unhealthyThird);
  }
  assert.is(crew.failing, 'web-3:1');
});

for (const [partitions, rate] of [
  [1, 0.1],
  [8, 0.25],
  [32, 0.25],
  [32, 1],
] as const) {
  test(`in ${partitions} partitions, a worker that fails ${100 * rate} % of its jobs is failing until its repair`, () => {
    const correct = shareOf(10, (random) => {
      const crew = new Crew(partitions, random);
      crew.work(500, (worker) => random() < rate && unhealthyThird(worker));
      const before = crew.failing;
      crew.work(rate === 1 ? 60 : 400);
      return before === 'web-3:1' && crew.failing === '';
    });
    assert.ok(correct >= 0.8, `${correct}`);
  });
}

test.run();
