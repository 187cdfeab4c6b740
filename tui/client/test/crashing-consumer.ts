// crashing-consumer.js QUEUE receive|work [CONCURRENCY]: handles messages until their payload is 3,
// which ends this process at once.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type ReceivedMessage } from '../client.ts';

const [queue = '', how, concurrency = '1'] = process.argv.slice(2);

async function handle(message: ReceivedMessage): Promise<void> {
  // With concurrency, other messages are still being handled at the exit.
  if (message.json() === 3) {
    process.exit(1);
  }
  await sleep(5);
}

const client = await connect();
if (how === 'work') {
  await client.queue(queue).work(handle, { concurrency: Number(concurrency) });
}
for await (const message of client.queue(queue).receive({ max: 100 })) {
  await handle(message);
  await message.ack();
}
