import type { IConnectPacket, IPublishPacket, Packet } from 'mqtt-packet';
import { type Chasqui, connect } from '../../../tui/client/client.ts';
import { ana } from '../mqtt/mqtt-node.ts';
import { PacketClient } from '../mqtt/packet-client.ts';
import { withNode } from '../rig/with-node.ts';

/**
 * Fields whose values change from run to run, or are sentences for people. Only their type is
 * frozen.
 */
const varying = new Set([
  'messageId',
  'assignedClientIdentifier',
  'reasonString',
  'messageExpiryInterval',
]);

/** The clients of one protocol version, and the responses that they got. */
class Session {
  readonly responses: Record<string, unknown> = {};
  readonly version: 4 | 5;
  readonly rest: Chasqui;
  readonly #url: string;
  readonly #clients: PacketClient[] = [];

  constructor(url: string, version: 4 | 5, rest: Chasqui) {
    this.#url = url;
    this.version = version;
    this.rest = rest;
  }

  /** Connects as `ana`, and records the CONNACK. */
  async connect(step: string, options: Partial<IConnectPacket> = {}): Promise<PacketClient> {
    const client = new PacketClient(this.#url, this.version);
    this.#clients.push(client);
    this.record(step, (await client.connect({ ...ana, clean: true, ...options })).connack);
    return client;
  }

  /** Records the next packet of a type. */
  async take<Type extends Packet['cmd']>(step: string, client: PacketClient, type: Type) {
    const packet = await client.take(type);
    this.record(step, packet);
    return packet;
  }

  /** Records a value as JSON, with bytes as text. */
  record(step: string, value: unknown): void {
    const replace = (key: string, field: { type?: string; data?: number[] } | null) => {
      if (key === 'length' || field === null) {
        return undefined;
      }
      if (varying.has(key)) {
        return typeof field;
      }
      return field?.type === 'Buffer' ? Buffer.from(field.data!).toString() : field;
    };
    this.responses[step] = JSON.parse(JSON.stringify(value ?? 'nothing', replace));
  }

  close(): void {
    for (const { socket } of this.#clients) {
      socket.destroy();
    }
  }
}

/**
 * Speaks MQTT 3.1.1 and 5 with a new node, and returns its responses by step: the form of
 * `mqtt-answers.json`.
 */
export function readMqttResponses(): Promise<Record<string, unknown>> {
  const listen = ['http://127.0.0.1:0', 'mqtt://127.0.0.1:0'];
  return withNode({ listen }, ({ running, token }) => runMqttSession(running.addresses, token));
}

async function runMqttSession(
  [nodes, url]: readonly string[],
  token: string,
): Promise<Record<string, unknown>> {
  await using rest = await connect({ nodes: nodes!, token });
  const responses: Record<string, unknown> = {};
  for (const version of [4, 5] as const) {
    const session = new Session(url!, version, rest);
    try {
      for (const part of [connections, refusals, deliveries, mapping, persistence]) {
        await part(session);
      }
    } finally {
      session.close();
    }
    responses[version === 4 ? '3.1.1' : '5'] = session.responses;
  }
  return responses;
}

async function connections(session: Session): Promise<void> {
  await session.connect('connect without a client id');
  await session.connect('connect with a wrong password', { password: Buffer.from('wrong') });
  await session.connect('connect without a password', {
    username: undefined,
    password: undefined,
  } as never);
  const first = await session.connect('connect with a client id', {
    clientId: 'twin',
    keepalive: 30,
  });
  const second = await session.connect('connect with the same client id', { clientId: 'twin' });
  session.record('end of the replaced connection', await first.closed());
  second.send('36 06 0001 61 0001 00');
  session.record('end after a PUBLISH with QoS 3', await second.closed());
}

async function refusals(session: Session): Promise<void> {
  const client = await session.connect('connect for refusals');
  client.send(client.message('$SYS/mine', 'x'));
  await session.take('publish below $SYS', client, 'puback');
  client.send(client.message('large/one', Buffer.alloc(2 ** 20 + 1)));
  await session.take('publish a payload above 1 MiB', client, 'puback');
  client.send({ cmd: 'unsubscribe', messageId: 9, unsubscriptions: ['never/subscribed'] });
  await session.take('unsubscribe from an unknown filter', client, 'unsuback');
  session.record('subscribe to a name with 200 levels', await client.subscribe('a/'.repeat(200)));
  client.send(client.message('wild/#', 'x'));
  session.record('end after a PUBLISH to a wildcard', await client.closed());
}

async function deliveries(session: Session): Promise<void> {
  const topic = `home${session.version}`;
  const will = { topic: `${topic}/will`, payload: Buffer.from('gone'), qos: 0 } as const;
  const sender = await session.connect('connect with a will', { will });
  const reader = await session.connect('connect a reader');
  sender.send(sender.message(`${topic}/state`, 'on', { retain: true }));
  await session.take('publish with QoS 1', sender, 'puback');
  session.record('subscribe with QoS 2', await reader.subscribe(`${topic}/+`, { qos: 2 }, 7));
  await session.take('the retained message', reader, 'publish');

  sender.send(sender.message(`${topic}/two`, 'once', { qos: 2 }));
  const { messageId = 0 } = await session.take('publish with QoS 2', sender, 'pubrec');
  sender.send({ cmd: 'pubrel', messageId });
  await session.take('release it', sender, 'pubcomp');
  const delivered = await session.take('the message with QoS 2', reader, 'publish');
  reader.send({ cmd: 'pubrec', messageId: delivered.messageId! });
  await session.take('its release', reader, 'pubrel');

  session.record(
    'subscribe to a shared filter with QoS 2',
    await reader.subscribe(`$share/g/${topic}/jobs/#`, { qos: 2 }),
  );
  await sender.publish(`${topic}/jobs/1`, 'job');
  await session.take('the shared message', reader, 'publish');
  sender.socket.destroy();
  await session.take('the will', reader, 'publish');
}

async function mapping(session: Session): Promise<void> {
  const { rest, version } = session;
  const topic = `map${version}`;
  const client = await session.connect('connect for the mapping');
  const seenByRest = async (step: string, name: string, options: Partial<IPublishPacket> = {}) => {
    const payload = `${step} ${version}`;
    await client.publish(name, payload, options);
    for await (const message of rest.topic(name.startsWith('/') ? '@mqtt' : topic).read()) {
      const { address, contentType, headers, key } = message;
      if (message.text() === payload) {
        return session.record(step, { address, contentType, headers, key });
      }
    }
  };
  await seenByRest('a plain message over REST', `${topic}/a/b`);
  await seenByRest('a name with a leading slash over REST', '/devices/1');
  await client.subscribe(`${topic}/rest/#`);
  const headers = {
    kind: 'order',
    'mqtt-response-topic': 'answers/1',
    'mqtt-correlation-data': btoa('id'),
  };
  await rest.topic(topic).publish('rest/1', { payload: { n: 1 }, headers, ttlMs: 3_600_000 });
  await session.take('a message from REST', client, 'publish');
  if (version === 4) {
    return;
  }

  const properties = {
    contentType: 'text/csv',
    responseTopic: 'answers/2',
    correlationData: Buffer.from('id'),
    payloadFormatIndicator: true,
    userProperties: { kind: 'order' },
  };
  await seenByRest('properties over REST', `${topic}/rest/2`, { properties });
  await session.take('properties over MQTT', client, 'publish');
  const unusual = { contentType: 'no media type', userProperties: { twice: ['1', '2'] } };
  await seenByRest('unusual properties over REST', `${topic}/rest/3`, { properties: unusual });
  await session.take('unusual properties over MQTT', client, 'publish');
}

async function persistence(session: Session): Promise<void> {
  const clientId = `lamp${session.version}`;
  const options = { clientId, clean: false, properties: { sessionExpiryInterval: 3_600 } };
  const lamp = await session.connect('begin a persistent session', options);
  await lamp.subscribe(`${clientId}/set`);
  await lamp.disconnect();
  await (await session.connect('connect a switch')).publish(`${clientId}/set`, 'on');
  const back = await session.connect('resume the session', options);
  await session.take('the message that waited', back, 'publish');
  await back.disconnect();
  await session.take(
    'the same message without an ack',
    await session.connect('resume it again', options),
    'publish',
  );
  await session.connect('discard the session', { clientId });
}
