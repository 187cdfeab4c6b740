/**
 * Sends orders to a queue, and creates the queue if needed. The client batches the concurrent sends
 * into a few requests. An order is confirmed when it is on disk.
 *
 *     node dist/examples/producer/producer.js [QUEUE] [COUNT]        default: orders 10
 *
 * It uses the node that `npm start` runs, or the one in the variables CHASQUI_URL and
 * CHASQUI_TOKEN.
 */
import { ChasquiError, connect } from 'chasqui-client';

const [queue = 'orders', count = '10'] = process.argv.slice(2);

// An error of Chasqui says what is missing, so it needs no stack.
process.on('uncaughtException', (error) => {
  console.error(error instanceof ChasquiError ? `${error.code}: ${error.message}` : error);
  process.exit(1);
});

const chasqui = await connect();

try {
  await chasqui.queues.create({ name: queue, maxAttempts: 3 });
} catch (error) {
  if (!(error instanceof ChasquiError && error.code === 'queue_exists')) {
    throw error;
  }
}

const orders = Array.from({ length: Number(count) }, (_, n) => ({
  order: n + 1,
  amount: 100 * (n + 1),
}));
await Promise.all(
  orders.map(async (order) => {
    const { id, copies } = await chasqui
      .queue(queue)
      .send({ payload: order, key: `order-${order.order}` });
    console.log(`order ${order.order} is message ${id}, copies: ${copies}`);
  }),
);
await chasqui.close();
