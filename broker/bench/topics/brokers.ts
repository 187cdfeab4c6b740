// The brokers of `topics`, and the clients that publish and consume on each.
import type { Socket } from 'node:net';
import { connect as connectAmqp } from 'amqplib';
import { connectAsync as connectMqtt, type IClientOptions } from 'mqtt';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { Chasqui, ReceivedMessage } from '../../../tui/client/client.ts';
import type { NodeSettings } from '../../main.ts';
import { freePorts } from '../../test/rig/network/free-ports.ts';
import { account, type BenchBroker, mqttUrlOf } from '../bench-broker.ts';
import type { Scale } from '../harness/benchmark.ts';
import type { Measured } from '../harness/measure.ts';
import { keepSending } from '../harness/traffic.ts';
import type { Checkout } from '../rivals/chasqui.ts';
import { RivalServers, type Send } from '../rivals/rival.ts';
import { host, startRabbitMq } from '../rivals/rivals.ts';

/** The way of a row's messages from one producer to its consumers. */
export interface Route {
  readonly kind: 'queue' | 'topic' | 'wildcard' | 'mqtt';
  /** The name of the queue or topic, which no other row uses. */
  readonly name: string;
  /** The number of consumers. Each gets every message. */
  readonly consumers: number;
}

/** A route to open. `stack` closes its clients. */
interface Wiring extends Route {
  readonly stack: AsyncDisposableStack;
  readonly onMessage: (payload: string) => void;
  readonly onError: (error: Error) => void;
}

/** A running broker. */
export interface TopicBroker extends Measured {
  /** Creates a route, starts its consumers, and returns its producer. */
  open(wiring: Wiring): Promise<Send>;
  /** Counts the transactions of the log so far, as the mean of the nodes. Only Chasqui has it. */
  readonly countSyncs?: () => Promise<number>;
  readonly durability?: BenchBroker['durability'];
}

const listen = [`http://${host}:0`, `mqtt://${host}:0`];

export async function startChasqui(
  stack: AsyncDisposableStack,
  { startBroker, connect }: Checkout,
  scale: Scale,
  nodes: readonly Partial<NodeSettings>[],
): Promise<TopicBroker> {
  const settings = nodes.map((node) => ({ ...node, listen }));
  const broker = await startBroker(scale, settings);
  if (stack.disposed) {
    await broker.disposeAsync();
    throw new Error('The broker has started too late.');
  }
  stack.use(broker);

  const { client, processes, profileFolder, durability } = broker;
  const urls = processes.map(({ url }) => url);
  const mqttUrls = nodes.map(({ node }) => mqttUrlOf(broker, node));

  // The token of a session would end before a long run does.
  const { token } = await client.tokens.create({ name: 'topics', rights: ['consume'] });
  const open = async (wiring: Wiring) => {
    if (wiring.kind === 'mqtt') {
      return openMqtt(wiring, mqttUrls, account);
    }
    return openSdk(wiring, client, wiring.stack.use(await connect({ nodes: urls, token })));
  };
  const countSyncs = async () => sumOf(await Promise.all(urls.map(readSyncs))) / urls.length;
  return { processes, profileFolder, durability, open, countSyncs };
}

async function readSyncs(url: string): Promise<number> {
  const page = await (await fetch(`${url}/metrics`)).text();
  return Number(/^chasqui_journal_write_seconds_count\S* (\d+)/m.exec(page)![1]);
}

async function openSdk(wiring: Wiring, producer: Chasqui, consumer: Chasqui): Promise<Send> {
  const { kind, name, consumers, stack, onMessage, onError } = wiring;
  const handle = (message: ReceivedMessage) => onMessage(String(message.json()));
  const untilClosed = () => {
    const { signal } = stack.adopt(new AbortController(), (stop) => stop.abort());
    return { signal };
  };

  if (kind === 'queue') {
    await producer.queues.create({ name });
    consumer.queue(name).work(handle, untilClosed()).catch(onError);
    const queue = producer.queue(name);
    return (payload) => queue.send({ payload });
  }

  await producer.topics.create({ name });
  const filter = `${kind === 'wildcard' ? '+' : name}/${name}`;
  const subscribe = async (index: number) => {
    await producer.subscriptions.put(`${name}-${index}`, { filter });
    consumer.subscription(`${name}-${index}`).work(handle, untilClosed()).catch(onError);
  };
  await keepSending(subscribe, { inFlight: 32, messages: consumers });
  const topic = producer.topic(name);
  return (payload) => topic.publish(name, { payload });
}

export async function startRabbit(
  stack: AsyncDisposableStack,
  nodes: number,
): Promise<TopicBroker> {
  const servers = stack.use(new RivalServers());
  const mqttPorts = await freePorts(nodes);
  const port = await startRabbitMq(servers, nodes, mqttPorts);

  const mqttUrls = mqttPorts.map((mqttPort) => `mqtt://${host}:${mqttPort}`);
  return {
    processes: servers.processes,
    profileFolder: undefined,
    open: (wiring) =>
      wiring.kind === 'mqtt' ? openMqtt(wiring, mqttUrls, {}) : openAmqp(wiring, port),
  };
}

/** Gives each consumer a quorum queue. A topic is a routing key of the exchange `amq.topic`. */
async function openAmqp(wiring: Wiring, port: number): Promise<Send> {
  const { kind, name, consumers, stack, onMessage, onError } = wiring;
  const connection = await connectAmqp(`amqp://${host}:${port}`, { noDelay: true });
  connection.on('error', onError);
  stack.defer(() => connection.close());
  const openChannel = async () => (await connection.createConfirmChannel()).on('error', onError);

  const subscribe = async (index: number) => {
    const queue = `${name}-${index}`;
    const channel = await openChannel();
    await channel.assertQueue(queue, { arguments: { 'x-queue-type': 'quorum' } });
    await channel.bindQueue(queue, 'amq.topic', `${kind === 'wildcard' ? '*' : name}.${name}`);
    await channel.prefetch(1);
    await channel.consume(queue, (message) => {
      if (message !== null && !stack.disposed) {
        onMessage(message.content.toString());
        channel.ack(message);
      }
    });
  };
  await keepSending(subscribe, { inFlight: 8, messages: consumers });

  const producer = await openChannel();
  const exchange = kind === 'queue' ? '' : 'amq.topic';
  const key = kind === 'queue' ? `${name}-0` : `${name}.${name}`;
  return (payload) =>
    new Promise<void>((resolve, reject) => {
      producer.publish(exchange, key, Buffer.from(payload), { persistent: true }, (error) =>
        error ? reject(error) : resolve(),
      );
    });
}

/** Connects a publisher to the first node, and a persistent session to the last. */
async function openMqtt(
  { name, stack, onMessage, onError }: Wiring,
  urls: readonly string[],
  login: IClientOptions,
): Promise<Send> {
  const open = async (url: string, session?: IClientOptions) => {
    const client = await connectMqtt(url, { ...login, ...session, reconnectPeriod: 0 });
    stack.defer(() => client.endAsync(true));
    (client.stream as Socket).setNoDelay();
    return client.on('error', onError);
  };

  const subscriber = await open(urls.at(-1)!, { clientId: name, clean: false });
  subscriber.on('message', (_topic, payload) => onMessage(payload.toString()));
  await subscriber.subscribeAsync(`${name}/#`, { qos: 1 });

  const publisher = await open(urls[0]!);
  return (payload) => publisher.publishAsync(`${name}/${name}`, payload, { qos: 1 });
}
