/**
 * Subscribes to a filter, starting at the oldest message, and acks each message until Ctrl-C. After a restart with the
 * same name it continues where it stopped. Programs that use the same name share the messages.
 *
 *     node dist/examples/subscriber/subscriber.js [NAME] [FILTER]    default: eu-orders 'orders/eu/#'
 *
 * Environment: CHASQUI_URL and CHASQUI_TOKEN; without them the current context (`chasqui login`).
 */
import { ChasquiError, connect } from 'chasqui-client';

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

const subscription = chasqui.subscription(name);
await subscription.put({ filter, start: 'earliest' });

for await (const message of subscription.receive({ signal: stop.signal })) {
  console.log(`${message.address}: order ${message.json<{ order: number }>().order}`);
  await message.ack();
}
console.log('stopped');
await chasqui.close();
