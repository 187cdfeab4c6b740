/**
 * Repairs the dead letters of a queue. If the amount is text, it resends the order with a number
 * and deletes the dead letter. It redrives orders that failed for a temporary reason, and lists the
 * rest. The first two commands make dead letters: stop the worker with Ctrl-C when it falls silent.
 *
 *     node dist/examples/producer/producer.js
 *     node dist/examples/worker/worker.js orders 1
 *     node dist/examples/dead-letters/dead-letters.js [QUEUE]        default: orders
 *
 * It uses the node that `npm start` runs, or the one in the variables CHASQUI_URL and
 * CHASQUI_TOKEN. The token must be one of the queue's owner.
 */
import { type BrowsedMessage, ChasquiError, connect } from 'chasqui-client';

const [name = 'orders'] = process.argv.slice(2);

// An error of Chasqui says what is missing, so it needs no stack.
process.on('uncaughtException', (error) => {
  console.error(error instanceof ChasquiError ? `${error.code}: ${error.message}` : error);
  process.exit(1);
});

const chasqui = await connect();
const queue = chasqui.queue(name);

const letters: BrowsedMessage[] = [];
let cursor: string | undefined;
do {
  const page = await queue.browse({ state: 'dead', ...(cursor === undefined ? {} : { cursor }) });
  letters.push(...page.messages);
  cursor = page.cursor;
} while (cursor !== undefined);

for (const letter of letters) {
  console.log(`${letter.id}: ${await repair(letter)}`);
}
console.log(`${letters.length} dead letters seen`);
await chasqui.close();

async function repair({ id, key, payload, reason, error }: BrowsedMessage): Promise<string> {
  const { amount, ...rest } = Object(payload) as { amount?: unknown };
  if (typeof amount === 'string' && Number.isFinite(Number(amount))) {
    // If this program dies before the delete, the next run sends the same dedup id, so the message
    // is stored once.
    await queue.send({
      payload: { ...rest, amount: Number(amount) },
      key,
      dedupId: `repaired-${id}`,
    });
    await queue.removeMessage(id);
    return 'repaired';
  }
  if (reason === 'attempts_exhausted') {
    await queue.redrive([id]);
    return 'tried again';
  }
  return `left as it is (${[reason, error].filter(Boolean).join(': ')})`;
}
