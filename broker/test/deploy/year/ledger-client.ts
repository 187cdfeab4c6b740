// The SDK program of ledger.ts. It runs in the laptop's network, and prints lines of JSON.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '../../../../tui/client/client.ts';
import { payloadOf } from '../../faults/storm-ledger.ts';

interface Connection {
  readonly nodes: readonly string[];
  readonly ca: string;
  readonly token: string;
  readonly queues: readonly string[];
}

export type Task =
  /** Sends numbered messages to each queue until the input closes. */
  | { readonly kind: 'send'; readonly firstNumber: number; readonly pauseMs: number }
  /** Lists all messages, and then receives and acks the first ones of each queue. */
  | { readonly kind: 'audit' };

export type Order = Connection & Task;

export type Report =
  | { readonly kind: 'confirmed'; readonly n: number; readonly id: string }
  | { readonly kind: 'failed'; readonly n: number; readonly error: string }
  | { readonly kind: 'stored'; readonly id: string; readonly payload: unknown }
  | { readonly kind: 'acked'; readonly n: number };

const order: Order = JSON.parse(process.env.LEDGER_ORDER!);
const { nodes, ca, token, queues } = order;
await using client = await connect({ nodes, ca, token });

const report = (line: Report) => console.log(JSON.stringify(line));

async function send(firstNumber: number, pauseMs: number): Promise<void> {
  let nextNumber = firstNumber;
  process.stdin.resume();

  const sendTo = async (queue: string) => {
    while (!process.stdin.readableEnded) {
      const n = nextNumber++;
      try {
        const { id } = await client.queue(queue).send({ payload: payloadOf(n) });
        report({ kind: 'confirmed', n, id });
      } catch (error) {
        report({ kind: 'failed', n, error: String(error) });
      }
      await sleep(pauseMs);
    }
  };
  await Promise.all(queues.map(sendTo));
}

async function audit(name: string): Promise<void> {
  const queue = client.queue<{ n: number }>(name);
  for await (const { id, payload } of queue.search('')) {
    report({ kind: 'stored', id, payload });
  }

  for (const message of await queue.receiveBatch({ max: 2, waitMs: 0 })) {
    await message.ack();
    report({ kind: 'acked', n: message.json().n });
  }
}

if (order.kind === 'send') {
  await send(order.firstNumber, order.pauseMs);
} else {
  await Promise.all(queues.map(audit));
}
