// One row of `topics` on one broker. Each stage has a time limit.
import { setTimeout as sleep } from 'node:timers/promises';
import { systemAfter, withinTime } from '../../runtime/time/clock.ts';
import type { Row } from '../harness/benchmark.ts';
import { Latency, measure } from '../harness/measure.ts';
import { keepSending, textPayload } from '../harness/traffic.ts';
import type { Send } from '../rivals/rival.ts';
import { sendAtRate } from '../steady/load.ts';
import { fallsBehind } from '../steady/result-table.ts';
import type { Route, TopicBroker } from './brokers.ts';

export interface Workload extends Route {
  readonly title: string;
  /** The messages that are published per second. */
  readonly perSecond: number;
}

/** The costs of one delivery, and the syncs of a node for one published message. */
export type RouteCosts = Row & { readonly syncs: number | undefined };

/** The time for starting a broker, and for creating a route and warming it up. */
const setUpSeconds = 90;
/** The time for the last deliveries, and for closing the clients. */
const graceSeconds = 5;

/** The deliveries of a route. Each payload begins with the time of its send. */
class Deliveries {
  latency = new Latency();
  /** The number of outstanding deliveries. */
  #missing = 0;
  #onComplete = () => {};

  /** Returns the payload for a message that is sent now to this many consumers. */
  expect(consumers: number): string {
    this.#missing += consumers;
    return `${performance.now()} ${textPayload}`.slice(0, textPayload.length);
  }

  add(payload: string): void {
    this.latency.add(Number.parseFloat(payload));
    if (--this.#missing === 0) {
      this.#onComplete();
    }
  }

  /** Resolves when no delivery is outstanding. */
  async complete(): Promise<void> {
    if (this.#missing > 0) {
      await new Promise<void>((resolve) => (this.#onComplete = resolve));
    }
  }
}

async function within<T>(seconds: number, problem: string, work: Promise<T>): Promise<T> {
  const result = await withinTime(systemAfter, seconds * 1_000, work);
  if (result === undefined) {
    throw new Error(problem);
  }
  return result;
}

export const setUpInTime = <T>(work: Promise<T>): Promise<T> =>
  within(setUpSeconds, `not set up in ${setUpSeconds} s`, work);

/** Measures a workload. Rejects if a client fails, or the broker cannot set it up or keep up. */
export async function measureRoute(
  broker: TopicBroker,
  workload: Workload,
  title: string,
  seconds: number,
): Promise<RouteCosts> {
  const { consumers, perSecond } = workload;
  const stack = new AsyncDisposableStack();
  const deliveries = new Deliveries();
  const { promise: failed, reject: onError } = Promise.withResolvers<never>();

  const setUp = async () => {
    const onMessage = (payload: string) => deliveries.add(payload);
    const send = await broker.open({ ...workload, stack, onMessage, onError });
    const deliverOne = () => send(deliveries.expect(consumers)).then(() => deliveries.complete());
    await deliverOne();
    await keepSending(deliverOne, { inFlight: 1, seconds: Math.min(seconds / 2, 10) });
    return send;
  };

  const run = async (send: Send) => {
    let sent = 0;
    const sendOne = () => {
      sent += 1;
      return send(deliveries.expect(consumers)).catch(onError);
    };
    deliveries.latency = new Latency();

    const syncsBefore = await broker.countSyncs?.();
    const row = await measure(broker, title, async () => {
      if (!(await sendAtRate(sendOne, perSecond, sleep(seconds * 1_000), new Latency()))) {
        throw new Error(fallsBehind);
      }
      await deliveries.complete();
      return { messages: sent * consumers, latency: deliveries.latency.percentiles() };
    });
    const syncsAfter = await broker.countSyncs?.();
    return { ...row, syncs: syncsAfter && (syncsAfter - syncsBefore!) / sent };
  };

  try {
    const send = await setUpInTime(Promise.race([setUp(), failed]));
    const runSeconds = seconds + 1 / perSecond + graceSeconds;
    return await within(runSeconds, fallsBehind, Promise.race([run(send), failed]));
  } finally {
    await withinTime(systemAfter, graceSeconds * 1_000, stack.disposeAsync().catch(onError));
  }
}
