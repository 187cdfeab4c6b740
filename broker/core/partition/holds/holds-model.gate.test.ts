// Random steps around holds, with slow reads, restarts and rules of postponement. These rules
// apply in any case: no message has two leases, an ordered key keeps its order, a message that
// cannot expire never passes a hold of an unordered queue, and in the end nothing is left behind.
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { HoldScope } from '../../../../proto/nack-hold-types.ts';
import type { LeaseGrant } from '../../dispatch/leases/lease.ts';
import { wholeGroup } from '../../dispatch/limits/worker-requested-holds.ts';
import type { GroupOptions } from '../../groups/group-options.ts';
import type { SettleAction } from '../input-and-effect-types.ts';
import { fair, ordered, queueOf } from '../test/hold-rig.ts';
import type { OneQueueLeader } from '../test/one-queue-leader.ts';
import { ack, drain, postpone } from '../test/postpone-rig.ts';

const { constantFrom, record } = fc;

class Run {
  readonly leader: OneQueueLeader;
  #running: LeaseGrant[] = [];
  /** The offset of the last message that each key has delivered. */
  readonly #lastOfKey = new Map<string, number>();

  constructor(options: Partial<GroupOptions>) {
    this.leader = queueOf('abab', { ...options, leaseMs: 3_600_000, maxAttempts: 1_000 });
  }

  receive(max: number): void {
    const wanted = { max, waitMs: 3_000, leaseMs: undefined, consumer: 'c', user: 'u' };
    this.leader.request({ type: 'receive', group: 1, ...wanted }, (reply) => {
      for (const grant of reply.type === 'received' ? reply.grants : []) {
        this.#check(grant);
        this.#running.push(grant);
      }
    });
  }

  settle(action: SettleAction): void {
    this.leader.settle(this.#running.splice(0, 1), action);
  }

  restart(): void {
    this.#running = [];
    this.leader.checkpoint();
    this.leader.restart();
  }

  finish(): void {
    const { leader } = this;
    leader.read();
    leader.ask({ type: 'endHolds', group: 1 });
    leader.pass(120_000);
    while (this.#running.length > 0) {
      this.settle(ack);
    }

    drain(leader);
    assert.is(leader.group.live, 0);
    assert.is(leader.group.miscountedAt, 0);
  }

  #check({ lease: { offset, publishedAt }, message }: LeaseGrant): void {
    const { group, partition, now } = this.leader;
    assert.not.ok(this.#running.some(({ lease }) => lease.offset === offset));

    const key = message.key!;
    if (group.definition.ordered === 'key') {
      assert.ok(offset >= (this.#lastOfKey.get(key) ?? 0), `key ${key} is out of order`);
      this.#lastOfKey.set(key, offset);
    } else if (!Number.isFinite(group.deadlineOf(offset, publishedAt!))) {
      const isHeld = (one: number) => partition.rateLimits.holds.has(1, one, now);
      const keys = [wholeGroup, group.index?.get(offset)?.key ?? 0];
      assert.not.ok(keys.some(isHeld), `${offset} has passed a hold`);
    }
  }
}

const sent = record({
  key: constantFrom('a', 'b', 'c'),
  ttlMs: constantFrom(0, 0, 4_000, 20_000),
  priority: constantFrom(0, 0, 2),
  user: constantFrom('flood', 'other'),
});
const holdingNack = record({
  kind: constantFrom('nack' as const),
  temporary: constantFrom(true as const),
  error: constantFrom(''),
  hold: constantFrom<HoldScope>('key', 'key', 'key', 'key', 'queue'),
  delayMs: constantFrom(3_000, 60_000),
});
const otherEnd = constantFrom<SettleAction>(
  ack,
  { kind: 'release' },
  { kind: 'nack', delayMs: 0, error: '' },
);

const step = fc.oneof(
  fc
    .array(sent, { minLength: 1, maxLength: 3 })
    .map((messages) => (run: Run) => run.leader.send(...messages)),
  constantFrom(1, 1, 3).map((max) => (run: Run) => run.receive(max)),
  holdingNack.map((action) => (run: Run) => run.settle(action)),
  otherEnd.map((action) => (run: Run) => run.settle(action)),
  constantFrom(0, 300, 2_000, 6_000).map((ms) => (run: Run) => run.leader.pass(ms)),
  constantFrom<(run: Run) => unknown>(
    ({ leader }) => leader.slowReads(),
    ({ leader }) => leader.read(1),
    ({ leader }) => leader.read(),
    ({ leader }) => leader.setClock(-3_000),
    ({ leader }) => leader.setClock(3_000),
    ({ leader }) => postpone(leader, { whenIdle: true, forMs: 10_000 }),
    (run) => run.restart(),
  ),
);

for (const options of [{}, fair, ordered, { ...fair, maxLeasedPerKey: 1 }]) {
  test(`random steps around holds keep the rules of delivery: ${Object.keys(options)}`, async () => {
    const steps = fc.array(fc.noBias(step), { minLength: 100, maxLength: 150 });
    const property = fc.property(constantFrom(0, 0, 30_000), steps, (ttlMs, all) => {
      const run = new Run({ ...options, ttlMs });
      for (const one of all) {
        one(run);
      }
      run.finish();
    });
    await fc.assert(property, { numRuns: Number(process.env.RUNS ?? 10), endOnFailure: true });
  });
}

test.run();
