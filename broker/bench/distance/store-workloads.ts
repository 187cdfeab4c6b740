// The work that each program does with its store at several distances.
import { setTimeout as sleep } from 'node:timers/promises';
import { queue } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import { Latency, median } from '../harness/measure.ts';
import { inFlight, keepSending } from '../harness/traffic.ts';
import type { Calls } from '../rivals/rival.ts';
import { payload, sendAtRate, usualWorker, withWorker } from '../steady/load.ts';
import { fallsBehind, latencyText } from '../steady/result-table.ts';
import { fill, type Program, type Side, sendAndWork } from './compared-programs.ts';
import type { Relay } from './relay.ts';
import { fewRounds, type Measurement } from './results.ts';

/** A side and the relay in front of its database. SQLite has none. */
export type RelayedSide = Side & { readonly relay: Relay | undefined };

/** Runs the workload once. Returns the measurements of all runs so far. */
export type MeasuredRun = () => Promise<Measurement[]>;

export interface StoreWorkload {
  readonly title: string;
  readonly delaysMs: readonly number[];
  readonly kinds: readonly Program['kind'][];
  rounds(scale: Scale): number;
  /** Sets up a side's runs at one distance. The relay adds no delay yet. */
  plan(side: RelayedSide, scale: Scale, delayMs: number): Promise<MeasuredRun>;
  /** Runs once for each side, after `plan` and before the first run. */
  prepare?(side: Side, scale: Scale): Promise<unknown>;
}

function latencyMeasurement(latency: Latency): Measurement {
  return { unit: 'p50 / p99 ms', value: latency.percentiles().p50Ms!, text: latencyText(latency) };
}

/** The jobs in a backlog for each of `--seconds`, by distance. A run then takes a few seconds. */
const backlogSizes = new Map([
  [0, 3_000],
  [1, 2_000],
  [10, 1_000],
]);

/** Measures a worker with an empty handler, from its start to its last job. */
async function workOff(calls: Calls, jobs: number, relay: Relay | undefined) {
  const done = Promise.withResolvers<void>();
  let left = jobs;
  const stop = await calls.work!({ ...usualWorker, handle: () => --left === 0 && done.resolve() });
  const since = performance.now();
  const tripsBefore = relay?.roundTrips() ?? 0;

  await done.promise;
  const perSecond = (jobs * 1_000) / (performance.now() - since);
  const perTrip = relay && jobs / (relay.roundTrips() - tripsBefore);

  await stop();
  return { perSecond, perTrip };
}

/** Each run has its own queue, so that no run profits from what another has read ahead. */
const backlog: StoreWorkload = {
  title: 'a backlog',
  delaysMs: [...backlogSizes.keys()],
  kinds: ['node', 'library'],
  rounds: fewRounds,
  async plan(side, scale, delayMs) {
    const queues: { calls: Calls; jobs: number }[] = [];
    while (queues.length < fewRounds(scale)) {
      const calls = await side.open(`backlog-${delayMs}-${queues.length}`);
      const share = calls.backlogShare ?? 1;
      const jobs = Math.ceil(backlogSizes.get(delayMs)! * scale.seconds * share);
      await fill(calls, jobs);
      queues.push({ calls, jobs });
    }

    const runs: Awaited<ReturnType<typeof workOff>>[] = [];
    return async () => {
      const { calls, jobs } = queues.shift()!;
      runs.push(await workOff(calls, jobs, side.relay));

      const { perSecond, perTrip } = median(runs, (run) => run.perSecond);
      const rate = { unit: 'jobs/s', value: perSecond };
      return delayMs === 0 ? [rate] : [rate, { unit: 'jobs per round trip', value: perTrip! }];
    };
  },
  prepare: (side) => side.restart!(),
};

function sendAtFixedRate(calls: Calls, { seconds }: Scale, latency: Latency): Promise<boolean> {
  return withWorker(calls, (send) => sendAtRate(send, 2_000, sleep(seconds * 500), latency));
}

const fixedRate: StoreWorkload = {
  title: '2,000 sends per second',
  delaysMs: [0, 10],
  kinds: ['node'],
  rounds: fewRounds,
  async plan(side, scale) {
    const calls = await side.open(queue);
    const latency = new Latency();
    let hasKeptUp = true;
    return async () => {
      hasKeptUp &&= await sendAtFixedRate(calls, scale, latency);
      return [{ ...latencyMeasurement(latency), ...(!hasKeptUp && { text: fallsBehind }) }];
    };
  },
  /** Fills the history, because a node prunes only then. */
  async prepare(side, scale) {
    const calls = await side.open(queue);
    await sendAndWork(calls, scale.warmUp * 1.4);
    await sendAtFixedRate(calls, scale, new Latency());
  },
};

const manySends: StoreWorkload = {
  title: `${inFlight} sends in flight`,
  delaysMs: [0, 10],
  kinds: ['node'],
  rounds: fewRounds,
  async plan(side, scale) {
    const calls = await side.open('many');
    const messages = Math.ceil(2_500 * scale.seconds);
    const rates: number[] = [];
    return async () => {
      const since = performance.now();
      await keepSending(() => calls.send(payload), { inFlight, messages });
      rates.push((messages * 1_000) / (performance.now() - since));
      return [{ unit: 'sends/s', value: median(rates) }];
    };
  },
};

const oneSend: StoreWorkload = {
  title: 'one send',
  delaysMs: [0, 1, 10, 60],
  kinds: ['node', 'library', 'insert'],
  rounds: ({ peerRounds }) => peerRounds,
  async plan(side, scale) {
    const calls = await side.open('single');
    const latency = new Latency();
    const send = async () => {
      const since = performance.now();
      await calls.send(payload);
      latency.add(since);
    };
    return async () => {
      await keepSending(send, { inFlight: 1, seconds: scale.seconds / 16 });
      return [latencyMeasurement(latency)];
    };
  },
  async prepare(side, scale) {
    const calls = await side.open('single');
    await keepSending(() => calls.send(payload), { inFlight: 1, messages: scale.warmUp / 100 });
  },
};

/** The workloads that leave messages in their queues come last. */
export const storeWorkloads = [backlog, fixedRate, manySends, oneSend];
