import type { Chasqui, OutgoingMessage } from '../../../client/client.ts';

const customers = ['Ada Lovelace', 'Grace Hopper', 'Alan Turing'];

export const orders = (count: number): OutgoingMessage[] =>
  Array.from({ length: count }, (_, n) => ({
    key: `customer-${n % 3}`,
    payload: { order: 1000 + n, customer: customers[n % 3] },
  }));

export const jsonText = (text: string): OutgoingMessage => ({
  payload: Buffer.from(text),
  contentType: 'application/json',
});

/** Creates the queue `orders` with these messages. Its leases outlast any test. */
export async function givenQueue(
  client: Chasqui,
  messages: readonly OutgoingMessage[],
): Promise<void> {
  await client.queues.create({ name: 'orders', leaseMs: 3_600_000 });
  await client.queue('orders').send(messages);
}

/**
 * Creates the queue `orders` with dead letters. Every fourth, from the first on, has a different
 * cause.
 */
export async function givenDeadLetters(
  client: Chasqui,
  messages: readonly OutgoingMessage[],
): Promise<void> {
  await givenQueue(client, messages);
  for (let done = 0; done < messages.length;) {
    const batch = await client.messages.receive('orders', { max: 100 });
    const reject = batch.map(({ lease }) => ({
      lease,
      reason: done++ % 4 === 0 ? 'no stock' : 'card declined',
    }));
    await client.messages.settle('orders', { reject });
  }
}

/**
 * Creates the queue `orders` with messages that have failed once, and wait an hour for their retry.
 */
export async function givenRetrying(
  client: Chasqui,
  messages: readonly OutgoingMessage[],
): Promise<void> {
  await givenQueue(client, messages);
  const batch = await client.messages.receive('orders', { max: messages.length });
  const error = 'database is down\n  at connect (/app/database.js:7:11)';
  await client.messages.settle('orders', {
    nack: batch.map(({ lease }) => ({ lease, error, delayMs: 3_600_000 })),
  });
}

export async function readyAndDead(client: Chasqui): Promise<[ready: number, dead: number]> {
  const { ready, dead } = (await client.queues.info('orders')).counts;
  return [ready, dead];
}
