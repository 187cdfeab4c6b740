// Runs every pair of delivery options through random failures, and compares each delivery with the
// naive model.
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { NaivePartition } from '../../test/simulation/models/naive-partition.ts';
import { countsOf, find, isBlocked, isLive } from '../../test/simulation/models/naive-queue.ts';
import { Random } from '../../test/simulation/random.ts';
import type { LeaseGrant } from '../dispatch/leases/lease.ts';
import type { SettleAction } from './input-and-effect-types.ts';
import { OneQueueLeader } from './test/one-queue-leader.ts';

const perSecond = 4;
/** The queue options of each feature. Features without any change the messages. */
const features = {
  ordered: { ordered: 'key' },
  fair: { fairBy: 'key' },
  retry: { retryDelayMs: 100, retryMaxDelayMs: 900, retryJitter: 50 },
  rate: { rate: `${perSecond}/s` },
  maxLeased: { maxLeased: 3 },
  overflow: { maxLength: 8, dropOldest: true },
  expiry: { ttlMs: 3_000, deadOnExpiry: true },
  priority: {},
  delay: {},
  ownRetry: {},
  ownExpiry: {},
} as const;
type Feature = keyof typeof features;

const actions: readonly SettleAction[] = [
  { kind: 'ack' },
  { kind: 'ack' },
  { kind: 'nack', delayMs: 0, error: '' },
  { kind: 'nack', delayMs: 300, error: '' },
  { kind: 'reject', reason: '' },
  { kind: 'release' },
];

class Run {
  readonly #leader: OneQueueLeader;
  readonly #model = new NaivePartition();
  readonly #random: Random;
  readonly #used: readonly Feature[];
  readonly #held: LeaseGrant[] = [];
  readonly #deliveredAt: number[] = [];
  /**
   * The number of deliveries before the last unplanned leader change. The rate may have forgotten
   * them.
   */
  #forgotten = 0;
  /** The number of deliveries since a lower priority went first. */
  #sinceShare = 0;

  constructor(used: readonly Feature[], random: Random) {
    this.#used = used;
    this.#random = random;
    const options = Object.assign({}, ...used.map((name) => features[name]));
    this.#leader = new OneQueueLeader({ deadMax: 1_000, ...options });
  }

  /** The model of the queue after all stored entries. */
  get #queue() {
    const { rows } = this.#leader;
    while (this.#model.end < rows.length) {
      this.#model.applyBytes(this.#model.end, rows[this.#model.end]!);
    }
    return this.#model.queues.get(1)!;
  }

  step(): void {
    const leader = this.#leader;
    const random = this.#random;
    const steps = {
      send: () =>
        leader.send(...Array.from({ length: random.between(1, 4) }, () => this.#message())),
      receive: () => this.#receive(random.between(1, 4), random.pick([0, 2_000])),
      settle: () =>
        leader.settle(
          this.#held.splice(random.between(0, this.#held.length - 1), 3),
          random.pick(actions),
        ),
      pass: () => leader.tick(random.between(1, 700)),
      probe: () => this.#probe(),
      disk: () =>
        leader[
          random.pick(['slowDown', 'slowReads', 'storeOne', 'refuse', 'checkpoint'] as const)
        ](),
      read: () => leader.readOne(0, random.between(1, 3)),
      redrive: () => leader.redrive(),
      purge: () =>
        leader.ask({
          type: 'purge',
          group: 1,
          scope: random.pick(['waiting', 'dead', 'all']),
          by: 'u',
        }),
      failOver: () => this.#failOver(random.chance(0.5)),
    };
    const rare = { redrive: 2, purge: 0.5, failOver: 2 };
    steps[
      random.weighted({
        send: 9,
        receive: 6,
        settle: 10,
        pass: 6,
        probe: 6,
        disk: 8,
        read: 3,
        ...rare,
      })
    ]();
    const { accepted, live, scheduled, dead, acked, expired, droppedTotal: dropped } = leader.group;
    const counts = {
      waiting: live - scheduled.count,
      scheduled: scheduled.count,
      dead: dead.count,
    };
    assert.equal({ accepted, ...counts, acked, expired, dropped }, countsOf(this.#queue));
  }

  /** Acks everything. No message may be stuck, and none may stay in the index. */
  drain(): void {
    this.#finishIo();
    for (let round = 0; round < 500 && this.#leader.group.live > 0; round++) {
      this.#receive(9, 0);
      this.#leader.settle(this.#held.splice(0), { kind: 'ack' });
      this.#leader.pass(500);
    }
    this.#leader.ask({ type: 'purge', group: 1, scope: 'dead', by: 'u' });
    const { index } = this.#leader.group;
    assert.equal(this.#queue.messages.filter(isLive), []);
    if (index) {
      assert.is(
        index.count + index.order.live + index.order.blocking.count + index.order.byPriority.count,
        0,
      );
    }
  }

  #message() {
    const random = this.#random;
    const has = (feature: Feature) => this.#used.includes(feature) && random.chance(0.5);
    return {
      key: random.pick(['', 'a', 'a', 'b', 'c']),
      priority: has('priority') ? random.pick([1, 5, 9]) : 0,
      dueAt: has('delay') ? this.#leader.now + random.between(1, 1_500) : 0,
      ttlMs: has('ownExpiry') ? random.between(1, 3_000) : 0,
      retry: has('ownRetry')
        ? { maxAttempts: random.between(1, 5), retryDelayMs: random.pick([0, 200]) }
        : null,
    };
  }

  #receive(max: number, waitMs: number): void {
    const leader = this.#leader;
    leader.request(
      { type: 'receive', group: 1, max, waitMs, leaseMs: undefined, consumer: 'c', user: 'u' },
      (value) => {
        for (const grant of value.type === 'received' ? value.grants : []) {
          const { offset } = grant.lease;
          this.#held.push(grant);
          this.#sinceShare += 1;
          assert.is(find(this.#queue, offset).state, 'waiting');
          assert.not(
            isBlocked(this.#queue, find(this.#queue, offset)),
            `${offset} is delivered while its key is blocked`,
          );
          assert.not(
            this.#waitsForCancelled(find(this.#queue, offset).key),
            'a purged job of its key runs',
          );
          assert.ok(this.#leaseCapacity >= 0, 'too many leases');
          const isNewPeriod = this.#deliveredAt.length - this.#forgotten < perSecond;
          assert.ok(isNewPeriod || this.#rateAllows(1_000), 'too many deliveries in a second');
          this.#deliveredAt.push(leader.now);
        }
      },
    );
  }

  get #leaseCapacity(): number {
    const { group, partition } = this.#leader;
    return (
      (group.definition.maxLeased ?? limits.leasedMax) - partition.leased - this.#cancelled.length
    );
  }

  /** The purged jobs that still keep their slots under the limits. */
  get #cancelled() {
    const slots = this.#leader.partition.dispatcher(1)?.leases.cancelled?.slots() ?? [];
    return Array.from(slots, ({ lease }) => find(this.#queue, lease.offset));
  }

  #waitsForCancelled(key: string): boolean {
    const isOrdered = this.#used.includes('ordered') && key !== '';
    return isOrdered && this.#cancelled.some((job) => job.key === key);
  }

  #rateAllows(periodMs: number): boolean {
    return (
      !this.#used.includes('rate') ||
      (this.#deliveredAt.at(-perSecond) ?? 0) + periodMs <= this.#leader.now
    );
  }

  /** Receives one message from a calm leader, and checks that it is the right one. */
  #probe(): void {
    this.#finishIo();
    this.#checkBlocking();
    const before = this.#held.length;
    const mayDeliver = this.#leaseCapacity > 0 && this.#rateAllows(1_020);
    const hasOthers = this.#leader.partition.dispatcher(1)?.waiters.size;
    const deliverable = this.#deliverable();
    if (hasOthers) {
      assert.not(mayDeliver && deliverable.length > 0, 'a consumer waits in vain');
    }
    if (hasOthers || !mayDeliver) {
      return;
    }
    this.#receive(1, 0);
    // A message may turn out to have expired when it is read.
    if (deliverable.some(({ offset }) => !isLive(find(this.#queue, offset)))) {
      return;
    }
    const got = deliverable.find(({ offset }) => offset === this.#held[before]?.lease.offset);
    assert.is(got === undefined, deliverable.length === 0, 'a deliverable message is held back');
    if (got === undefined) {
      return;
    }
    if (deliverable.some(({ priority }) => priority > got.priority)) {
      assert.ok(
        this.#sinceShare >= limits.lowPriorityEvery,
        `${got.offset} overtakes a higher priority`,
      );
      this.#sinceShare = 0;
    }
    const peers = deliverable.filter(
      (one) => one.priority === got.priority && (!this.#queue.isFair || one.key === got.key),
    );
    // The ordinary backlog delivers requeued messages first.
    if (got.priority > 0 || !got.isException) {
      assert.is(got.offset, peers[0]!.offset);
    }
  }

  #checkBlocking(): void {
    const queue = this.#queue;
    const joined = queue.messages.filter((one) => isLive(one) && Number.isFinite(one.joined));
    const blocked = joined.filter((one) => isBlocked(queue, one));
    const blocking = joined.filter(
      (one) => !blocked.includes(one) && blocked.some(({ key }) => key === one.key),
    );
    assert.equal(
      this.#leader.group.index?.order.blockingFrom(0, 99) ?? [],
      blocking.map(({ offset }) => offset),
    );
  }

  #deliverable() {
    const queue = this.#queue;
    const dispatcher = this.#leader.partition.dispatcher(1);
    return queue.messages.filter(
      (one) =>
        one.state === 'waiting' &&
        !dispatcher?.isTaken(one.offset) &&
        !isBlocked(queue, one) &&
        !this.#waitsForCancelled(one.key),
    );
  }

  #finishIo(): void {
    this.#leader.store();
    this.#leader.read();
    this.#leader.work();
  }

  #failOver(isPlanned: boolean): void {
    if (isPlanned) {
      this.#finishIo();
      this.#leader.ask({ type: 'handOver' });
    } else {
      this.#forgotten = this.#deliveredAt.length;
    }
    if (this.#random.chance(0.5)) {
      this.#leader.checkpoint();
    }
    this.#leader.failOver(this.#random.between(0, 3));
  }
}

test('order, priority, retries and limits hold in every pair of options, and every message is accounted for', () => {
  const names = Object.keys(features) as Feature[];
  const pairs = names.flatMap((first, index) =>
    names.slice(index + 1).map((second) => [first, second]),
  );
  const [from = 0, until = from + 1] = process.env.SEEDS?.split('-').map(Number) ?? [
    0,
    3 * pairs.length,
  ];
  for (let seed = from; seed < until; seed++) {
    const random = new Random(seed);
    const more = seed < pairs.length ? [] : names.filter(() => random.chance(0.3));
    const run = new Run([...pairs[seed % pairs.length]!, ...more], random);
    try {
      for (let step = 0; step < 150; step++) {
        run.step();
      }
      run.drain();
    } catch (error) {
      (error as Error).message += `\nRepeat with: SEEDS=${seed} node ${import.meta.filename}`;
      throw error;
    }
  }
});

test.run();
