// The thread of a neighbour: sends at fixed times, whether or not earlier sends have a response.
import { parentPort, workerData } from 'node:worker_threads';
import { connect } from '../../../tui/client/client.ts';
import type { NeighbourPlan, TimedSend } from './neighbour.ts';
import { longPatienceMs } from './wait-until.ts';

const { nodes, token, queue, everyMs } = workerData as NeighbourPlan;
const client = await connect({ nodes: [...nodes], token, timeoutMs: longPatienceMs });
const sends: Promise<TimedSend>[] = [];
const now = () => performance.timeOrigin + performance.now();
let nextAt = now();

/** `at` is when the send was due: a send that waits for an earlier one counts that wait. */
async function send(at: number): Promise<TimedSend> {
  const isConfirmed = await client
    .queue(queue)
    .send({ payload: 'a small message' })
    .then(
      () => true,
      () => false,
    );
  return { at, ms: now() - at, isConfirmed };
}

await client.queue(queue).send({ payload: 'the first message opens the connection' });
nextAt = now();
const timer = setInterval(
  () => {
    for (; nextAt <= now(); nextAt += everyMs) {
      sends.push(send(nextAt));
    }
  },
  Math.min(everyMs, 5),
);
parentPort!.once('message', async () => {
  clearInterval(timer);
  parentPort!.postMessage(await Promise.all(sends));
  await client.close();
});
parentPort!.postMessage('sending');
