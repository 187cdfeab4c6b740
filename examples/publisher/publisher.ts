/**
 * Publishes order events to a topic, and creates the topic if needed. The topic keeps them even
 * without subscribers. Every subscription with a matching filter gets them. The events of one order
 * stay in order.
 *
 *     node dist/examples/publisher/publisher.js [TOPIC] [COUNT]      default: orders 10
 *
 * It uses the node that `npm start` runs, or the one in the variables CHASQUI_URL and
 * CHASQUI_TOKEN.
 */
import { ChasquiError, connect } from 'chasqui-client';

const [name = 'orders', count = '10'] = process.argv.slice(2);

// An error of Chasqui says what is missing, so it needs no stack.
process.on('uncaughtException', (error) => {
  console.error(error instanceof ChasquiError ? `${error.code}: ${error.message}` : error);
  process.exit(1);
});

const chasqui = await connect();

try {
  await chasqui.topics.create({ name, partitions: 4 });
} catch (error) {
  if (!(error instanceof ChasquiError && error.code === 'topic_exists')) {
    throw error;
  }
}

const topic = chasqui.topic(name);
const orders = Array.from({ length: Number(count) }, (_, n) => n + 1);
await Promise.all(
  orders.flatMap((order) => {
    const region = order % 2 === 0 ? 'eu' : 'us';
    const key = `order-${order}`;
    return ['created', 'paid'].map((event) =>
      topic.publish(`${region}/${event}`, { payload: { order }, key }),
    );
  }),
);
console.log(`${orders.length} orders published`);
await chasqui.close();
