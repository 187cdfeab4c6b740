// The workloads that every broker is measured with. Each leaves the queue empty.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Row } from '../harness/benchmark.ts';
import { Latency, type Measured, measure, type WorkResult } from '../harness/measure.ts';
import { inFlight, keepSending, messagesPerSecond, textPayload } from '../harness/traffic.ts';
import type { Calls, Send, WorkerPlan } from './rival.ts';

/** A broker in the comparison. `producers` are its clients with a connection of their own. */
export type Side = Calls & Measured & { readonly producers: readonly Send[] };

export interface Workload {
  readonly title: string;
  /** Whether the work is compared by its median time, not by its rate. */
  readonly isTimed?: true;
  /** The call that a broker's client needs for this work. */
  readonly needs?: keyof Calls;
  /** The ratios of Chasqui's speed to a rival's that we aim at, on one node. */
  readonly aims: Readonly<Record<string, number>>;
  run(side: Side, title: string, seconds: number): Promise<Row>;
}

export const producerCount = 32;
const largePayload = textPayload.repeat(260).slice(0, 64 * 1024 - 2);

/** Measures sends, and empties the queue afterwards. */
async function timeSends(
  side: Side,
  title: string,
  sendAll: () => Promise<WorkResult>,
): Promise<Row> {
  let sent!: WorkResult;
  const row = await measure(side, title, async () => (sent = await sendAll()));
  await (side.purge?.() ?? side.drain!(sent.messages));
  return row;
}

const sends =
  (count: number, payload = textPayload, messages = Number.POSITIVE_INFINITY): Workload['run'] =>
  (side, title, seconds) =>
    timeSends(side, title, () =>
      keepSending(() => side.send(payload), { inFlight: count, seconds, messages }),
    );

const fill = (side: Side, messages: number) =>
  keepSending(() => side.send(textPayload), { inFlight, messages });

/** Measures a worker with an empty handler, until its last ack. `perSecond` sizes the backlog. */
const jobs =
  (plan: Omit<WorkerPlan, 'handle'>, perSecond: number): Workload['run'] =>
  async (side, title, seconds) => {
    const { messages } = await fill(
      side,
      Math.ceil(perSecond * seconds * (side.backlogShare ?? 1)),
    );
    return measure(side, title, async () => {
      const done = Promise.withResolvers<void>();
      let left = messages;
      const stop = await side.work!({
        ...plan,
        handle: () => --left === 0 && setImmediate(done.resolve),
      });
      await done.promise.then(stop);
      return { messages };
    });
  };

const toHandler: Workload['run'] = async (side, title, seconds) => {
  let handle = () => {};
  const stop = await side.work!({ concurrency: 1, prefetch: 0, handle: () => handle() });
  const messages = Math.ceil(seconds * 100);
  const row = await measure(side, title, async () => {
    const latency = new Latency();
    for (let sent = 0; sent < messages; sent++) {
      await sleep(10);
      const since = performance.now();
      const handled = new Promise<void>((resolve) => {
        handle = () => resolve(latency.add(since));
      });
      await Promise.all([side.send(textPayload), handled]);
    }
    return { messages, latency: latency.percentiles() };
  });
  await stop();
  return row;
};

/** The first workload of a broker that has just started. It can be measured only once. */
export const firstSends: Workload = {
  title: 'the first 300 single sends',
  isTimed: true,
  aims: { RabbitMQ: 0.5 },
  run: (side, title) => sends(1, textPayload, 300)(side, title, Number.POSITIVE_INFINITY),
};

export const workloads: readonly Workload[] = [
  {
    title: `${producerCount} clients, one send each`,
    needs: 'openProducer',
    aims: { BullMQ: 1, 'BullMQ on PostgreSQL': 1, RabbitMQ: 1 },
    run: (side, title, seconds) =>
      timeSends(side, title, () =>
        keepSending((_index, lane) => side.producers[lane]!(textPayload), {
          inFlight: producerCount,
          seconds,
        }),
      ),
  },
  {
    title: 'one job at a time',
    needs: 'work',
    aims: { BullMQ: 1.5, 'BullMQ on PostgreSQL': 1.5 },
    run: jobs({ concurrency: 1, prefetch: 0 }, 2_000),
  },
  {
    title: '50 jobs at a time',
    needs: 'work',
    aims: {},
    run: jobs({ concurrency: 50, prefetch: 0 }, 15_000),
  },
  {
    title: '50 jobs at a time, prefetch 250',
    needs: 'work',
    aims: { RabbitMQ: 1.2 },
    run: jobs({ concurrency: 50, prefetch: 250 }, 15_000),
  },
  { title: 'one send', isTimed: true, aims: { RabbitMQ: 1 }, run: sends(1) },
  {
    title: 'from send to handler',
    isTimed: true,
    needs: 'work',
    aims: { RabbitMQ: 1 },
    run: toHandler,
  },
  {
    title: '64 KiB, 20 in flight',
    needs: 'purge',
    aims: { Redis: 1 },
    run: sends(20, largePayload),
  },
  { title: `${inFlight} in flight`, aims: { Redis: 1 }, run: sends(inFlight) },
  {
    title: 'receive + ack in batches',
    needs: 'drain',
    aims: {},
    async run(side, title, seconds) {
      const { messages } = await fill(side, Math.ceil(messagesPerSecond * seconds));
      return measure(side, title, () => side.drain!(messages).then(() => ({ messages })));
    },
  },
];
