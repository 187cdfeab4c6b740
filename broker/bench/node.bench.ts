import { withMariadb } from '../test/rig/with-mysql.ts';
import { withPostgres } from '../test/rig/with-postgres.ts';
import { startBroker } from './bench-broker.ts';
import { createQueues } from './create-queues.ts';
import { measure } from './measure.ts';
import type { Answer, Finding, Question, Scale } from './question.ts';
import {
  compareTraffic,
  drain,
  inFlight,
  max,
  messagesPerSecond,
  objectPayload,
  receiveByLoop,
  receiveByWork,
  rowsOf,
  type SendPlan,
  sendMany,
} from './traffic.ts';

const queue = 'one';

export const send: Question = {
  name: 'send',
  asks: `One SDK client, ${inFlight} sends in flight: to one queue, over many, one at a time`,
  async answer(scale) {
    const { seconds, queues, warmUp, note } = scale;
    await using node = await startBroker(scale);
    const sends = (work: string, plan: Partial<SendPlan>) =>
      measure(node, work, () => sendMany(node.client, { queues: [queue], inFlight, seconds, ...plan }));
    const many = Array.from({ length: queues }, (_, index) => `many-${index}`);
    note(`creating ${queues} queues`);
    await createQueues(node.client, [queue, ...many]);
    note('sending');
    await sendMany(node.client, { queues: [queue], inFlight, messages: warmUp });
    const toOne = await sends('send to one queue', {});
    await sendMany(node.client, { queues: many, inFlight, messages: queues });
    const toMany = await sends(`send over ${queues} queues`, { queues: many });
    const objects = await sends('send to one queue, payload a JSON object', {
      seconds: seconds / 2,
      payload: objectPayload,
    });
    const single = await sends('send one at a time', { inFlight: 1, seconds: seconds / 2 });
    const findings: Finding[] = [
      { what: `send, ${inFlight} in flight`, value: toOne.perSecond, unit: '/s', atLeast: 40_000 },
      { what: `over ${queues} queues : one queue`, value: toMany.perSecond / toOne.perSecond, unit: '×', atLeast: 0.9 },
      { what: 'send one at a time, p50', value: single.p50Ms!, unit: 'ms', atMost: 1 },
    ];
    return { rows: [toOne, toMany, objects, single], findings, durability: node.durability };
  },
};

export const receive: Question = {
  name: 'receive',
  asks: `Receive and ack a backlog: ${max} per call, with work(), with a loop`,
  async answer(scale) {
    await using node = await startBroker(scale);
    await createQueues(node.client, [queue]);
    const receives = async (work: string, messages: number, take: typeof drain, consumers: number) => {
      scale.note(work);
      await sendMany(node.client, { queues: [queue], inFlight: 2_000, messages });
      return measure(node, work, () => take(node.client, { queue, messages, max, consumers }));
    };
    const messages = Math.round(messagesPerSecond * scale.seconds);
    await receives('warm-up', scale.warmUp, drain, 1);
    const one = await receives(`receive ${max} + ack, one consumer`, messages, drain, 1);
    const four = await receives(`receive ${max} + ack, four consumers`, messages, drain, 4);
    const work = await receives('work, concurrency 500', messages >> 1, receiveByWork, 500);
    const loop = await receives('for await … receive, acks not awaited', messages >> 1, receiveByLoop, 1);
    const value = Math.max(one.perSecond, four.perSecond);
    const best: Finding = { what: `receive + ack, max ${max}`, value, unit: '/s', atLeast: 60_000 };
    return { rows: [one, four, work, loop], findings: [best], durability: node.durability };
  },
};

export const stores: Question = {
  name: 'stores',
  asks: 'The same work on each store that --store names',
  async answer(scale) {
    const answers: Answer[] = [];
    for (const store of scale.stores) answers.push(await measureStore(store, scale));
    const durability: Record<string, string> = {};
    for (const [name, value] of answers.flatMap((answer) => Object.entries(answer.durability))) {
      durability[name] = name in durability ? `${durability[name]}, ${value}` : value;
    }
    const findings = answers.flatMap(({ findings }) => findings);
    return { rows: answers.flatMap(({ rows }) => rows), findings, durability };
  },
};

/** Measures one store: `sqlite`, `postgres` or `mysql` on a temporary server, or the URL of an empty database. */
function measureStore(name: string, scale: Scale): Promise<Answer> {
  const title = name.replace(/\/\/.*@/, '//'); // Hides user and password.
  const measureAt = async (settings: { store?: string }): Promise<Answer> => {
    await using node = await startBroker(scale, [settings]);
    await createQueues(node.client, [queue]);
    const compared = await compareTraffic({ node: { ...node, title } }, queue, { ...scale, rounds: 1 });
    const { work, perSecond } = compared.send.node;
    const finding: Finding = { what: work, value: perSecond, unit: '/s', atLeast: 25_000 };
    return { rows: rowsOf(compared), findings: [finding], durability: node.durability };
  };
  const withServer = { postgres: withPostgres, mysql: withMariadb }[name];
  if (withServer === undefined) return measureAt(name === 'sqlite' ? {} : { store: name });
  return withServer(async (server) => measureAt({ store: server.url(await server.createDatabase()) }));
}
