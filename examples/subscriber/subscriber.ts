/**
 * Subscribes to a filter, starting at the oldest message, and acks each message until Ctrl-C. After
 * a restart with the same name it continues where it stopped. Programs that use the same name share
 * the messages. The example `publisher` publishes them.
 *
 *     node dist/examples/subscriber/subscriber.js [NAME] [FILTER]    default: eu-orders 'orders/eu/#'
 *
 * It uses the node that `npm start` runs, or the one in the variables CHASQUI_URL and
 * CHASQUI_TOKEN.
 */
import { ChasquiError, connect, type ReceivedMessage } from 'chasqui-client';

const [name = 'eu-orders', filter = 'orders/eu/#'] = process.argv.slice(2);

const stop = new AbortController();
process.once('SIGINT', () => stop.abort());
process.once('SIGTERM', () => stop.abort());

// An error of Chasqui says what is missing, so it needs no stack.
process.on('uncaughtException', (error) => {
  console.error(error instanceof ChasquiError ? `${error.code}: ${error.message}` : error);
  process.exit(1);
});

const chasqui = await connect();

// A subscription needs its topic, and the publisher may not have run yet. A wildcard stands for any
// topic.
const [topic = ''] = filter.split('/');
if (!/[*+#]/.test(topic)) {
  await chasqui.topics.create({ name: topic, partitions: 4 }).catch((error: ChasquiError) => {
    if (error.code !== 'topic_exists' && error.code !== 'forbidden') {
      throw error;
    }
  });
}

const subscription = chasqui.subscription(name);
await subscription.put({ filter, start: 'earliest' });

for await (const message of subscription.receive({ signal: stop.signal })) {
  console.log(`${message.address}: ${describe(message)}`);
  await message.ack();
}
console.log('stopped');
await chasqui.close();

/** Anybody may publish to a topic, so a payload need not be an order, or even JSON. */
function describe(message: ReceivedMessage): string {
  try {
    const { order } = message.json<{ order?: unknown }>();
    return typeof order === 'number' ? `order ${order}` : 'not an order';
  } catch {
    return 'not an order';
  }
}
