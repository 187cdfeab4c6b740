import type { Chasqui } from '../../client/client.ts';

const customers = ['Ada Lovelace', 'Grace Hopper', 'Mary Jackson'];

export const orders = (count: number) =>
  Array.from({ length: count }, (_, index) => ({
    key: `customer-${index % 3}`,
    payload: { order: 2748 + index, customer: customers[index % 3], total: 91 + 25 * index },
  }));

/**
 * Creates a full queue, a paused one, one with dead letters, two idle ones, and a topic with two
 * subscriptions.
 */
export async function createShop(client: Chasqui): Promise<void> {
  for (const [queue, count] of [
    [{ name: 'ledger.export', maxLength: 5, lateAfterMs: 1 }, 5],
    [{ name: 'mail.notify', lateAfterMs: 1 }, 9],
    [{ name: 'orders', description: 'From the web shop', leaseMs: 600_000 }, 15],
    [{ name: 'media.thumbnails.large.us-east-1a.04' }, 0],
    [{ name: 'media.thumbnails.large.us-east-1a.05' }, 0],
  ] as const) {
    await client.queues.create(queue);
    for (const order of orders(count)) {
      await client.queue(queue.name).send(order);
    }
  }
  await client.queues.pause('mail.notify');
  const received = await client
    .queue('orders')
    .receiveBatch({ max: 4, waitMs: 0, consumer: 'worker-1' });
  for (const message of received.slice(0, 3)) {
    await message.reject('card declined');
  }
  // A silent holder would stop counting as a consumer during a slow test.
  const keepLease = () => received[3]!.extend(600_000).catch(() => clearInterval(timer));
  const timer = setInterval(keepLease, 10_000).unref();
  await client.topics.create({ name: 'sales' });
  await client.subscriptions.put('eu-dashboard', { filter: 'sales/eu/#', lateAfterMs: 1 });
  await client.subscriptions.put('refunds', { filter: 'sales/*/refunded' });
  for (const order of orders(6)) {
    await client.topic('sales').publish('eu/paid', order);
  }
}
