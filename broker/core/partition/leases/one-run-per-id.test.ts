import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import type { GroupOptions } from '../../groups/group-options.ts';
import type { OneQueueLeader } from '../test/one-queue-leader.ts';
import { drain, flood, postpone, queueWith } from '../test/postpone-rig.ts';

interface Shape {
  readonly options?: Partial<GroupOptions>;
  readonly priority?: number;
}

const shapes: Record<string, Shape> = {
  'a plain queue': {},
  'a queue with priorities': { priority: 3 },
  'an ordered queue': { options: { ordered: 'key' } },
  'a queue with round robin and limits': {
    options: { fairBy: 'key', maxLeasedPerKey: 2, maxLeased: 5 },
  },
};

const release = { kind: 'release' } as const;
const idsOf = (grants: readonly LeaseGrant[]) => grants.map(({ message }) => message.dedupId);

const cancel = (leader: OneQueueLeader) =>
  leader.ask({ type: 'cancel', group: 1, dedupId: 'job', by: 'u', ownFrom: undefined });

function deleteRun(leader: OneQueueLeader, { lease: { offset, from, size } }: LeaseGrant) {
  leader.ask({ type: 'deleteMessage', group: 1, offset, from, size, by: 'u' });
}

const removals: Record<string, (leader: OneQueueLeader, run: LeaseGrant) => unknown> = {
  'a cancel': cancel,
  'a cancel by prefix': (leader) =>
    leader.ask({
      type: 'cancelMany',
      group: 1,
      dedupIds: ['job'],
      below: Number.POSITIVE_INFINITY,
      by: 'u',
      ownFrom: undefined,
    }),
  'a deletion': deleteRun,
  'a purge': (leader) => leader.ask({ type: 'purge', group: 1, scope: 'waiting', by: 'u' }),
};

type Job = Readonly<{ dedupId: string; key: string; priority: number }>;

/** The ways in which a job with the id becomes deliverable. The queue has a dead letter with it. */
const returns: Record<string, (leader: OneQueueLeader, job: Job) => unknown> = {
  sent: (leader, job) => leader.send(job),
  replaced(leader, job) {
    leader.send(job);
    leader.receive(1);
    leader.send({ ...job, replace: 'any' });
  },
  delayed(leader, job) {
    leader.send({ ...job, dueAt: leader.now + 500 });
    leader.pass(1_000);
  },
  postponed(leader, job) {
    postpone(leader, { maxLeased: 1 });
    leader.send({ ...job, ...flood });
    leader.pass(1_500);
  },
  'postponed after a receive'(leader, job) {
    leader.send({ ...job, ...flood });
    leader.receive(1);
    postpone(leader, { whenIdle: true });
    leader.pass(1_500);
  },
  'postponed by a rule that has ended'(leader, job) {
    postpone(leader, { forMs: 500 });
    leader.send({ ...job, ...flood });
    leader.pass(2_000);
  },
  redriven: (leader) => leader.redrive(),
  corrected: (leader) => leader.correct(leader.deadOffsets[0]!),
};

/** A queue with a running job and a dead letter, which have one id and different keys. */
function withRunningJob({ options, priority = 0 }: Shape = {}) {
  const leader = queueWith({ dedupUntil: 'end', ...options });
  const job = { dedupId: 'job', key: 'new', priority };
  leader.send(job);
  leader.reject(leader.receive(1));

  leader.send({ ...job, key: 'old' });
  return { leader, job, run: leader.receive(1) };
}

function waitForJob(leader: OneQueueLeader): () => (string | null | undefined)[] {
  const poll = { max: 1, waitMs: 20_000, leaseMs: undefined, consumer: 'c', user: 'u' };
  const id = leader.request({ type: 'receive', group: 1, ...poll });
  return () => {
    const response = leader.responses[id];
    return response?.type === 'received' ? idsOf(response.grants) : [];
  };
}

for (const [name, shape] of Object.entries(shapes)) {
  for (const [way, bringBack] of Object.entries(returns)) {
    test(`in ${name}, a job that is ${way} waits for its cancelled run, and no other does`, () => {
      for (const [removal, remove] of Object.entries(removals)) {
        const { leader, job, run } = withRunningJob(shape);
        remove(leader, run[0]!);
        bringBack(leader, job);
        leader.send({ ...job, ...flood, dedupId: 'other', key: 'other' });
        assert.equal(idsOf(drain(leader)), ['other'], removal);

        leader.settle(run, release);
        assert.equal(idsOf(drain(leader)), ['job'], removal);
        assert.is(leader.group.live, 0);
      }
    });
  }

  test(`in ${name}, a replacement that already waited does not start beside its deleted run`, () => {
    const { leader, job, run } = withRunningJob(shape);
    leader.send({ ...job, replace: 'any' });
    const received = waitForJob(leader);
    deleteRun(leader, run[0]!);
    leader.pass(1_000);
    assert.equal(received(), []);

    leader.settle(run, release);
    assert.equal(received(), ['job']);
  });

  test(`in ${name}, a waiting consumer gets the job when a hung run loses its slot`, () => {
    const { leader, job } = withRunningJob(shape);
    const received = waitForJob(leader);
    cancel(leader);
    leader.send(job);

    leader.pass(9_500);
    assert.equal(received(), []);
    leader.pass(500);
    assert.equal(received(), ['job']);
  });

  test(`in ${name}, a job that waits for its cancelled run can be cancelled, and can expire`, () => {
    const { leader, job, run } = withRunningJob(shape);
    for (const ttlMs of [0, 0, 1_000]) {
      cancel(leader);
      leader.send({ ...job, ttlMs });
      assert.equal(leader.receive(1), []);
    }

    leader.pass(3_000);
    leader.settle(run, release);
    assert.equal([leader.group.expired, leader.group.live], [1, 0]);
    assert.equal(leader.receive(1), []);
  });
}

test('a job that waits for its cancelled run holds back its ordered key, and keeps its turn', () => {
  const { leader, job, run } = withRunningJob({ options: { ordered: 'key' } });
  cancel(leader);
  leader.send(job, { ...job, dedupId: 'behind' });
  assert.equal(leader.receive(2), []);

  leader.settle(run, release);
  assert.equal(idsOf(drain(leader)), ['job', 'behind']);
});

test('a new leader starts the job at once, because it knows no slots', () => {
  const { leader, job } = withRunningJob();
  cancel(leader);
  leader.send(job);
  leader.receive(1);

  leader.failOver();
  assert.equal(idsOf(leader.receive(1)), ['job']);
});

test.run();
