import { freePorts } from '../../test/rig/network/free-ports.ts';
import { account, addressesOf, type BenchBroker } from '../bench-broker.ts';
import type { Row, Scale } from '../harness/benchmark.ts';
import { type Measured, measure, sumTimes } from '../harness/measure.ts';
import { short, whole } from '../harness/report.ts';
import { keepSending } from '../harness/traffic.ts';
import { findProgram, RivalServers } from '../rivals/rival.ts';
import { host, startRabbitMq } from '../rivals/rivals.ts';
import { type Client, type ClientPlan, openMqtt, openRest, openSdk, openSqs } from './clients.ts';
import { jsonDocument, type Size, sizes } from './payloads.ts';

export const listen = ['http', 'mqtt', 'sqs'].map((scheme) => `${scheme}://${host}:0`);

const measuredSizes: readonly Size[] = ['256 B', '64 KiB', '1 MiB'];
const inFlight = 16;
/** The limits of one measurement's messages. They all fit into an offline MQTT session. */
const backlogMax = { messages: 4_000, bytes: 64 * 1024 * 1024 };
const rabbitName = 'MQTT to RabbitMQ';

const columns = [
  'protocol',
  'lone send: p50 ms',
  'p99 ms',
  'CPU ms',
  `${inFlight} at once: sends/s`,
  'CPU ms',
  'receive + ack/s',
  'CPU ms',
];

interface Protocol {
  readonly name: string;
  readonly server: Measured;
  open(plan: ClientPlan): Promise<Client>;
}

/** Measures each protocol with each size. The SDK comes first, and the others get a ratio to it. */
export async function protocolTable(broker: BenchBroker, scale: Scale): Promise<string[][]> {
  const isAsked = (name: string, size: Size) => scale.only?.test(`${name}, ${size}`) !== false;
  const [, mqttUrl, sqsUrl] = addressesOf(broker);
  const protocols: Protocol[] = [
    { name: 'SDK', server: broker, open: (plan) => openSdk(broker, plan) },
    { name: 'REST', server: broker, open: (plan) => openRest(broker, plan) },
    { name: 'SQS', server: broker, open: (plan) => openSqs(broker, sqsUrl!, plan) },
    { name: 'MQTT', server: broker, open: (plan) => openMqtt(mqttUrl!, account, plan) },
  ];
  await using rabbit = new RivalServers();
  if (findProgram('rabbitmq-server') && measuredSizes.some((size) => isAsked(rabbitName, size))) {
    const ports = await freePorts(1);
    await startRabbitMq(rabbit, 1, ports);
    const url = `mqtt://${host}:${ports[0]}`;
    protocols.push({ name: rabbitName, server: rabbit, open: (plan) => openMqtt(url, {}, plan) });
  }

  const lines: string[][] = [];
  for (const size of measuredSizes) {
    let ofSdk: readonly number[] | undefined;
    for (const protocol of protocols.filter(({ name }) => isAsked(name, size))) {
      const title = `${protocol.name}, ${size}`;
      scale.logProgress(title);
      const values = await measureProtocol(protocol, size, title, scale.seconds / 10);
      lines.push([title, ...values.map((value, column) => cellOf(value, ofSdk?.[column]))]);
      ofSdk ??= protocol.name === 'SDK' ? values : undefined;
    }
  }
  return lines.length === 0 ? [] : [columns, ...lines];
}

/** Returns the values of one line, in the order of `columns`. */
async function measureProtocol(
  { server, open }: Protocol,
  size: Size,
  title: string,
  seconds: number,
): Promise<number[]> {
  await using stack = new AsyncDisposableStack();
  const name = title.replaceAll(/\W+/g, '-').toLowerCase();
  const client = await open({ name, json: jsonDocument(size), stack });

  const messages = Math.min(backlogMax.messages, backlogMax.bytes / sizes[size]);
  let waiting = 0;
  const send = async (inFlight: number) => {
    const sent = await keepSending(client.send, { inFlight, messages, seconds });
    waiting += sent.messages;
    return sent;
  };
  const drain = async () => {
    const drained = { messages: waiting };
    await client.drain(waiting);
    waiting = 0;
    return drained;
  };

  // The warm-up compiles the code of client and broker. Most of that happens with the first size.
  for (let round = 0; round < (size === measuredSizes[0] ? 3 : 1); round++) {
    await send(inFlight);
    await drain();
  }

  const lone = await measure(server, `${title}, lone send`, () => send(1));
  const concurrent = await measure(server, `${title}, sends`, () => send(inFlight));
  const received = await measure(server, `${title}, receive`, drain);
  return [
    lone.p50Ms!,
    lone.p99Ms!,
    cpuMsOf(lone),
    concurrent.perSecond,
    cpuMsOf(concurrent),
    received.perSecond,
    cpuMsOf(received),
  ];
}

const cpuMsOf = ({ nodeMicros }: Row): number => sumTimes(nodeMicros) / 1_000;

function cellOf(value: number, ofSdk: number | undefined): string {
  const text = value < 100 ? short(value) : whole(value);
  return ofSdk === undefined ? text : `${text} (${short(value / ofSdk)})`;
}
