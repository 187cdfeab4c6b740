/**
 * Handles four orders at a time until Ctrl-C. When the bank fails, the order is retried after a growing delay, and
 * becomes a dead letter after its last attempt. An order above the limit becomes a dead letter at once.
 *
 *     node dist/examples/worker/worker.js [QUEUE] [FAILURES]         default: orders 0.3 (of 1)
 *
 * Environment: CHASQUI_URL and CHASQUI_TOKEN; without them the current context (`chasqui login`).
 */
import { ChasquiError, connect, Reject } from 'chasqui-client';

interface Order {
  readonly order: number;
  readonly amount: number;
}

const [queue = 'orders', failures = '0.3'] = process.argv.slice(2);
const limit = 900;

const stop = new AbortController();
process.once('SIGINT', () => stop.abort());
process.once('SIGTERM', () => stop.abort());

// An error of Chasqui says what is missing, so it needs no stack.
process.on('uncaughtException', (error) => {
  console.error(error instanceof ChasquiError ? `${error.code}: ${error.message}` : error);
  process.exit(1);
});

const chasqui = await connect();

await chasqui.queue(queue).work(
  async (message) => {
    const order = message.json<Order>();
    if (order.amount > limit) throw new Reject(`order ${order.order} is above the limit of ${limit}`);
    await pay(order);
    console.log(`order ${order.order} is paid, attempt ${message.attempt}`);
  },
  {
    concurrency: 4,
    signal: stop.signal,
    backoff: { baseMs: 200, maxMs: 10_000 },
    onError: (error, message) => console.log(`attempt ${message.attempt}: ${(error as Error).message}`),
  },
);
await chasqui.close();
console.log('stopped');

/** A bank that fails as often as FAILURES says. */
async function pay({ order }: Order): Promise<void> {
  if (Math.random() < Number(failures)) throw new Error(`the bank did not answer for order ${order}`);
}
