import { setTimeout as sleep } from 'node:timers/promises';
import { queue } from '../bench-broker.ts';
import { Latency, measure, median, sumTimes } from '../harness/measure.ts';
import { whole } from '../harness/report.ts';
import { inFlight, keepSending, textPayload } from '../harness/traffic.ts';
import type { Send } from '../rivals/rival.ts';
import { producerCount } from '../rivals/workloads.ts';
import { measureNeighbour, prepareBacklogWork } from '../steady/beside-backlog.ts';
import { connectTo } from '../steady/contenders.ts';
import { payloadOf, sendAtRate, withWorker } from '../steady/load.ts';
import { megabytesOf, runLargeJobs, usualRate } from '../steady/rate-rows.ts';
import type { Case, Side } from './case.ts';

const steadyJobs: Case = {
  title: `${whole(usualRate)} jobs per second`,
  metrics: [
    { name: 'median, ms', atMost: 1 },
    { name: 'p99, ms', atMost: 1.5 },
    { name: 'CPU time, µs', atMost: 1 },
    { name: 'memory, MB', atMost: 1.6 },
  ],
  async run(side, title, { seconds }) {
    const megabytes = [megabytesOf(side)];
    using _sampler = setInterval(() => megabytes.push(megabytesOf(side)), 250);

    const latency = new Latency();
    const { nodeMicros } = await measure(side, title, async () => {
      await withWorker(side.calls, (send) =>
        sendAtRate(send, usualRate, sleep(1_000 * seconds), latency),
      );
      return { messages: usualRate * seconds };
    });

    const { p50Ms, p99Ms } = latency.percentiles();
    return [p50Ms!, p99Ms!, sumTimes(nodeMicros), median(megabytes)];
  },
};

/** Keeps one send of `payload` in flight for each of `lanes`, and empties the queue afterwards. */
async function measureSends(
  side: Side,
  { title, seconds }: { readonly title: string; readonly seconds: number },
  lanes: readonly Send[],
  payload = textPayload,
) {
  const plan = { inFlight: lanes.length, seconds: seconds / 4 };
  const row = await measure(side, title, () =>
    keepSending((_index, lane) => lanes[lane]!(payload), plan),
  );
  await side.calls.purge!();
  return row;
}

const lanesOf = ({ calls }: Side, count: number): Send[] => Array(count).fill(calls.send);

const loneSend: Case = {
  title: 'a lone send',
  metrics: [{ name: 'median, ms', atMost: 1.1 }],
  async run(side, title, { seconds }) {
    return [(await measureSends(side, { title, seconds }, lanesOf(side, 1))).p50Ms!];
  },
};

const manyClients: Case = {
  title: `${producerCount} clients`,
  metrics: [{ name: 'sends per second', atLeast: 1.1 }],
  warmUpRounds: 2,
  async run(side, title, { seconds }) {
    await using stack = new AsyncDisposableStack();
    const lanes: Send[] = [];
    while (lanes.length < producerCount) {
      lanes.push(stack.use(await connectTo(side.address, queue)).send);
    }

    // The first sends open the connections.
    await measureSends(side, { title, seconds: seconds / 4 }, lanes);
    return [(await measureSends(side, { title, seconds }, lanes)).perSecond];
  },
};

const bulkSends: Case = {
  title: `${inFlight} sends in flight`,
  metrics: [{ name: 'sends per second', atLeast: 2.65 }],
  async run(side, title, { seconds }) {
    return [(await measureSends(side, { title, seconds }, lanesOf(side, inFlight))).perSecond];
  },
};

function largeMessages(kibibytes: number, sendsGoal: number): Case {
  const large = payloadOf(kibibytes);
  return {
    title: `messages of ${whole(kibibytes)} KiB`,
    metrics: [
      { name: 'sends per second', atLeast: sendsGoal },
      { name: 'jobs per second', atLeast: 0.6 },
    ],
    warmUpRounds: 2,
    async run(side, title, { seconds }) {
      const ofSends = { title: `${title}, sends`, seconds };
      const sends = await measureSends(side, ofSends, lanesOf(side, 20), large);
      const jobs = await measure(side, `${title}, jobs`, () =>
        runLargeJobs(side.calls, large, seconds / 2),
      );
      return [sends.perSecond, jobs.perSecond];
    },
  };
}

const besideBulkWork: Case = {
  title: 'small sends beside another queue',
  metrics: [
    { name: 'median while it is filled, ms', atMost: 1.5 },
    { name: 'filling, messages per second' },
    { name: 'median while it is drained, ms', atMost: 3 },
    { name: 'draining, messages per second' },
  ],
  async run(side, title, { seconds, backlog }) {
    const values: number[] = [];
    for (const kind of ['fill', 'drain'] as const) {
      const work = await prepareBacklogWork(side, { kind, messages: (backlog * seconds) / 40 });
      let perSecond = 0;
      const timedWork = async () => {
        const since = performance.now();
        perSecond = (1_000 * (await work())) / (performance.now() - since);
      };

      const plan = { title: `${title}, ${kind}`, seconds };
      const { latency } = await measureNeighbour(side, plan, timedWork);
      values.push(latency.percentiles().p50Ms!, perSecond);
    }
    return values;
  },
};

/** The cases for one node. Memory comes first, because large messages and backlogs raise it. */
export const singleNodeCases: readonly Case[] = [
  steadyJobs,
  loneSend,
  manyClients,
  bulkSends,
  largeMessages(64, 0.6),
  largeMessages(1_024, 0.5),
  besideBulkWork,
];
