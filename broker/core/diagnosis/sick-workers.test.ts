import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { SickWorker } from '../../../proto/diagnosis/failure-causes.ts';
import type { Lease } from '../dispatch/lease.ts';
import { mergeWorkers } from './merge-workers.ts';
import { sickWorkers } from './sick-workers.ts';
import { between, type Random, resultOf, shareOf } from './test/random-queues.ts';
import { WorkerCounts, workerLimits } from './worker-counts.ts';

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

/** Counts `count` deliveries, one each 10 ms. `connected` are the processes that wait afterwards. */
function sickAfter(count: number, deliver: (n: number) => Delivery, connected: readonly string[] = []): SickWorker[] {
  const counts = new WorkerCounts();
  for (let n = 0; n < count; n++) {
    const { process, consumer = 'ann', size = 1, offset = 1_000 * (n + 1), fails } = deliver(n);
    const leases = Array.from({ length: size }, (_, i) =>
      leaseOf(process, { consumer, offset: offset + i, grantedAt: 10 * n }),
    );
    const { acked = [], failed = [] } = Object.groupBy(leases, () => (fails() ? 'failed' : 'acked'));
    counts.addAcks(1, acked, 10 * n + 5);
    for (const lease of failed) counts.addFailure(lease, `EROFS: cannot write /tmp/${lease.offset}`, 10 * n + 5);
  }
  const report = counts.report(
    1,
    connected.map((process) => leaseOf(process)),
    10 * count,
  );
  return resultOf(sickWorkers(mergeWorkers([report]), 10 * count)).flatMap(({ workers }) => workers);
}

const namesOf = (sick: readonly SickWorker[]): string =>
  sick
    .map(({ name }) => name)
    .sort()
    .join();
const always = (fails: boolean) => () => fails;

test('at least 95 % of the workers with 20 failures or more are named, also among healthy ones on their host', () => {
  const found = shareOf(200, (random) => {
    const workers = between(random, 2, 8);
    const sickRate = random() < 0.5 ? 1 : 0.6;
    const usualRate = random() < 0.5 ? 0 : 0.02;
    const size = random() < 0.7 ? 1 : 5;
    const sick = sickAfter(40 * workers, () => {
      const pid = between(random, 1, workers);
      return { process: `web:${pid}`, size, fails: () => random() < (pid === 1 ? sickRate : usualRate) };
    });
    return namesOf(sick) === 'web:1';
  });
  assert.ok(found >= 0.95, `${found}`);
});

const anyOf = (random: Random, host: string, count: number) => `${host}:${between(random, 1, count)}`;

/** Workers of which none is worse than the others. */
const innocentWorkers: Record<string, (random: Random) => (n: number) => Delivery> = {
  'failures by chance': (random) => {
    const rate = 0.5 * random();
    const workers = between(random, 2, 12);
    return () => ({ process: anyOf(random, 'web', workers), fails: () => random() < rate });
  },
  'failures by chance, with one worker that takes large batches': (random) => () => {
    const isLarge = random() < 0.5;
    return { process: isLarge ? 'big:1' : 'small:1', size: isLarge ? 30 : 1, fails: () => random() < 0.02 };
  },
  'one bad message that is retried 100 times by one worker': (random) => (n) =>
    n % 3 === 0
      ? { process: 'web:1', offset: 7, fails: always(true) }
      : { process: anyOf(random, 'web', 4), fails: always(false) },
  'a batch of bad messages': (random) => {
    const at = between(random, 0, 299);
    return (n) => ({ process: anyOf(random, 'web', 4), size: n === at ? 100 : 1, fails: always(n === at) });
  },
  'an outage that ends with a rolling deploy': (random) => {
    const end = between(random, 100, 200);
    return (n) => ({ process: anyOf(random, random() < (n - 100) / 100 ? 'new' : 'old', 3), fails: always(n < end) });
  },
  'a failover to other hosts during an outage': (random) => {
    const at = between(random, 100, 200);
    return (n) => ({ process: anyOf(random, n < at ? 'main' : 'standby', 2), fails: () => n < at && random() < 0.8 });
  },
  'failures by chance in processes that each take one job': (random) => (n) => ({
    process: `cron:${n}`,
    fails: () => random() < 0.3,
  }),
};

for (const [name, make] of Object.entries(innocentWorkers)) {
  test(`at most 1 % of the queues have an accused worker after ${name}`, () => {
    const accused = shareOf(200, (random) => sickAfter(300, make(random)).length > 0);
    assert.ok(accused <= 0.01, `${accused}`);
  });
}

test('a sick worker is described with both counts, and keeps the name that its program chose', () => {
  const deliver = (n: number) => ({ process: `web-${n % 4}:7`, fails: always(n % 4 === 3) });
  const [sick] = sickAfter(400, deliver);
  const sentence =
    'All 100 failures were on web-3:7. The other 3 workers had none in 300 jobs. Counted over the last 3s.';
  assert.equal([sick!.sentence, sick!.isFailing], [sentence, true]);
  assert.is(namesOf(sickAfter(400, (n) => ({ ...deliver(n), consumer: `mailer-${n % 4}` }))), 'mailer-3');
  assert.is(namesOf(sickAfter(400, (n) => ({ ...deliver(n), consumer: 'mailer' }))), 'mailer (web-3:7)');
});

test('two sick workers are both named', () => {
  assert.is(namesOf(sickAfter(400, (n) => ({ process: `h${n % 5}:1`, fails: always(n % 5 < 2) }))), 'h0:1,h1:1');
});

test('a crash loop is one culprit, also beside healthy workers on its host', () => {
  for (const healthy of ['web-1:1', 'web-3:1']) {
    const deliver = (n: number) => ({ process: n % 4 ? healthy : `web-3:${100 + n}`, fails: always(n % 4 === 0) });
    const sick = sickAfter(100, deliver, [healthy]);
    assert.is(sick.length, 1);
    assert.match(
      sick[0]!.sentence,
      'All 25 failures were on web-3, in 25 processes. The other worker had none in 75 jobs.',
    );
  }
});

test('a worker that has recovered or left is no longer failing', () => {
  const recovered = sickAfter(400, (n) => ({ process: `web:${n % 2}`, fails: always(n < 100 && n % 2 === 0) }));
  const left = sickAfter(800, (n) => ({
    process: `web:${n < 100 ? n % 2 : 1}`,
    fails: always(n < 100 && n % 2 === 0),
  }));
  for (const sick of [recovered, left])
    assert.equal(
      sick.map(({ name, isFailing }) => [name, isFailing]),
      [['web:0', false]],
    );
});

test('a worker that was sick is not blamed for a later outage with the same error', () => {
  const deliver = (n: number) => ({ process: `web:${n % 4}`, fails: always(n >= 100 || n % 4 === 0) });
  assert.equal(sickAfter(400, deliver), []);
});

test('the counts keep to their limits, and leave out the leases of an earlier leader', () => {
  const counts = new WorkerCounts();
  const workersOf = (group: number) => counts.report(group, [], 0).workers;
  const { grantedAt: _at, ...adopted } = leaseOf('web:1');
  counts.addFailure(adopted, 'lease_expired', 0);
  assert.equal(workersOf(1), []);
  for (let n = 0; n < 600; n++) counts.addAcks(1, [leaseOf(`web:${n}`)], n);
  assert.equal([workersOf(1).length, workersOf(1)[0]!.process], [workerLimits.workersOfGroup, 'web:100']);
  for (const letter of 'abcdefghijkl') counts.addFailure(leaseOf('web:599'), letter, 600);
  assert.is(workersOf(1).at(-1)!.causes.length, workerLimits.causesOfWorker);
  for (let group = 2; group < 4_000; group++) counts.addAcks(group, [leaseOf('web:1', { group })], 0);
  assert.equal([workersOf(1).length, workersOf(2).length], [0, 1]);
});

test.run();
