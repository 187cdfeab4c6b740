// Plans for simulated queues: healthy ones, incidents that have no culprit, and incidents with a
// planted culprit.
import { instantOf } from '../../../../proto/shared/diagnosis/format-text.ts';
import { between, type Random } from './random-queues.ts';
import {
  type Content,
  type Job,
  type PlannedWorker,
  type QueuePlan,
  sendTimes,
  start,
} from './simulated-queue.ts';

const minuteMs = 60_000;
const pick = <T>(random: Random, values: readonly T[]): T =>
  values[between(random, 0, values.length - 1)]!;

/** A factor around 1 with a long tail, as run times have it. */
const spread = (random: Random, sigma: number): number =>
  Math.exp(sigma * Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random()));

/** A trait that a plan gives to some of its messages. */
export interface Marker {
  /** The search that selects the marked messages. */
  readonly search: string;
  put(content: Content): Content;
  has(content: Content): boolean;
}

const withFields = (content: Content, fields: object): Content => ({
  ...content,
  payload: { ...content.payload, ...fields },
});

export const markers: readonly Marker[] = [
  {
    search: 'name:Update',
    put: (content) => ({ ...content, name: 'Update' }),
    has: ({ name }) => name === 'Update',
  },
  {
    search: 'key:big',
    put: (content) => ({ ...content, key: 'big' }),
    has: ({ key }) => key === 'big',
  },
  {
    search: 'sender:ci',
    put: (content) => ({ ...content, sender: 'ci' }),
    has: ({ sender }) => sender === 'ci',
  },
  {
    search: 'header.tenant:acme',
    put: (content) => ({ ...content, headers: { tenant: 'acme' } }),
    has: ({ headers }) => headers?.tenant === 'acme',
  },
  {
    search: 'json.project:88213',
    put: (content) => withFields(content, { project: 88213 }),
    has: ({ payload }) => payload.project === 88213,
  },
  {
    search: 'json.order.shop:north',
    put: (content) => withFields(content, { order: { shop: 'north' } }),
    has: ({ payload }) => (payload.order as { shop: string }).shop === 'north',
  },
];

/**
 * An ordinary queue whose workers are busy for about half of their time. Each plan changes a part
 * of it.
 */
class Usual {
  readonly random: Random;
  readonly perSecond: number;
  readonly workers: PlannedWorker[];
  readonly usualMs: number;
  /** The time at which an incident begins. */
  readonly changeAt: number;
  readonly now: number;
  readonly #sigma: number;
  /** The most messages that one customer sends in a row. */
  readonly #burstMax: number;

  constructor(random: Random) {
    this.random = random;
    this.perSecond = pick(random, [0.5, 1, 2, 5]);
    const slots = between(random, 2, 4);
    this.workers = Array.from({ length: between(random, 2, 5) }, (_, n) => ({
      name: `web-${n}`,
      slots,
    }));
    this.usualMs = (500 * this.slots) / this.perSecond;
    this.changeAt = start + between(random, 8 * minuteMs, 12 * minuteMs);
    this.now = this.changeAt + between(random, 4 * minuteMs, 8 * minuteMs);
    this.#sigma = 0.2 + 0.5 * random();
    this.#burstMax = pick(random, [1, 1, 5]);
  }

  get slots(): number {
    return this.workers.length * this.workers[0]!.slots;
  }

  /** A message with values that are common, rare or unique, and with times and ids that grow. */
  content(at: number, customer = Math.floor(40 * this.random() ** 2)): Content {
    const { random } = this;
    const payload = {
      id: 1_000_000 + Math.floor((at - start) / 10),
      createdAt: instantOf(at),
      minute: Math.floor((at - start) / minuteMs),
      project: 100 + ((customer * 7_919) % 1_000),
      order: { shop: `shop-${customer % 13}` },
      plan: random() < 0.9 ? 'free' : 'paid',
      total: Math.round(50 * spread(random, 1)),
      ...(random() < 0.3 && { coupon: 'WINTER' }),
    };
    const name = pick(random, ['Build', 'Build', 'Build', 'Test', 'Test', 'Lint', 'Notify']);
    const sender = pick(random, ['api', 'api', 'cron']);
    return {
      name,
      key: `k${between(random, 1, 500)}`,
      sender,
      headers: { tenant: `t${customer % 7}` },
      payload,
    };
  }

  /**
   * Messages at `factor` times the usual rate. `partAt` says which part of that rate is reached at
   * a time.
   */
  sends(
    from = start,
    until = this.now,
    factor = 1,
    partAt?: (at: number) => number,
  ): QueuePlan['sends'] {
    const bursts = (factor * this.perSecond * 2) / (1 + this.#burstMax);
    return sendTimes(this.random, from, until, bursts, partAt).flatMap((sentAt) => {
      const customer = Math.floor(40 * this.random() ** 2);
      const length = between(this.random, 1, this.#burstMax);
      return Array.from({ length }, () => ({ ...this.content(sentAt, customer), sentAt }));
    });
  }

  /** Marks a share of the messages. */
  marked(sends: QueuePlan['sends'], marker: Marker, share = 1): QueuePlan['sends'] {
    return sends.map((send) =>
      this.random() < share ? { ...marker.put(send), sentAt: send.sentAt } : send,
    );
  }

  /** `factorOf` says how many times longer than usual a job takes. */
  plan(
    changes: Partial<QueuePlan> = {},
    factorOf = (_job: Job, _at: number, _worker: string) => 1,
  ): QueuePlan {
    const meanFactor = Math.exp(this.#sigma ** 2 / 2);
    const runMs: QueuePlan['runMs'] = (job, at, worker) =>
      (factorOf(job, at, worker) * this.usualMs * spread(this.random, this.#sigma)) / meanFactor;
    return {
      now: this.now,
      workers: this.workers,
      runMs,
      ...changes,
      sends: changes.sends ?? this.sends(),
    };
  }

  /** A factor that goes from 1 to `factor` at the change, at once or within three minutes. */
  rise(factor: number): (at: number) => number {
    const rampMs = pick(this.random, [1, 1, 3 * minuteMs]);
    return (at) => 1 + (factor - 1) * Math.min(1, Math.max(0, (at - this.changeAt) / rampMs));
  }

  /** A rise of 15 minutes to an hour: the part that is reached at a time, and a time after it. */
  slowRise(): { readonly now: number; partAt(at: number): number } {
    const rampMs = between(this.random, 15 * minuteMs, 60 * minuteMs);
    return {
      now: this.changeAt + rampMs + between(this.random, 0, 15 * minuteMs),
      partAt: (at) => Math.min(1, Math.max(0, (at - this.changeAt) / rampMs)),
    };
  }

  /** The factors of a queue in which a tenth of the jobs always takes most of the time. */
  alwaysSlow(marker: Marker): (job: Job) => number {
    return (job) => (marker.has(job) ? 8 : 0.2);
  }
}

/** A plan, and the time at which its incident begins. */
export type Planned = QueuePlan & { readonly changeAt: number };

function plans(table: Record<string, (usual: Usual, marker: Marker) => QueuePlan>) {
  const planner =
    (make: (typeof table)[string]) =>
    (random: Random, marker = pick(random, markers)) => {
      const usual = new Usual(random);
      return { ...make(usual, marker), changeAt: usual.changeAt } satisfies Planned;
    };
  return Object.fromEntries(Object.entries(table).map(([name, make]) => [name, planner(make)]));
}

/** Queues that work as their owners intend. */
export const healthyQueues = plans({
  'a steady load': (usual) => usual.plan(),
  'a batch that takes an hour': (usual, marker) => {
    const length = Math.ceil(2 * usual.perSecond * 3_600);
    const content = () => ({
      ...marker.put(usual.content(usual.changeAt)),
      sentAt: usual.changeAt,
    });
    return usual.plan({ sends: Array.from({ length: Math.min(length, 6_000) }, content) });
  },
  'low priorities that wait': (usual, marker) => {
    const urgent = usual.sends().map((send) => ({ ...send, priority: 1 }));
    return usual.plan({
      sends: [...urgent, ...usual.marked(usual.sends(start, usual.now, 1.1), marker)],
    });
  },
  'a hot key': (usual) => {
    const sends = usual.marked(usual.sends(), markers[1]!, 2.5 / usual.slots);
    return usual.plan({ sends, isOrdered: true });
  },
  'one kind of job that is always slow': (usual, marker) =>
    usual.plan({ sends: usual.marked(usual.sends(), marker, 0.1) }, usual.alwaysSlow(marker)),
  prefetch: (usual) => {
    const workers = usual.workers.map((worker) => ({ ...worker, prefetch: 4 * worker.slots }));
    const peak = usual.sends(usual.changeAt, usual.now, 1.1);
    return usual.plan({ workers, sends: [...usual.sends(), ...peak] });
  },
  'an autoscaler': (usual) => {
    const from = usual.changeAt + 90_000;
    const added = [1, 2, 3].flatMap((n) =>
      usual.workers.map((one) => ({ ...one, name: `${one.name}-${n}`, from })),
    );
    const peak = usual.sends(usual.changeAt, usual.now, 3);
    const now = usual.changeAt + between(usual.random, 30_000, 4 * minuteMs);
    return usual.plan({
      now,
      workers: [...usual.workers, ...added],
      sends: [...usual.sends(), ...peak],
    });
  },
  'a rolling deploy': (usual) => {
    const { changeAt, random } = usual;
    const workers = usual.workers.flatMap((worker, n) => [
      { ...worker, until: changeAt + n * 30_000 },
      { ...worker, name: `new-${n}`, from: changeAt + n * 30_000 + 40_000 },
    ]);
    const versionAt = (at: number) => (random() < (at - changeAt) / minuteMs ? 2 : 1);
    const sends = usual
      .sends()
      .map((send) => ({ ...send, ...withFields(send, { version: versionAt(send.sentAt) }) }));
    return usual.plan({ now: changeAt + between(random, 30_000, 4 * minuteMs), workers, sends });
  },
  'a failover': (usual) => {
    const failoverAt = usual.now - between(usual.random, 1_000, 2 * minuteMs);
    // The senders wait for the new leader, and then send at once.
    const delayed = (sentAt: number) =>
      sentAt > failoverAt - 20_000 ? Math.max(sentAt, failoverAt) : sentAt;
    return usual.plan({
      failoverAt,
      sends: usual.sends().map((send) => ({ ...send, sentAt: delayed(send.sentAt) })),
    });
  },
});

/** Queues that are late, although no kind of message is to blame. */
export const incidentsWithoutCulprit = plans({
  'all senders send more': (usual, marker) => {
    const sends = [...usual.sends(), ...usual.sends(usual.changeAt, usual.now, 5)];
    return usual.plan({ sends: usual.marked(sends, marker, 0.7) });
  },
  'all senders send more, in a new format': (usual) => {
    const sends = [...usual.sends(), ...usual.sends(usual.changeAt, usual.now, 4)];
    const versionAt = (at: number) => (at < usual.changeAt ? 1 : 2);
    return usual.plan({
      sends: sends.map((send) => ({ ...send, ...withFields(send, { v: versionAt(send.sentAt) }) })),
    });
  },
  'all jobs get slower': (usual) => {
    const factorAt = usual.rise(between(usual.random, 5, 20));
    return usual.plan({}, (_job, at) => factorAt(at));
  },
  'all jobs get slower, and one kind was always slow': (usual, marker) => {
    const factorAt = usual.rise(between(usual.random, 5, 20));
    const factorOf = usual.alwaysSlow(marker);
    return usual.plan(
      { sends: usual.marked(usual.sends(), marker, 0.1) },
      (job, at) => factorAt(at) * factorOf(job),
    );
  },
  'most workers leave, and one kind was always slow': (usual, marker) => {
    const leaving = usual.workers.map((worker) => ({ ...worker, until: usual.changeAt }));
    const workers = [...leaving, { name: 'last', slots: 1 }];
    return usual.plan(
      { workers, sends: usual.marked(usual.sends(), marker, 0.1) },
      usual.alwaysSlow(marker),
    );
  },
  'one worker hangs': (usual) =>
    usual.plan({}, (_job, at, worker) => (worker === 'web-0' && at >= usual.changeAt ? 1e6 : 1)),
});

/** Queues that are late because of the messages with the marker. */
export const incidentsWithCulprit = plans({
  'a flood at once': (usual, marker) => {
    const flood = usual.sends(usual.changeAt, usual.changeAt + 5_000, 300);
    return usual.plan({
      sends: [...usual.marked(usual.sends(), marker, 0.02), ...usual.marked(flood, marker)],
    });
  },
  'a flood that goes on': (usual, marker) => {
    const factorAt = usual.rise(7);
    const flood = usual.sends(usual.changeAt, usual.now, 6, (at) => (factorAt(at) - 1) / 6);
    const usualShare = pick(usual.random, [0, 0.05, 0.3]);
    return usual.plan({
      sends: [...usual.marked(usual.sends(), marker, usualShare), ...usual.marked(flood, marker)],
    });
  },
  'one kind of job gets slow': (usual, marker) => {
    const factorAt = usual.rise(between(usual.random, 30, 300));
    const sends = usual.marked(usual.sends(), marker, 0.125);
    return usual.plan({ sends }, (job, at) => (marker.has(job) ? factorAt(at) : 1));
  },
  'one kind of job gets slow, and the others wait behind it in the prefetch': (usual, marker) => {
    const workers = usual.workers.map((worker) => ({ ...worker, prefetch: 3 * worker.slots }));
    const sends = usual.marked(usual.sends(), marker, 0.125);
    const factor = 30_000 / usual.usualMs + 20;
    const now = usual.changeAt + 10 * factor * usual.usualMs;
    const later = usual.marked(usual.sends(usual.now, now), marker, 0.125);
    const plan = { now, workers, sends: [...sends, ...later] };
    return usual.plan(plan, (job, at) => (marker.has(job) && at >= usual.changeAt ? factor : 1));
  },
  'a kind of job that is always slow gets common': (usual, marker) => {
    const { changeAt } = usual;
    const before = usual.marked(usual.sends(start, changeAt), marker, 0.02);
    const sends = [...before, ...usual.marked(usual.sends(changeAt), marker, 0.4)];
    return usual.plan({ sends }, (job) => (marker.has(job) ? 15 : 0.7));
  },
  'a new kind of job is slow': (usual, marker) => {
    const { changeAt } = usual;
    const sends = [
      ...usual.sends(start, changeAt),
      ...usual.marked(usual.sends(changeAt), marker, 0.15),
    ];
    return usual.plan({ sends }, (job) => (marker.has(job) ? 40 : 1));
  },
  'some jobs hang because of their input': (usual, marker) => {
    const { changeAt, slots, perSecond } = usual;
    const share = slots / (60 * perSecond);
    const sends = [
      ...usual.sends(start, changeAt),
      ...usual.marked(usual.sends(changeAt), marker, share),
    ];
    return usual.plan({ sends }, (job) => (marker.has(job) ? 1e6 : 1));
  },
});

/** Queues that get late over 15 minutes to an hour, because of the messages with the marker. */
export const risesWithCulprit = plans({
  'the largest customer grows': (usual, marker) => {
    const { now, partAt } = usual.slowRise();
    const growth = usual.sends(usual.changeAt, now, 2, partAt);
    const sends = [
      ...usual.marked(usual.sends(start, now), marker, 0.3),
      ...usual.marked(growth, marker),
    ];
    return usual.plan({ now, sends });
  },
  'one kind of job gets ever slower': (usual, marker) => {
    const { now, partAt } = usual.slowRise();
    const sends = usual.marked(usual.sends(start, now), marker, 0.125);
    return usual.plan({ now, sends }, (job, at) => (marker.has(job) ? 1 + 20 * partAt(at) : 1));
  },
});

/** Queues that get late over 15 minutes to an hour, although no kind of message is to blame. */
export const risesWithoutCulprit = plans({
  'all senders grow': (usual, marker) => {
    const { now, partAt } = usual.slowRise();
    const sends = [...usual.sends(start, now), ...usual.sends(usual.changeAt, now, 2, partAt)];
    return usual.plan({ now, sends: usual.marked(sends, marker, 0.7) });
  },
  'all jobs get ever slower': (usual) => {
    const { now, partAt } = usual.slowRise();
    return usual.plan({ now, sends: usual.sends(start, now) }, (_job, at) => 1 + 2 * partAt(at));
  },
});
