// The rows of `steady` in which the queues stay empty. The brokers take turns.
import { setTimeout as sleep } from 'node:timers/promises';
import { sumOf } from '../../../proto/shared/sum.ts';
import { queue } from '../bench-broker.ts';
import type { Row, Scale } from '../harness/benchmark.ts';
import { Latency, measure, median, readKilobytes, type WorkResult } from '../harness/measure.ts';
import { short, whole } from '../harness/report.ts';
import { inFlight, keepSending } from '../harness/traffic.ts';
import type { Calls } from '../rivals/rival.ts';
import { type Contender, connectTo } from './contenders.ts';
import { payload, payloadOf, sendAtRate, withWorker } from './load.ts';
import { fallsBehind, latencyText, type ResultTable } from './result-table.ts';

/** Messages per second. */
export const usualRate = 2_000;

/** A broker with a connected client. */
interface Side extends Contender {
  readonly calls: Calls;
}

interface Run {
  readonly sides: readonly Side[];
  readonly scale: Scale;
  readonly results: ResultTable;
}

/** The memory of a broker's processes. */
export function megabytesOf({ processes }: Contender): number {
  return sumOf(processes, ({ pid }) => readKilobytes(pid)) / 1_000;
}

export async function measureRates(
  contenders: readonly Contender[],
  scale: Scale,
  results: ResultTable,
): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const sides: Side[] = [];
  for (const one of contenders) {
    sides.push({ ...one, calls: stack.use(await connectTo(one.address, queue)) });
  }
  const run = { sides, scale, results };
  for (const side of sides) {
    await warmUp(side, scale);
    await measureMemory(run, side);
  }
  await measureLatency(run, usualRate, 0);
  await measureLatency(run, usualRate, 2);
  await measureLatency(run, usualRate, 10);
  await measureLatency(run, 10_000, 0);
  await measureTrickle(run);
  await measureSingleJobs(run);
  await measureLargeJobs(run, 64);
  await measureLargeJobs(run, 1_024);
  await measureLargeWorker(run);
}

/**
 * Sends enough to compile the code. Chasqui gets more, because it prunes only when its history is
 * full.
 */
async function warmUp({ name, address, calls }: Side, scale: Scale): Promise<void> {
  scale.logProgress(`warming up ${name}`);
  const messages = scale.warmUp * (address.client === 'chasqui' ? 1.4 : 0.2);
  const seconds = messages / usualRate;
  await withWorker(calls, (send) =>
    sendAtRate(send, usualRate, sleep(seconds * 1_000), new Latency()),
  );
}

/** Measures memory and garbage in one long run, because a node tidies up when it is idle. */
async function measureMemory({ scale, results }: Run, side: Side): Promise<void> {
  const rate = `${whole(usualRate)}/s`;
  const title = `${rate}: memory, MB`;
  if (!results.wants(title, side)) {
    return;
  }

  const seconds = 20 * scale.seconds;
  const samples: number[] = [];
  using _sampler = setInterval(() => samples.push(megabytesOf(side)), 100);
  const work = () =>
    withWorker(side.calls, (send) =>
      sendAtRate(send, usualRate, sleep(seconds * 1_000), new Latency()),
    );
  const garbage = await (side.garbage?.during(side.processes[0]!.pid, work) ?? work());
  results.set(title, side, whole(median(samples)));

  if (typeof garbage === 'object') {
    const oldBytes = garbage.oldBytes / (usualRate * seconds);
    results.set(`${rate}: full collections in ${seconds} s`, side, `${garbage.fullCollections}`);
    results.set(`${rate}: bytes into the old generation, per job`, side, whole(oldBytes));
  }
}

/** Runs `runSide` for each side that `--only` asks for, round after round. */
async function runAlternately(
  run: Run,
  title: string,
  rounds: number,
  runSide: (side: Side) => Promise<void>,
): Promise<void> {
  const sides = run.sides.filter((side) => run.results.wants(title, side));
  if (sides.length > 0) {
    run.scale.logProgress(title);
  }
  for (let round = 0; round < rounds; round++) {
    // Every other round is reversed, because a broker that still tidies up slows down the next one.
    for (const side of round % 2 === 0 ? sides : sides.toReversed()) {
      await runSide(side);
    }
  }
}

/**
 * Measures the time until a send is confirmed. The percentiles are those of all rounds together.
 */
async function measureLatency(run: Run, perSecond: number, syncMs: number): Promise<void> {
  const { sides, scale, results } = run;
  const title = `${whole(perSecond)}/s${syncMs > 0 ? `, syncs ${syncMs} ms slower` : ''}: p50 / p99 ms`;
  const latencies = new Map(sides.map((side) => [side, new Latency()]));
  await runAlternately(run, title, scale.peerRounds, async (side) => {
    const latency = latencies.get(side);
    if (latency === undefined) {
      return;
    }
    side.disk.delay(syncMs);
    await measure(side, title, async () => {
      const hasKeptUp = await withWorker(side.calls, (send) =>
        sendAtRate(send, perSecond, sleep(scale.seconds * 1_000), latency),
      );
      results.set(title, side, hasKeptUp ? latencyText(latency) : fallsBehind);
      if (!hasKeptUp) {
        latencies.delete(side);
      }
      return { messages: perSecond * scale.seconds };
    });
    side.disk.heal();
  });
}

/** Measures all brokers at once, because they are nearly idle. */
async function measureTrickle({ sides, scale, results }: Run): Promise<void> {
  const title = '10/s: % of a core';
  const perSecond = 10;
  const trickle = (side: Side, seconds: number) =>
    withWorker(side.calls, (send) =>
      sendAtRate(send, perSecond, sleep(seconds * 1_000), new Latency()),
    );
  const percentOf = ({ nodeMicros: { main, writer, others } }: Row) =>
    ((main + writer + others) * perSecond) / 10_000;
  const measureOne = async (side: Side) => {
    // The broker first ends its work on the earlier rows.
    await trickle(side, 4 * scale.seconds);
    const seconds = 4 * scale.seconds;
    const row = await measure(side, title, () =>
      trickle(side, seconds).then(() => ({ messages: perSecond * seconds })),
    );
    results.set(title, side, short(percentOf(row)));
  };
  await Promise.all(sides.filter((side) => results.wants(title, side)).map(measureOne));
}

/** Lets a worker without a prefetch do `messages` waiting jobs. */
async function workOff(calls: Calls, messages: number, concurrency: number): Promise<WorkResult> {
  const done = Promise.withResolvers<void>();
  let left = messages;
  const handle = () => --left === 0 && done.resolve();
  const stop = await calls.work!({ concurrency, prefetch: 0, handle });
  await done.promise;
  await stop();
  return { messages };
}

function measureSingleJobs(run: Run): Promise<void> {
  const title = 'one job at a time, syncs 10 ms slower: jobs/s';
  return runAlternately(run, title, 1, async (side) => {
    const { calls, disk } = side;
    const messages = Math.ceil(100 * run.scale.seconds);
    await keepSending(() => calls.send(payload), { inFlight, messages });

    disk.delay(10);
    const { perSecond } = await measure(side, title, () => workOff(calls, messages, 1));
    disk.heal();
    run.results.set(title, side, whole(perSecond));
  });
}

/** Runs jobs from their send to their ack, with 20 sends in flight. */
export function runLargeJobs(calls: Calls, large: string, seconds: number): Promise<WorkResult> {
  const plan = { inFlight: 20, seconds };
  const worker = { concurrency: plan.inFlight, prefetch: 0 };
  return withWorker(calls, (send) => keepSending(() => send(large), plan), worker);
}

function measureLargeJobs(run: Run, kibibytes: number): Promise<void> {
  const title = `messages of ${whole(kibibytes)} KiB: jobs/s`;
  const large = payloadOf(kibibytes);
  return runAlternately(run, title, 1, async (side) => {
    const sendAndWork = () => runLargeJobs(side.calls, large, run.scale.seconds);
    run.results.set(title, side, whole((await measure(side, title, sendAndWork)).perSecond));
  });
}

/** Measures the CPU time of a worker whose large jobs were sent before. */
function measureLargeWorker(run: Run): Promise<void> {
  const title = "messages of 1,024 KiB: ms of the worker's CPU per job";
  const large = payloadOf(1_024);
  const messages = Math.ceil(40 * run.scale.seconds);
  const times = new Map(run.sides.map((side) => [side, [] as number[]]));
  return runAlternately(run, title, run.scale.peerRounds, async (side) => {
    await keepSending(() => side.calls.send(large), { inFlight: 20, messages });

    const { clientMicros } = await measure(side, title, () => workOff(side.calls, messages, 20));
    times.get(side)!.push(clientMicros / 1_000);
    run.results.set(title, side, short(median(times.get(side)!)));
  });
}
