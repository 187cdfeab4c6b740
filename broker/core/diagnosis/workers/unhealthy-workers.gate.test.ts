import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { SickWorker } from '../../../../proto/shared/diagnosis/comparison/failure-cause-types.ts';
import { runAllSteps } from '../../../../proto/shared/stepwise-work.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import type { Lease } from '../../dispatch/leases/lease.ts';
import { AttemptHistory } from '../attempts/attempt-history.ts';
import { between, type Random, shareOf } from '../test/random-queues.ts';
import { mergeWorkerReports } from './merge-worker-reports.ts';
import { findUnhealthyWorkers } from './unhealthy-workers.ts';

/** One delivery to a worker. `fails` decides the end of each of its messages. */
interface Delivery {
  readonly process: string;
  readonly consumer?: string;
  readonly size?: number;
  /** The offset of a message that is delivered again. */
  readonly offset?: number;
  readonly fails: () => boolean;
}

const leaseOf = (process: string, more: Partial<Lease> = {}): Lease =>
  ({ group: 1, user: 'ann', consumer: 'ann', process, offset: 0, grantedAt: 0, ...more }) as Lease;

/**
 * Counts `count` deliveries, one each 10 ms. `connected` are the processes that wait afterwards.
 */
function unhealthyAfter(
  count: number,
  deliver: (n: number) => Delivery,
  connected: readonly string[] = [],
): SickWorker[] {
  const counts = new AttemptHistory();
  for (let n = 0; n < count; n++) {
    const { process, consumer = 'ann', size = 1, offset = 1_000 * (n + 1), fails } = deliver(n);
    const leases = Array.from({ length: size }, (_, i) =>
      leaseOf(process, { consumer, offset: offset + i, grantedAt: 10 * n }),
    );
    const { acked = [], failed = [] } = Object.groupBy(leases, () =>
      fails() ? 'failed' : 'acked',
    );
    counts.addAcks(1, acked, 10 * n + 5);
    for (const lease of failed) {
      counts.addFailure(lease, `EROFS: cannot write /tmp/${lease.offset}`, 10 * n + 5);
    }
  }
  const report = counts.report(
    1,
    connected.map((process) => leaseOf(process)),
    10 * count,
  );
  return runAllSteps(findUnhealthyWorkers(mergeWorkerReports([report]), 10 * count)).flatMap(
    ({ workers }) => workers,
  );
}

const namesOf = (unhealthy: readonly SickWorker[]): string =>
  unhealthy
    .map(({ name }) => name)
    .sort()
    .join();
const always = (fails: boolean) => () => fails;

test('at least 95 % of the workers with 20 failures or more are named, also among healthy ones on their host', () => {
  const found = shareOf(200, (random) => {
    const workers = between(random, 2, 8);
    const unhealthyRate = random() < 0.5 ? 1 : 0.6;
    const usualRate = random() < 0.5 ? 0 : 0.02;
    const size = random() < 0.7 ? 1 : 5;
    const unhealthy = unhealthyAfter(40 * workers, () => {
      const pid = between(random, 1, workers);
      return {
        process: `web:${pid}`,
        size,
        fails: () => random() < (pid === 1 ? unhealthyRate : usualRate),
      };
    });
    return namesOf(unhealthy) === 'web:1';
  });
  assert.ok(found >= 0.95, `${found}`);
});

const anyOf = (random: Random, host: string, count: number) =>
  `${host}:${between(random, 1, count)}`;

/** Workers of which none is worse than the others. */
const innocentWorkers: Record<string, (random: Random) => (n: number) => Delivery> = {
  'failures by chance': (random) => {
    const rate = 0.5 * random();
    const workers = between(random, 2, 12);
    return () => ({ process: anyOf(random, 'web', workers), fails: () => random() < rate });
  },
  'failures by chance, with one worker that takes large batches': (random) => () => {
    const isLarge = random() < 0.5;
    return {
      process: isLarge ? 'big:1' : 'small:1',
      size: isLarge ? 30 : 1,
      fails: () => random() < 0.02,
    };
  },
  'one bad message that is retried 100 times by one worker': (random) => (n) =>
    n % 3 === 0
      ? { process: 'web:1', offset: 7, fails: always(true) }
      : { process: anyOf(random, 'web', 4), fails: always(false) },
  'a batch of bad messages': (random) => {
    const at = between(random, 0, 299);
    return (n) => ({
      process: anyOf(random, 'web', 4),
      size: n === at ? 100 : 1,
      fails: always(n === at),
    });
  },
  'an outage that ends with a rolling deploy': (random) => {
    const end = between(random, 100, 200);
    return (n) => ({
      process: anyOf(random, random() < (n - 100) / 100 ? 'new' : 'old', 3),
      fails: always(n < end),
    });
  },
  'a failover to other hosts during an outage': (random) => {
    const at = between(random, 100, 200);
    return (n) => ({
      process: anyOf(random, n < at ? 'main' : 'standby', 2),
      fails: () => n < at && random() < 0.8,
    });
  },
  'failures by chance in processes that each take one job': (random) => (n) => ({
    process: `cron:${n}`,
    fails: () => random() < 0.3,
  }),
};

for (const [name, make] of Object.entries(innocentWorkers)) {
  test(`at most 1 % of the queues have an accused worker after ${name}`, () => {
    const accused = shareOf(200, (random) => unhealthyAfter(300, make(random)).length > 0);
    assert.ok(accused <= 0.01, `${accused}`);
  });
}

test('an unhealthy worker is described with both counts, and keeps the name that its program chose', () => {
  const deliver = (n: number) => ({ process: `web-${n % 4}:7`, fails: always(n % 4 === 3) });
  const [unhealthy] = unhealthyAfter(400, deliver);
  const sentence =
    'All 100 failed attempts were on web-3:7. The other 3 workers failed none of 297 jobs in the last 3s.';
  assert.equal([unhealthy!.sentence, unhealthy!.isFailing], [sentence, true]);
  assert.is(
    namesOf(unhealthyAfter(400, (n) => ({ ...deliver(n), consumer: `mailer-${n % 4}` }))),
    'mailer-3',
  );
  assert.is(
    namesOf(unhealthyAfter(400, (n) => ({ ...deliver(n), consumer: 'mailer' }))),
    'mailer (web-3:7)',
  );
});

test('two unhealthy workers are both named', () => {
  assert.is(
    namesOf(unhealthyAfter(400, (n) => ({ process: `h${n % 5}:1`, fails: always(n % 5 < 2) }))),
    'h0:1,h1:1',
  );
});

const pods = (n: number, unhealthyName: (pod: number) => string) => {
  const pod = n % 9;
  return {
    process: `${pod < 7 ? unhealthyName(pod) : `api-5c8b2-${pod}`}:1`,
    fails: always(pod < 7),
  };
};

test('seven unhealthy pods of nine are named by the start of their names', () => {
  const unhealthy = unhealthyAfter(90, (n) => pods(n, (pod) => `api-7d9f4-${pod}`));
  assert.equal(
    unhealthy.map(({ sentence }) => sentence.split(' in the last')[0]),
    [
      'All 70 failed attempts were on api-7d9f4-…, in 7 processes. The other 2 workers failed none of 20 jobs',
    ],
  );
});

test('the start of a name is not accused if healthy workers have it too', () => {
  const unhealthy = unhealthyAfter(180, (n) => pods(n, (pod) => `api-5c8b2-${pod}`));
  assert.is(namesOf(unhealthy), 'api-5c8b2-0:1, api-5c8b2-1:1, api-5c8b2-2:1 and 4 more');
});

test('any number of unhealthy workers is found, and no healthy one with them', () => {
  const correct = shareOf(100, (random) => {
    const workers = between(random, 3, 20);
    const unhealthyCount = between(random, 1, workers - 1);
    const unhealthy = unhealthyAfter(40 * workers, () => {
      const host = between(random, 1, workers);
      return {
        process: `h${host}:1`,
        fails: () => random() < (host <= unhealthyCount ? 0.9 : 0.02),
      };
    });
    return sumOf(unhealthy, ({ processes }) => processes) === unhealthyCount;
  });
  assert.ok(correct >= 0.95, `${correct}`);
});

test('a worker is named in a queue so busy that the record is a sample, and the sentence says so', () => {
  const unhealthy = unhealthyAfter(20_000, (n) => ({
    process: `web:${n % 50}`,
    fails: always(n % 500 === 7),
  }));
  assert.match(
    unhealthy[0]!.sentence,
    /^\d+ of \d+ sampled failed attempts were on web:7\. .* none of [\d,]+ sampled jobs/,
  );
});

test('a crash loop is one culprit, also beside healthy workers on its host', () => {
  for (const healthy of ['web-1:1', 'web-3:1']) {
    const deliver = (n: number) => ({
      process: n % 4 ? healthy : `web-3:${100 + n}`,
      fails: always(n % 4 === 0),
    });
    const unhealthy = unhealthyAfter(100, deliver, [healthy]);
    assert.is(unhealthy.length, 1);
    assert.match(
      unhealthy[0]!.sentence,
      'All 25 failed attempts were on web-3, in 25 processes. The other worker failed none of 75 jobs in the last',
    );
  }
});

test('a worker that has recovered or left is no longer failing', () => {
  const recovered = unhealthyAfter(400, (n) => ({
    process: `web:${n % 2}`,
    fails: always(n < 100 && n % 2 === 0),
  }));
  const left = unhealthyAfter(800, (n) => ({
    process: `web:${n < 100 ? n % 2 : 1}`,
    fails: always(n < 100 && n % 2 === 0),
  }));
  for (const unhealthy of [recovered, left]) {
    assert.equal(
      unhealthy.map(({ name, isFailing }) => [name, isFailing]),
      [['web:0', false]],
    );
  }
});

test('a worker that was unhealthy is not blamed for a later outage with the same error', () => {
  const deliver = (n: number) => ({
    process: `web:${n % 4}`,
    fails: always(n >= 100 || n % 4 === 0),
  });
  assert.equal(unhealthyAfter(400, deliver), []);
});

test.run();
