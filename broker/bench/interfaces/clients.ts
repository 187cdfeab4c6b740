// The clients of `interfaces`: one for each protocol, as a user would write it.
import type { Socket } from 'node:net';
import { SQS } from '@aws-sdk/client-sqs';
import { connectAsync as connectMqtt, type IClientOptions } from 'mqtt';
import { Pool } from 'undici';
import type { BenchBroker } from '../bench-broker.ts';

/** A client of one queue, or of one MQTT session. */
export interface Client {
  /** Sends one message, and resolves when the broker has confirmed it. */
  send(): Promise<unknown>;
  /** Receives and acks `count` waiting messages. */
  drain(count: number): Promise<unknown>;
}

/** The queue or topic to create, and the JSON text to send. `stack` closes the connections. */
export interface ClientPlan {
  readonly name: string;
  readonly json: string;
  readonly stack: AsyncDisposableStack;
}

const consumers = 8;
/** The number of messages per receive. SQS allows no more. */
const max = 10;

/** Runs several consumers, each of which calls `receiveAndAck` until it finds no message. */
async function drainByPolling(count: number, receiveAndAck: () => Promise<number>): Promise<void> {
  let acked = 0;
  const consume = async () => {
    for (let last = max; last > 0; acked += last) {
      last = await receiveAndAck();
    }
  };
  await Promise.all(Array.from({ length: consumers }, consume));
  if (acked !== count) {
    throw new Error(`${acked} of ${count} messages were acked`);
  }
}

export async function openSdk({ client }: BenchBroker, plan: ClientPlan): Promise<Client> {
  await client.queues.create({ name: plan.name });
  const queue = client.queue(plan.name);
  const message = { payload: Buffer.from(plan.json), contentType: 'application/json' };
  const receiveAndAck = async () => {
    const messages = await queue.receiveBatch({ max, waitMs: 0 });
    await Promise.all(messages.map((received) => received.ack()));
    return messages.length;
  };
  return {
    send: () => queue.send(message),
    drain: (count) => drainByPolling(count, receiveAndAck),
  };
}

export async function openRest(broker: BenchBroker, plan: ClientPlan): Promise<Client> {
  await broker.client.queues.create({ name: plan.name });
  const pool = plan.stack.adopt(new Pool(broker.url), (open) => open.destroy());
  const headers = { authorization: `Bearer ${broker.token}`, 'content-type': 'application/json' };
  const post = async (action: string, body: string | Buffer) => {
    const path = `/v1/queues/${plan.name}/${action}`;
    const response = await pool.request({ method: 'POST', path, headers, body });
    if (response.statusCode > 201) {
      throw new Error(`${path}: ${await response.body.text()}`);
    }
    return response.body.json();
  };

  const batch = Buffer.from(`{"messages":[{"payload":${plan.json}}]}`);
  const receiveAndAck = async () => {
    const received = await post('receive', JSON.stringify({ max }));
    const ack = (received as { messages: { lease: string }[] }).messages.map(({ lease }) => lease);
    if (ack.length > 0) {
      await post('settle', JSON.stringify({ ack }));
    }
    return ack.length;
  };
  return {
    send: () => post('messages', batch),
    drain: (count) => drainByPolling(count, receiveAndAck),
  };
}

export async function openSqs(
  { client }: BenchBroker,
  url: string,
  { name, json, stack }: ClientPlan,
): Promise<Client> {
  await client.queues.create({ name });
  const key = await client.tokens.create({ name, rights: ['publish', 'consume'], sqs: true });
  const credentials = { accessKeyId: key.accessKeyId!, secretAccessKey: key.secretAccessKey! };
  const endpoint = url.replace('sqs:', 'http:');
  // The mode `auto`, which a user's AWS configuration may name, would ask for instance metadata.
  const sqs = new SQS({ endpoint, region: 'eu-west-1', credentials, defaultsMode: 'legacy' });
  stack.defer(() => sqs.destroy());

  const QueueUrl = `${endpoint}/000000000000/${name}`;
  const receiveAndAck = async () => {
    const { Messages = [] } = await sqs.receiveMessage({ QueueUrl, MaxNumberOfMessages: max });
    const Entries = Messages.map(({ ReceiptHandle }, index) => ({ Id: `${index}`, ReceiptHandle }));
    if (Entries.length > 0) {
      await sqs.deleteMessageBatch({ QueueUrl, Entries });
    }
    return Entries.length;
  };
  return {
    send: () => sqs.sendMessage({ QueueUrl, MessageBody: json }),
    drain: (count) => drainByPolling(count, receiveAndAck),
  };
}

/** Publishes at QoS 1 to a persistent session, which connects only to drain its messages. */
export async function openMqtt(
  url: string,
  login: IClientOptions,
  { name, json, stack }: ClientPlan,
): Promise<Client> {
  const session = { clientId: name, clean: false };
  const connect = async (options?: IClientOptions) => {
    const client = await connectMqtt(url, { ...login, ...options, reconnectPeriod: 0 });
    stack.defer(() => client.endAsync(true));
    (client.stream as Socket).setNoDelay();
    return client;
  };
  const subscriber = await connect(session);
  await subscriber.subscribeAsync(`${name}/#`, { qos: 1 });
  await subscriber.endAsync();

  const publisher = await connect();
  const payload = Buffer.from(json);
  const drain = async (count: number) => {
    const done = Promise.withResolvers<void>();
    let left = count;
    subscriber.removeAllListeners('packetsend').on('packetsend', ({ cmd }) => {
      if (cmd === 'puback' && --left === 0) {
        done.resolve();
      }
    });
    subscriber.reconnect();
    (subscriber.stream as Socket).setNoDelay();
    subscriber.once('close', () => done.reject(new Error('The broker closed the session.')));
    await done.promise;
    await subscriber.endAsync();
  };
  return { send: () => publisher.publishAsync(`${name}/a`, payload, { qos: 1 }), drain };
}
