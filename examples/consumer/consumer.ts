/**
 * Receives orders from a queue and acks them one by one, until Ctrl-C or until COUNT were received.
 * The example `producer` sends the orders. Any other message becomes a dead letter.
 *
 *     node dist/examples/consumer/consumer.js [QUEUE] [COUNT]        default: orders, without end
 *
 * It uses the node that `npm start` runs, or the one in the variables CHASQUI_URL and
 * CHASQUI_TOKEN.
 */
import { ChasquiError, connect, type ReceivedMessage } from 'chasqui-client';

interface Order {
  readonly order: number;
  readonly amount: number;
}

const [queue = 'orders', count = 'Infinity'] = process.argv.slice(2);

const stop = new AbortController();
process.once('SIGINT', () => stop.abort());
process.once('SIGTERM', () => stop.abort());

// An error of Chasqui says what is missing, so it needs no stack.
process.on('uncaughtException', (error) => {
  console.error(error instanceof ChasquiError ? `${error.code}: ${error.message}` : error);
  process.exit(1);
});

const chasqui = await connect();

// The producer may not have run yet. A token that may only consume cannot create the queue.
await chasqui.queues.create({ name: queue, maxAttempts: 3 }).catch((error: ChasquiError) => {
  if (error.code !== 'queue_exists' && error.code !== 'forbidden') {
    throw error;
  }
});

let received = 0;
// Leaving the loop releases prefetched messages, so other consumers get them at once.
for await (const message of chasqui.queue(queue).receive({ signal: stop.signal })) {
  const order = orderIn(message);
  if (order === undefined) {
    console.log(`message ${message.id} is not an order, and becomes a dead letter`);
    await message.reject('not an order');
  } else {
    console.log(
      `order ${order.order} of ${order.amount}, message ${message.id}, attempt ${message.attempt}`,
    );
    await message.ack();
  }
  if (++received >= Number(count)) {
    break;
  }
}
console.log(`${received} received`);
await chasqui.close();

/** The order in a message. Undefined if the payload is something else, such as plain text. */
function orderIn(message: ReceivedMessage): Order | undefined {
  try {
    const order = message.json<Order>();
    return typeof order.order === 'number' ? order : undefined;
  } catch {
    return undefined;
  }
}
