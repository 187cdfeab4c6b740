import type { Chasqui } from '../../tui/client/client.ts';
import { type Done, Latency, type Measured, measure } from './measure.ts';
import type { Row, Scale } from './question.ts';

const words = 'the messenger runs from post to post and hands the knots on before the light is gone ';
/** A JSON text of 256 bytes. */
export const textPayload = words.repeat(3).slice(0, 254);

/** A typical payload of the same size: an object with a few fields. */
export const objectPayload = {
  order: 'order-4711',
  customer: { id: 90210, name: 'Quispe', city: 'Cusco' },
  lines: [
    { sku: 'A-100', count: 2, price: 12.5 },
    { sku: 'B-230', count: 1, price: 99 },
  ],
  total: 124,
  paid: false,
  placedAt: '2026-01-31T09:30:00.000Z',
  note: words.slice(0, 20),
};

/** Sending ends after `messages` or after `seconds`, whichever comes first. */
export interface SendPlan {
  readonly queues: readonly string[];
  readonly inFlight: number;
  readonly messages?: number;
  readonly seconds?: number;
  readonly payload?: unknown;
}

/** Keeps `inFlight` sends running, to the queues in turn. Resolves when all are confirmed. */
export async function sendMany(client: Chasqui, plan: SendPlan): Promise<Done> {
  const { inFlight, payload = textPayload, messages = Infinity, seconds = Infinity } = plan;
  const targets = plan.queues.map((name) => client.queue(name));
  const latency = new Latency();
  const deadline = performance.now() + seconds * 1000;
  let sent = 0;
  const lane = async () => {
    for (let since = performance.now(); sent < messages && since < deadline; since = performance.now()) {
      await targets[sent++ % targets.length]!.send({ payload });
      latency.add(since);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, lane));
  return { messages: sent, latency: latency.percentiles() };
}

export interface DrainPlan {
  readonly queue: string;
  readonly messages: number;
  /** The number of messages per receive call and per ack call. */
  readonly max: number;
  /** The number of parallel consumers. Each acks one batch while it fetches the next. */
  readonly consumers: number;
}

/** Receives and acks `messages` messages with plain REST calls. */
export async function drain(client: Chasqui, { queue, messages, max, consumers }: DrainPlan): Promise<Done> {
  const latency = new Latency();
  let wanted = messages;
  let acked = 0;
  const ack = async (leases: readonly string[], since: number) => {
    const { results } = await client.messages.settle(queue, { ack: [...leases] });
    latency.add(since);
    acked += results.filter((result) => 'outcome' in result).length;
  };
  const consumer = async () => {
    let acking: Promise<void> | undefined;
    while (wanted > 0) {
      const count = Math.min(max, wanted);
      wanted -= count;
      const since = performance.now();
      const deliveries = await client.messages.receive(queue, { max: count, waitMs: 5_000 });
      if (deliveries.length === 0) throw new Error(`${queue} is empty while ${wanted + count} were still wanted`);
      wanted += count - deliveries.length;
      await acking;
      acking = ack(
        deliveries.map(({ lease }) => lease),
        since,
      );
    }
    await acking;
  };
  await Promise.all(Array.from({ length: consumers }, consumer));
  if (acked !== messages) throw new Error(`${acked} of ${messages} messages were acked`);
  return { messages, latency: latency.percentiles() };
}

/** Receives `messages` messages with `work` and an empty handler. */
export async function receiveByWork(client: Chasqui, { queue, messages, consumers }: DrainPlan): Promise<Done> {
  const enough = new AbortController();
  let handled = 0;
  const handler = () => {
    handled += 1;
    if (handled === messages) enough.abort();
  };
  await client.queue(queue).work(handler, { concurrency: consumers, signal: enough.signal });
  return { messages };
}

/** Receives `messages` messages with `for await`, without waiting for each ack. */
export async function receiveByLoop(client: Chasqui, { queue, messages, max }: DrainPlan): Promise<Done> {
  const acks: Promise<void>[] = [];
  for await (const message of client.queue(queue).receive({ max })) {
    acks.push(message.ack());
    if (acks.length === messages) break;
  }
  await Promise.all(acks);
  return { messages };
}

export const inFlight = 500;
export const max = 500;
const consumers = 4;
/** The expected receive rate. It sizes the backlog so that a measurement takes about `seconds`. */
export const messagesPerSecond = 25_000;

export interface Contender extends Measured {
  readonly title: string;
  readonly client: Chasqui;
}

/** The best result of each contender for each kind of work. */
export interface ComparedTraffic<Side extends string> {
  readonly send: Readonly<Record<Side, Row>>;
  readonly receive: Readonly<Record<Side, Row>>;
  readonly single: Readonly<Record<Side, Row>>;
}

/** Measures the same traffic on each contender. Each must already have the queue. */
export async function compareTraffic<Side extends string>(
  contenders: Readonly<Record<Side, Contender>>,
  queue: string,
  scale: Scale,
): Promise<ComparedTraffic<Side>> {
  const { seconds, warmUp, note } = scale;
  const all = Object.values<Contender>(contenders);
  for (const { title, client } of all) {
    note(`warming up ${title}`);
    await sendMany(client, { queues: [queue], inFlight, messages: warmUp });
    await drain(client, { queue, messages: warmUp, max, consumers });
  }
  const single = await inTurn(contenders, scale, 'send one at a time', ({ client }) =>
    sendMany(client, { queues: [queue], inFlight: 1, seconds: seconds / 2 }),
  );
  for (const { client } of all) await client.queues.purge(queue);
  const messages = Math.round(messagesPerSecond * seconds);
  const send = await inTurn(contenders, scale, `send, ${inFlight} in flight`, ({ client }) =>
    sendMany(client, { queues: [queue], inFlight, messages }),
  );
  const receive = await inTurn(contenders, scale, `receive ${max} + ack`, ({ client }) =>
    drain(client, { queue, messages, max, consumers }),
  );
  return { send, receive, single };
}

/** Measures the contenders in turns and keeps each one's best round, because other load only makes rounds worse. */
async function inTurn<Side extends string>(
  contenders: Readonly<Record<Side, Contender>>,
  { rounds, note }: Scale,
  work: string,
  body: (contender: Contender) => Promise<Done>,
): Promise<Record<Side, Row>> {
  const best: Partial<Record<string, Row>> = {};
  for (let round = 0; round < rounds; round++) {
    for (const [side, contender] of Object.entries<Contender>(contenders)) {
      const title = `${work}, ${contender.title}`;
      note(title);
      const row = await measure(contender, title, () => body(contender));
      if (row.perSecond > (best[side]?.perSecond ?? 0)) best[side] = row;
    }
  }
  return best as Record<Side, Row>;
}

/** Orders the rows for the report: by kind of work, then by contender. */
export function rowsOf({ send, receive, single }: ComparedTraffic<string>): Row[] {
  return [send, receive, single].flatMap((rows) => Object.values(rows));
}
