import type { Chasqui } from '../../../tui/client/client.ts';
import type { Row, Scale } from './benchmark.ts';
import { Latency, type Measured, measure, type WorkResult } from './measure.ts';

const words =
  'the messenger runs from post to post and hands the knots on before the light is gone ';
/** A JSON text of 256 bytes. */
export const textPayload = words.repeat(3).slice(0, 254);

/** Sending ends after `messages` or after `seconds`, whichever comes first. */
export interface SendPlan {
  readonly queues: readonly string[];
  readonly inFlight: number;
  readonly messages?: number;
  readonly seconds?: number;
}

/** Keeps `inFlight` sends running, round robin over the queues. Resolves when all are confirmed. */
export function sendMany(client: Chasqui, plan: SendPlan): Promise<WorkResult> {
  const targets = plan.queues.map((name) => client.queue(name));
  return keepSending(
    (index) => targets[index % targets.length]!.send({ payload: textPayload }),
    plan,
  );
}

/** Keeps `inFlight` calls of `send` running. Resolves when all have ended. */
export async function keepSending(
  send: (index: number, lane: number) => Promise<unknown>,
  plan: Omit<SendPlan, 'queues'>,
) {
  const { inFlight, messages = Infinity, seconds = Infinity } = plan;
  const latency = new Latency();
  const deadline = performance.now() + seconds * 1000;
  let sent = 0;
  const lane = async (_: unknown, own: number) => {
    for (
      let since = performance.now();
      sent < messages && since < deadline;
      since = performance.now()
    ) {
      await send(sent++, own);
      latency.add(since);
    }
  };
  await Promise.all(Array.from({ length: inFlight }, lane));
  return { messages: sent, latency: latency.percentiles() };
}

/**
 * Receives and acks `messages` messages with plain REST calls. Each consumer acks one batch while
 * it fetches the next.
 */
export async function drain(
  client: Pick<Chasqui['subscriptions'], 'messages'>,
  queue: string,
  messages: number,
  count = consumers,
): Promise<WorkResult> {
  const latency = new Latency();
  let wanted = messages;
  let acked = 0;
  const ack = async (deliveries: readonly { lease: string }[], since: number) => {
    const { results } = await client.messages.settle(queue, {
      ack: deliveries.map(({ lease }) => lease),
    });
    latency.add(since);
    acked += results.filter((result) => 'outcome' in result).length;
  };
  const consumer = async () => {
    let acking: Promise<void> | undefined;
    while (wanted > 0) {
      const asked = Math.min(max, wanted);
      wanted -= asked;
      const since = performance.now();
      const deliveries = await client.messages.receive(queue, { max: asked, waitMs: 5_000 });
      if (deliveries.length === 0) {
        throw new Error(`${queue} is empty while ${wanted + asked} were still wanted`);
      }
      wanted += asked - deliveries.length;
      await acking;
      acking = ack(deliveries, since);
    }
    await acking;
  };
  await Promise.all(Array.from({ length: count }, consumer));
  if (acked !== messages) {
    throw new Error(`${acked} of ${messages} messages were acked`);
  }
  return { messages, latency: latency.percentiles() };
}

export const inFlight = 500;
export const consumers = 4;
/** The number of messages per receive call and per ack call. */
export const max = 500;
/** The expected receive rate. It sizes the backlog so that a measurement takes about `seconds`. */
export const messagesPerSecond = 25_000;

export interface Contender extends Measured {
  readonly title: string;
  readonly client: Chasqui;
}

/**
 * Measures the same traffic on each contender, which must have the queue. Each result has one row
 * per contender.
 */
export async function compareTraffic(
  contenders: readonly Contender[],
  queue: string,
  scale: Scale,
) {
  const { seconds, rounds, warmUp, logProgress } = scale;
  /**
   * Measures the contenders alternately and keeps each one's best round, because other load only
   * makes rounds worse.
   */
  const runAlternately = async (work: string, body: (client: Chasqui) => Promise<WorkResult>) => {
    const best: Row[] = [];
    for (let round = 0; round < rounds; round++) {
      for (const [index, contender] of contenders.entries()) {
        const title = `${work}, ${contender.title}`;
        logProgress(title);
        const row = await measure(contender, title, () => body(contender.client));
        if (row.perSecond > (best[index]?.perSecond ?? 0)) {
          best[index] = row;
        }
      }
    }
    return best;
  };
  for (const { title, client } of contenders) {
    logProgress(`warming up ${title}`);
    await sendMany(client, { queues: [queue], inFlight, messages: warmUp });
    await drain(client, queue, warmUp);
  }
  const single = await runAlternately('send one at a time', (client) =>
    sendMany(client, { queues: [queue], inFlight: 1, seconds: seconds / 2 }),
  );
  for (const { client } of contenders) {
    await client.queues.purge(queue);
  }
  const messages = Math.round(messagesPerSecond * seconds);
  const send = await runAlternately(`send, ${inFlight} in flight`, (client) =>
    sendMany(client, { queues: [queue], inFlight, messages }),
  );
  const receive = await runAlternately(`receive ${max} + ack`, (client) =>
    drain(client, queue, messages),
  );
  return { send, receive, single, rows: [...send, ...receive, ...single] };
}
