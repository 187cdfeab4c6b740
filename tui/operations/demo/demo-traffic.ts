import type { Chasqui } from '../../client/client.ts';
import { ChasquiError } from '../../client/internal.ts';
import { abortableSleep } from './abortable-sleep.ts';
import { connectDevices } from './demo-devices.ts';
import { isMissingResource } from './demo-resources.ts';
import { type DemoLine, runScenario } from './demo-scenario.ts';
import {
  type DemoConsumer,
  demoConsumers,
  demoProducers,
  type InjectedFaults,
} from './demo-shop.ts';

interface TrafficOptions {
  /** The devices use REST without this address, or if they cannot connect to it. */
  readonly mqttAddress?: string | undefined;
  /** Gets each line of the scenario. */
  readonly onScenarioLine: (line: DemoLine) => void;
}

/**
 * Sends and receives demo messages until the signal aborts, and runs the scenario meanwhile.
 * Survives outages and deleted resources. Any other failure ends it.
 */
export async function runDemoTraffic(
  client: Chasqui,
  signal: AbortSignal,
  options: TrafficOptions,
): Promise<void> {
  await using mqtt = await connectDevices(client, options.mqttAddress, 'demo.sensors').catch(
    () => undefined,
  );
  const faults: InjectedFaults = { currency: 0, worker: 0 };
  const failed = new AbortController();
  const over = AbortSignal.any([signal, failed.signal]);
  const flows = [
    ...demoConsumers.map((demoConsumer) => () => consume(client, demoConsumer, faults, over)),
    ...demoProducers.map(
      ({ perSecond, send }) =>
        () =>
          produce((n) => send(client, n, mqtt), perSecond, over),
    ),
    () => runScenario(client, faults, options.onScenarioLine, over),
  ].map((flow) =>
    throughOutages(flow, over).catch((error: unknown) => {
      if (!isMissingResource(error) && !over.aborted) {
        failed.abort(error);
      }
    }),
  );
  await Promise.all(flows);
  // The flows also end if all their resources were deleted. Wait for the signal then.
  await abortableSleep(Number.POSITIVE_INFINITY, over);
  failed.signal.throwIfAborted();
}

/**
 * The delay before a failed demo producer or consumer restarts. It can be short, because the client
 * has already retried.
 */
const againMs = 1_000;

async function throughOutages(flow: () => Promise<void>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    try {
      return await flow();
    } catch (error) {
      if (!(error instanceof ChasquiError && error.retryable)) {
        throw error;
      }
      await abortableSleep(againMs, signal);
    }
  }
}

const headStartMs = 300;

/**
 * Sends at a rate that rises and falls like real traffic. The average is a quarter above
 * `perSecond`.
 */
async function produce(
  send: (n: number) => Promise<unknown>,
  perSecond: number,
  signal: AbortSignal,
): Promise<void> {
  // The consumers get a head start, so that no queue begins with the warning that it has none.
  await abortableSleep(headStartMs, signal);
  for (let n = 0; !signal.aborted; n += 1) {
    await send(n);
    await abortableSleep(
      (1_000 / perSecond) * (1 + 0.6 * Math.sin(performance.now() / 4_000 + perSecond)),
      signal,
    );
  }
}

async function consume(
  client: Chasqui,
  demoConsumer: DemoConsumer,
  faults: InjectedFaults,
  signal: AbortSignal,
): Promise<void> {
  const { kind, name, consumer, workMs, check } = demoConsumer;
  const group = kind === 'queue' ? client.queue(name) : client.subscription(name);
  await group.work(
    async (message) => {
      await abortableSleep(workMs, signal);
      check?.(message.text(), faults);
    },
    { concurrency: 2, consumer, signal, onError: () => {} },
  );
}
