// Runs the same jobs and workers twice: under a rule of postponement, and in a twin without one.
// `SEEDS=1-500 npm test -- rule-twin` runs more.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { GroupOptions } from '../../core/groups/group-options.ts';
import type { OneQueueLeader } from '../../core/partition/test/one-queue-leader.ts';
import {
  ack,
  drain,
  flood,
  other,
  postpone,
  queueWith,
  runWorkers,
  times,
} from '../../core/partition/test/postpone-rig.ts';
import { Random } from '../simulation/random.ts';
import { queueAfterMishaps } from './rule-mishaps.ts';

const [first = 0, last = first] = process.env.SEEDS?.split('-').map(Number) ?? [1, 10];
const seeds = Array.from({ length: last - first + 1 }, (_, index) => first + index);
const ttlMs = 150_000;
/** The time in which a leader learns the workers' speed. They may be idle meanwhile. */
const learningMs = 3_000;

type Rule = Parameters<typeof postpone>[1];

interface Workload {
  readonly options: Partial<GroupOptions>;
  readonly jobs: number;
  /** The number of keys. The jobs of each arrive in one block. */
  readonly keys?: number;
  readonly slots: number;
  readonly runMs: number;
  /** The other jobs, which arrive evenly in the first 64 seconds. */
  readonly others?: number;
  readonly otherPriority?: number;
}

/** The number of jobs that expire in a workload, or have less than `spareMs` left. */
function expiredIn(workload: Workload, rule?: Rule, spareMs = 0): number {
  const { options, jobs, keys = 1, others = 0, otherPriority: priority = 0 } = workload;
  const leader = queueWith({ ...options, ttlMs: ttlMs - spareMs });
  leader.send(
    ...times(jobs, flood).map((job, at) => ({ ...job, key: `k${Math.floor((at * keys) / jobs)}` })),
  );
  if (rule) {
    postpone(leader, rule);
  }

  let sent = 0;
  runWorkers(leader, { ...workload, forMs: ttlMs + 70_000 }, (ms) => {
    for (; sent < Math.min(others, (others * ms) / 64_000); sent++) {
      leader.send({ ...other, key: `other-${sent}`, priority });
    }
  });
  return leader.group.expired;
}

test("a rule expires nothing where the queue's rate or one key limits the workers", () => {
  const limited = { options: { rate: '5/5s' }, jobs: 120, slots: 8, runMs: 50 };
  const oneKey = { jobs: 27, slots: 8, runMs: 4_000 };
  const cases: [Workload, Rule][] = [
    [limited, { rate: '6/m' }],
    [{ ...limited, others: 64 }, { whenIdle: true }],
    [{ ...oneKey, options: { ordered: 'key' } }, { rate: '1/m' }],
    [{ ...oneKey, options: { fairBy: 'key', maxLeasedPerKey: 1 } }, { rate: '1/m' }],
    [{ ...oneKey, options: { maxLeased: 1 } }, { rate: '1/m' }],
  ];
  for (const [workload, rule] of cases) {
    assert.equal(
      [expiredIn(workload), expiredIn(workload, rule)],
      [0, 0],
      JSON.stringify(workload),
    );
  }
});

test('a rule expires nothing where a program asks for a few jobs once a second', () => {
  const leader = queueWith({ ttlMs });
  leader.send(...times(650, flood));
  postpone(leader, { rate: '1/m' });

  for (let second = 0; second < 155; second++) {
    leader.settle(leader.receive(5), ack);
    leader.pass(1_000);
  }
  assert.equal([leader.group.acked, leader.group.expired], [650, 0]);
});

const orders: Partial<GroupOptions>[] = [
  {},
  { ordered: 'key' },
  { fairBy: 'key' },
  { fairBy: 'key', maxLeasedPerKey: 2 },
];

/** Draws a workload whose flood needs up to 90 % of its time to live. */
function drawWorkload(random: Random): Workload {
  const limit = random.pick<Partial<GroupOptions>>([{}, {}, { rate: '5/5s' }, { maxLeased: 2 }]);
  const options = { ...random.pick(orders), ...limit };
  const keys = random.pick([1, 2, 5, 16]);
  const slots = random.pick([1, 3, 8]);
  const runMs = random.pick([500, 1_000, 4_000]);

  const perKey = options.ordered ? 1 : (options.maxLeasedPerKey ?? slots);
  const atOnce = Math.min(slots, options.maxLeased ?? slots, keys * perKey);
  const capacity = ttlMs / Math.max(runMs / atOnce, options.rate ? 1_000 : 0);
  const jobs = Math.floor(capacity * random.pick([0.3, 0.6, 0.8, 0.9]));
  const others = Math.floor(capacity * random.pick([0, 0.1, 0.4]));
  return { options, jobs, keys, slots, runMs, others, otherPriority: random.pick([0, 0, 5]) };
}

test('a rule with conditions expires nothing if its twin has three seconds to spare', () => {
  let compared = 0;
  for (const seed of seeds) {
    const random = new Random(seed);
    const workload = drawWorkload(random);
    const rule = random.pick<Rule>([{ whenIdle: true }, { rate: '1/m' }, { maxLeased: 1 }]);
    if (expiredIn(workload, undefined, learningMs) === 0) {
      compared += 1;
      assert.is(expiredIn(workload, rule), 0, `seed ${seed}: ${JSON.stringify([workload, rule])}`);
    }
  }
  assert.ok(compared >= Math.floor(seeds.length / 2), `only ${compared} workloads were compared`);
});

test('the matches are delivered in the order of the twin, by priorities and keys', () => {
  const orderIn = (leader: OneQueueLeader) => drain(leader, 300).map(({ lease }) => lease.offset);
  for (const seed of seeds) {
    const random = new Random(seed);
    const options = random.pick(orders);
    const jobs = times(1_200, flood).map((job, at) => ({
      ...job,
      key: at < 900 ? 'flood' : random.pick(['a', 'b', 'c']),
      priority: random.chance(0.1) ? random.pick([3, 9]) : 0,
    }));

    const leader = queueWith(options);
    const twin = queueWith(options);
    leader.send(...jobs);
    twin.send(...jobs);
    postpone(leader, random.pick([{ whenIdle: true }, { rate: '1000/s' }, { maxLeased: 1 }]));
    assert.equal(orderIn(leader), orderIn(twin), `seed ${seed}`);
  }
});

test('whatever rules and mishaps came before, every job runs in the end, as it does without them', () => {
  for (const seed of seeds) {
    const leader = queueAfterMishaps(seed);
    runWorkers(leader, { slots: 3, runMs: 50, forMs: 40_000 });

    const { accepted, acked, rules } = leader.group;
    assert.equal([acked, rules], [accepted, []], `seed ${seed}`);
  }
});

test.run();
