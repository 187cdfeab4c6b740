import { queue, startBroker } from './bench-broker.ts';
import type { Benchmark, Finding } from './harness/benchmark.ts';
import { createQueues } from './harness/create-queues.ts';
import { measure } from './harness/measure.ts';
import {
  drain,
  inFlight,
  max,
  messagesPerSecond,
  type SendPlan,
  sendMany,
} from './harness/traffic.ts';

export const send: Benchmark = {
  name: 'send',
  asks: `One SDK client, ${inFlight} sends in flight: to one queue, over many, one at a time`,
  async run(scale) {
    const { seconds, queues, warmUp, logProgress } = scale;
    await using node = await startBroker(scale);
    const sends = (work: string, plan: Partial<SendPlan>) =>
      measure(node, work, () =>
        sendMany(node.client, { queues: [queue], inFlight, seconds, ...plan }),
      );
    const many = Array.from({ length: queues }, (_, index) => `many-${index}`);
    logProgress(`creating ${queues} queues`);
    await createQueues(node.client, many);
    logProgress('sending');
    await sendMany(node.client, { queues: [queue], inFlight, messages: warmUp });
    const toOne = await sends('send to one queue', {});
    await sendMany(node.client, { queues: many, inFlight, messages: queues });
    const toMany = await sends(`send over ${queues} queues`, { queues: many });
    const single = await sends('send one at a time', { inFlight: 1, seconds: seconds / 2 });
    const findings: Finding[] = [
      { what: `send, ${inFlight} in flight`, value: toOne.perSecond, unit: '/s', atLeast: 40_000 },
      {
        what: `over ${queues} queues : one queue`,
        value: toMany.perSecond / toOne.perSecond,
        unit: '×',
        atLeast: 0.9,
      },
      { what: 'send one at a time, p50', value: single.p50Ms!, unit: 'ms', atMost: 1 },
    ];
    return { rows: [toOne, toMany, single], findings, durability: node.durability };
  },
};

export const receive: Benchmark = {
  name: 'receive',
  asks: `Receive and ack a backlog: ${max} per call`,
  async run(scale) {
    await using node = await startBroker(scale);
    const receives = async (work: string, messages: number, consumers: number) => {
      scale.logProgress(work);
      await sendMany(node.client, { queues: [queue], inFlight: 2_000, messages });
      return measure(node, work, () => drain(node.client, queue, messages, consumers));
    };
    const messages = Math.round(messagesPerSecond * scale.seconds);
    await receives('warm-up', scale.warmUp, 1);
    const one = await receives(`receive ${max} + ack, one consumer`, messages, 1);
    const four = await receives(`receive ${max} + ack, four consumers`, messages, 4);
    const value = Math.max(one.perSecond, four.perSecond);
    const best: Finding = { what: `receive + ack, max ${max}`, value, unit: '/s', atLeast: 60_000 };
    return { rows: [one, four], findings: [best], durability: node.durability };
  },
};
