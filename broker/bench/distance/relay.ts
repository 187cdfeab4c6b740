import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { extname, join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { keepSending } from '../harness/traffic.ts';
import { payload } from '../steady/load.ts';

/** The server's port, and two numbers that a relay shares with its thread. */
export interface RelayData {
  readonly port: number;
  readonly delayMs: Int32Array;
  readonly roundTrips: Int32Array;
}

/** A TCP relay on loopback that makes a server seem far away. It runs in its own thread. */
export interface Relay extends AsyncDisposable {
  readonly port: number;
  /** The address as `HOST:PORT`. */
  readonly host: string;
  /** Sets the whole milliseconds that each round trip takes longer. A new relay adds none. */
  delay(ms: number): void;
  /** Returns the round trips in a row so far. Requests that overlap count as one. */
  roundTrips(): number;
}

const program = join(import.meta.dirname, `relay-thread${extname(import.meta.filename)}`);

/** Starts a relay in front of a port on loopback. */
export async function startRelay(serverPort: number): Promise<Relay> {
  const delayMs = new Int32Array(new SharedArrayBuffer(4));
  const roundTrips = new Int32Array(new SharedArrayBuffer(4));
  const workerData: RelayData = { port: serverPort, delayMs, roundTrips };
  const thread = new Worker(program, { workerData });
  const [port] = await once(thread, 'message');

  return {
    port,
    host: `127.0.0.1:${port}`,
    delay: (ms) => void Atomics.store(delayMs, 0, ms),
    roundTrips: () => Atomics.load(roundTrips, 0),
    [Symbol.asyncDispose]: async () => void (await thread.terminate()),
  };
}

/** Runs `body` with a relay in front of an echo server, and a socket that is connected to it. */
export async function withEcho<T>(
  body: (socket: ReturnType<typeof connect>, relay: Relay) => Promise<T>,
): Promise<T> {
  await using server = createServer({ noDelay: true }, (one) =>
    one.on('error', () => {}).pipe(one),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  await using relay = await startRelay((server.address() as AddressInfo).port);

  const socket = connect({ host: '127.0.0.1', port: relay.port, noDelay: true });
  try {
    return await body(socket, relay);
  } finally {
    socket.destroy();
  }
}

/** Measures the median time of an echo through a relay, in ms. */
export function timeEcho(delayMs: number, seconds: number): Promise<number> {
  return withEcho(async (socket, relay) => {
    const echo = () => {
      socket.write(payload);
      return once(socket, 'data');
    };
    relay.delay(delayMs);
    return (await keepSending(echo, { inFlight: 1, seconds })).latency.p50Ms!;
  });
}
