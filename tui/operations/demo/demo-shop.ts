// The shop of the demo: what it sends, and who handles that. All is healthy until the story injects
// a fault.
import type { Chasqui } from '../../client/client.ts';
import { Reject } from '../../client/internal.ts';
import type { connectDevices } from './demo-devices.ts';

/** The number of jobs that each fault has yet to fail. */
export type InjectedFaults = Record<'currency' | 'worker', number>;

export const floodingCustomer = 'Megacorp';
export const unhealthyWorker = 'mailer-3';

const customers = ['Ada Lovelace', 'Grace Hopper', 'Mary Jackson', 'Radia Perlman'] as const;
const currencies = ['EUR', 'JPY', 'USD'] as const;
const steps = ['created', 'paid', 'shipped'] as const;

const order = (n: number) => ({
  payload: {
    order: 1000 + n,
    customer: customers[n % 4]!,
    total: (n * 37) % 900,
    currency: currencies[n % 3]!,
  },
  key: `customer-${n % 4}`,
});

export const pictureJob = (n: number, customer: string = customers[n % 4]!) => ({
  payload: { customer, file: `picture-${1000 + n}.jpeg`, width: 160 << (n % 3) },
});

/** A number that swings slowly around `middle`, with one decimal. */
const wave = (n: number, middle: number, swing: number): number =>
  Math.round(10 * (middle + swing * Math.sin(n / 40 + middle))) / 10;
const climate = (celsius: number) => (n: number) => ({
  temperature: wave(n, celsius, 2),
  humidity: wave(n, 50, 8),
});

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

interface DemoProducer {
  readonly perSecond: number;
  readonly send: (
    client: Chasqui,
    n: number,
    mqtt?: Awaited<ReturnType<typeof connectDevices>>,
  ) => Promise<unknown>;
}

export const demoProducers: readonly DemoProducer[] = [
  { perSecond: 5, send: (client, n) => client.queue('demo.orders').send(order(n)) },
  {
    perSecond: 5,
    send: (client, n) => client.queue('demo.mail').send({ payload: { to: customers[n % 4]! } }),
  },
  { perSecond: 3, send: (client, n) => client.queue('demo.thumbnails').send(pictureJob(n)) },
  { perSecond: 1, send: (client, n) => client.queue('demo.payments').send(order(n)) },
  {
    perSecond: 1,
    send: (client, n) =>
      client.queue('demo.accounts').send({ key: `acct-${n % 5}`, payload: { add: (n * 37) % 90 } }),
  },
  {
    perSecond: 2,
    send: (client, n) =>
      client.topic('demo.shop').publish(`${n % 3 ? 'eu' : 'us'}/${steps[n % 3]}`, order(n)),
  },
  {
    perSecond: 3,
    send: async (client, n, mqtt) => {
      const [path, report] = devices[n % devices.length]!;
      if (!mqtt?.publish(path, report(n))) {
        await client.topic('demo.sensors').publish(path, { payload: report(n), retain: true });
      }
    },
  },
];

/** A consumer, which handles two messages at a time. */
export interface DemoConsumer {
  readonly kind: 'queue' | 'subscription';
  readonly name: string;
  readonly consumer: string;
  readonly workMs: number;
  /** Throws if a fault makes this job fail. */
  readonly check?: (payload: string, faults: InjectedFaults) => void;
}

function rejectYen(payload: string, faults: InjectedFaults): void {
  if (faults.currency === 0 || !payload.includes('"JPY"')) {
    return;
  }
  faults.currency -= 1;
  throw new Reject('amount is not valid');
}

function failOnDisk(_payload: string, faults: InjectedFaults): void {
  if (faults.worker === 0) {
    return;
  }
  faults.worker -= 1;
  throw new Reject('EROFS, read-only file system');
}

export const demoConsumers: readonly DemoConsumer[] = [
  { kind: 'queue', name: 'demo.orders', consumer: 'checkout', workMs: 60, check: rejectYen },
  { kind: 'queue', name: 'demo.mail', consumer: 'mailer-1', workMs: 200 },
  { kind: 'queue', name: 'demo.mail', consumer: 'mailer-2', workMs: 200 },
  { kind: 'queue', name: 'demo.mail', consumer: unhealthyWorker, workMs: 200, check: failOnDisk },
  { kind: 'queue', name: 'demo.thumbnails', consumer: 'resizer', workMs: 250 },
  { kind: 'queue', name: 'demo.payments', consumer: 'billing', workMs: 60 },
  { kind: 'queue', name: 'demo.accounts', consumer: 'ledger', workMs: 60 },
  { kind: 'subscription', name: 'demo.invoicing', consumer: 'billing', workMs: 300 },
  { kind: 'subscription', name: 'demo.dashboard', consumer: 'dashboard', workMs: 60 },
  { kind: 'subscription', name: 'demo.alarms', consumer: 'pager', workMs: 300 },
];
