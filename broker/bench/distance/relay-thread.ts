// The program of a relay's thread. It sends its port when it listens.
//
// Requests pass at once, and each chunk of a response waits for the whole delay from its own
// arrival. Timers have steps of 1 ms, so the thread sleeps the last part of a delay itself. It
// sleeps in short naps, and serves the sockets between them.
import { type AddressInfo, connect, createServer } from 'node:net';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import type { RelayData } from './relay.ts';

const { port, delayMs, roundTrips } = workerData as RelayData;

/** A timer is trusted to fire this close to its time. */
const timerErrorMs = 1.5;
const napMs = 0.2;
const neverNotified = new Int32Array(new SharedArrayBuffer(4));

/** The deliveries of all connections, oldest first. */
let delivered = Promise.resolve();

function deliverLater(deliver: () => void): void {
  const dueAt = performance.now() + Atomics.load(delayMs, 0);
  delivered = delivered.then(() => sleepUntil(dueAt)).then(deliver);
}

async function sleepUntil(dueAt: number): Promise<void> {
  const leftMs = () => dueAt - performance.now();
  if (leftMs() > 1 + timerErrorMs) {
    await sleep(leftMs() - timerErrorMs);
  }
  while (leftMs() > napMs) {
    Atomics.wait(neverNotified, 0, 0, napMs);
    await nextTurn();
  }
  Atomics.wait(neverNotified, 0, 0, Math.max(0, leftMs()));
}

const relay = createServer({ noDelay: true }, (client) => {
  const server = connect({ host: '127.0.0.1', port, noDelay: true });
  /** The number of round trips that had ended when the last request came. */
  let tripsBefore = 0;

  client.on('data', () => (tripsBefore = Atomics.load(roundTrips, 0)));
  client.pipe(server);
  server.on('data', (response) => {
    const trips = tripsBefore + 1;
    deliverLater(() => {
      Atomics.store(roundTrips, 0, Math.max(trips, Atomics.load(roundTrips, 0)));
      client.write(response);
    });
  });

  client.on('error', () => {}).on('close', () => server.destroy());
  server.on('error', () => {}).on('close', () => deliverLater(() => client.end()));
});

relay.listen(0, '127.0.0.1', () => parentPort!.postMessage((relay.address() as AddressInfo).port));
