import type { Chasqui } from '../../client/client.ts';
import { ChasquiError, Reject, sleep } from '../../client/internal.ts';
import { connectDevices } from './demo-devices.ts';
import { isMissing } from './demo-resources.ts';

const customers = ['Ada Lovelace', 'Grace Hopper', 'Mary Jackson', 'Radia Perlman'] as const;
const steps = ['created', 'paid', 'shipped'] as const;

const currencyOf = (n: number): string => (n % 23 === 11 ? 'JPY' : n % 5 < 3 ? 'EUR' : 'USD');

const order = (n: number) => ({
  payload: { order: 1000 + n, customer: customers[n % 4]!, total: (n * 37) % 900, currency: currencyOf(n) },
  key: `customer-${n % 4}`,
});

/** A number that swings slowly around `middle`, with one decimal. */
const wave = (n: number, middle: number, swing: number): number =>
  Math.round(10 * (middle + swing * Math.sin(n / 40 + middle))) / 10;
const climate = (celsius: number) => (n: number) => ({ temperature: wave(n, celsius, 2), humidity: wave(n, 50, 8) });

/** The demo's devices: the path of each one's address, and its nth report. */
const devices = Object.entries<(n: number) => unknown>({
  'kitchen/climate': climate(22),
  'kitchen/fridge': (n) => ({ watts: wave(3 * n, 80, 60), door: n % 5 === 0 ? 'open' : 'closed' }),
  'cellar/climate': climate(12),
  'attic/climate': climate(27),
  'roof/solar': (n) => ({ watts: wave(n, 2_400, 900), volts: wave(2 * n, 230, 3) }),
  'roof/wind': (n) => ({ speed: wave(4 * n, 14, 9), direction: 'SW' }),
  'cellar/alarm': (n) => ({ water: n % 4 === 0 }),
});

/** Whether the demo's incident is under way, this long after its start. */
const isIncident = (ms: number): boolean => ms % 90_000 >= 15_000 && ms % 90_000 < 35_000;

interface TrafficSource {
  readonly perSecond: number;
  readonly send: (client: Chasqui, n: number, mqtt?: Awaited<ReturnType<typeof connectDevices>>) => Promise<unknown>;
}

const sources: readonly TrafficSource[] = [
  {
    perSecond: 12,
    send: (client, n) => client.queue('demo.orders').send(n % 50 === 0 ? { ...order(n), delayMs: 60_000 } : order(n)),
  },
  {
    perSecond: 3,
    send: (client, n) => client.queue('demo.mail').send({ payload: { to: customers[n % 4]! } }),
  },
  {
    perSecond: 18,
    send: (client, n) =>
      client.queue('demo.thumbnails').send({ payload: { file: `picture-${n}.jpeg`, width: 160 << (n % 3) } }),
  },
  { perSecond: 4, send: (client, n) => client.queue('demo.payments').send(order(n)) },
  {
    perSecond: 2,
    send: (client, n) => client.queue('demo.accounts').send({ key: `acct-${n % 5}`, payload: { add: (n * 37) % 90 } }),
  },
  {
    perSecond: 10,
    send: (client, n) => client.topic('demo.shop').publish(`${n % 3 ? 'eu' : 'us'}/${steps[n % 3]}`, order(n)),
  },
  {
    perSecond: 5,
    send: async (client, n, mqtt) => {
      const [path, report] = devices[n % devices.length]!;
      if (!mqtt?.publish(path, report(n)))
        await client.topic('demo.sensors').publish(path, { payload: report(n), retain: true });
    },
  },
];

/** A demo consumer: its time per message, and how often it fails. */
interface Sink {
  readonly kind: 'queue' | 'subscription';
  readonly name: string;
  readonly workMs: number;
  readonly consumer?: string;
  /** The error with which a broken worker fails every job. */
  readonly fault?: string;
  readonly rejectedCurrency?: string;
  /** The periods of failures by chance. They are primes, so they do not follow the cycle of a payload's field. */
  readonly failsEach?: number;
  readonly isRejectedEach?: number;
  /** The error during the incident. With a key, only the messages of that key fail. */
  readonly incident?: { readonly error: string; readonly key?: string };
}

const sinks: readonly Sink[] = [
  { kind: 'queue', name: 'demo.orders', workMs: 100, rejectedCurrency: 'JPY', failsEach: 29, isRejectedEach: 101 },
  { kind: 'queue', name: 'demo.mail', workMs: 400, consumer: 'mailer-1' },
  { kind: 'queue', name: 'demo.mail', workMs: 400, consumer: 'mailer-2' },
  { kind: 'queue', name: 'demo.mail', workMs: 400, consumer: 'mailer-3', fault: 'EROFS, read-only file system' },
  { kind: 'queue', name: 'demo.thumbnails', workMs: 65 },
  { kind: 'queue', name: 'demo.payments', workMs: 60, incident: { error: 'database is down' } },
  { kind: 'queue', name: 'demo.accounts', workMs: 60, incident: { error: 'account is locked', key: 'acct-2' } },
  { kind: 'subscription', name: 'demo.invoicing', workMs: 300, isRejectedEach: 41 },
  { kind: 'subscription', name: 'demo.alarms', workMs: 1_500 },
];

/**
 * Sends and receives demo messages until the signal aborts. Survives outages and deleted resources. Any other failure
 * ends it. The devices use REST if they have no MQTT address, or cannot connect to it.
 */
export async function runTraffic(client: Chasqui, signal: AbortSignal, mqttAddress?: string): Promise<void> {
  const startedAt = Date.now();
  await using mqtt = await connectDevices(client, mqttAddress, 'demo.sensors').catch(() => undefined);
  const failed = new AbortController();
  const over = AbortSignal.any([signal, failed.signal]);
  const flows = [
    ...sources.map(
      ({ perSecond, send }) =>
        () =>
          produce((n) => send(client, n, mqtt), perSecond, over),
    ),
    ...sinks.map((sink) => () => consume(client, sink, startedAt, over)),
  ].map((flow) =>
    throughOutages(flow, over).catch((error: unknown) => {
      if (!isMissing(error) && !over.aborted) failed.abort(error);
    }),
  );
  await Promise.all(flows);
  // The flows also end if all their resources were deleted. Wait for the signal then.
  await pause(Number.POSITIVE_INFINITY, over);
  failed.signal.throwIfAborted();
}

/**
 * Pause before a failed demo producer or consumer restarts. It can be short, because the client has already retried.
 */
const againMs = 1_000;

async function throughOutages(flow: () => Promise<void>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      return await flow();
    } catch (error) {
      if (!(error instanceof ChasquiError && error.retryable)) throw error;
      await pause(againMs, signal);
    }
  }
}

/** The concurrency of each demo consumer. */
const workers = 2;

/** Sends at a rate that rises and falls like real traffic. The average is a quarter above `perSecond`. */
async function produce(send: (n: number) => Promise<unknown>, perSecond: number, signal: AbortSignal): Promise<void> {
  for (let n = 0; !signal.aborted; n += 1) {
    await send(n);
    await pause((1_000 / perSecond) * (1 + 0.6 * Math.sin(performance.now() / 4_000 + perSecond)), signal);
  }
}

async function consume(client: Chasqui, sink: Sink, startedAt: number, signal: AbortSignal): Promise<void> {
  const {
    kind,
    name,
    workMs,
    consumer = 'demo',
    fault,
    rejectedCurrency,
    failsEach = 0,
    isRejectedEach = 0,
    incident,
  } = sink;
  let handled = 0;
  const group = kind === 'queue' ? client.queue(name) : client.subscription(name);
  await group.work(
    async (message) => {
      const { key } = message;
      handled += 1;
      await pause(workMs, signal);
      if (fault) throw new Error(fault);
      if (rejectedCurrency && (message.json() as { currency?: string }).currency === rejectedCurrency)
        throw new Reject('amount is not valid');
      if (incident && isIncident(Date.now() - startedAt) && (incident.key ?? key) === key)
        throw new Error(incident.error);
      if (isRejectedEach > 0 && handled % isRejectedEach === 0) throw new Reject('card declined');
      if (failsEach > 0 && handled % failsEach === 0) throw new Error('the till does not answer');
    },
    { concurrency: workers, consumer, signal, onError: () => {} },
  );
}

/** Sleeps, and returns early when the signal aborts. */
async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await sleep(ms, signal).catch(() => {});
}
