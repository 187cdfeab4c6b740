// The heaviest requests that a single node accepts.
import type { IncomingMessage } from 'node:http';
import { feedPaths, queuePaths, subscriptionPaths } from '../../../proto/http/paths.ts';
import { limits } from '../../../proto/limits.ts';
import { mqttLimits } from '../../listeners/mqtt/mqtt-limits.ts';
import type { PacketClient } from '../../test/mqtt/packet-client.ts';
import { slowly, waitUntil } from '../../test/rig/wait-until.ts';
import { queue } from '../bench-broker.ts';
import { subscribe, type Trial, times } from './trial.ts';

export const largest = Buffer.alloc(limits.payloadBytesMax, 'x');
const megabyte = Buffer.alloc(1_000_000, 'x');

async function publish(
  device: PacketClient,
  topic: string,
  payload: Buffer | string,
  retain = false,
): Promise<void> {
  const code = await device.publish(topic, payload, { retain });
  if (code >= 0x80) {
    throw new Error(`a publish was refused with ${code}`);
  }
}

async function manyFilters(trial: Trial): Promise<void> {
  const filters = times(trial.count(mqttLimits.filtersMax), (index) => `plant/${index}/+/state`);
  const device = await trial.connectDevice();
  await trial.measure(`SUBSCRIBE with ${filters.length} filters`, () => subscribe(device, filters));
  await trial.measure('UNSUBSCRIBE of those filters', () => {
    device.send({ cmd: 'unsubscribe', messageId: 2, unsubscriptions: filters });
    return device.take('unsuback');
  });
  await subscribe(device, filters);
  await trial.measure('a disconnect with those filters', () => device.disconnect());
}

async function wideSession(trial: Trial): Promise<void> {
  const session = { clientId: 'wide', clean: false, properties: { sessionExpiryInterval: 3_600 } };
  const filters = times(trial.count(limits.sessionFiltersMax), (index) => `+/${index}/#`);
  const device = await trial.connectDevice(session);
  const adds = `a persistent session adds ${filters.length} filters that begin with a wildcard`;
  await trial.measure(adds, () => subscribe(device, filters));
  await device.disconnect();
  const waiting = trial.count(5_000);
  const sender = await trial.connectDevice();
  for (let index = 0; index < waiting; index++) {
    sender.send(sender.message(`site${index % 100}/${index % filters.length}/state`, 'on'));
  }
  for (let index = 0; index < waiting; index++) {
    await sender.take('puback');
  }
  await trial.measure(`that session resumes, with ${waiting} waiting messages`, async () =>
    (await trial.connectDevice(session)).payloads(waiting),
  );
}

const broadcast = (what: string, full: number, payload: Buffer) => async (trial: Trial) => {
  const readers = await trial.connectDevices(trial.count(full), 'news/#');
  const sender = await trial.connectDevice();
  await trial.measure(`${what} to ${readers.length} MQTT readers`, async () => {
    await publish(sender, 'news/today', payload);
    await Promise.all(readers.map((reader) => reader.payloads(1).then(() => {})));
  });
};

/**
 * Many more such uploads at once would use up the user's share of their budget, and the node would
 * close a connection.
 */
async function largePublishes(trial: Trial): Promise<void> {
  const senders = await trial.connectDevices(trial.count(5));
  const publishTen = async (sender: PacketClient) => {
    for (let sent = 0; sent < 10; sent++) {
      await publish(sender, 'camera/door', largest);
    }
  };
  await trial.measure(`${senders.length} MQTT clients each publish 10 messages of 4 MiB`, () =>
    Promise.all(senders.map(publishTen)),
  );
}

async function stalledOnRetained(trial: Trial): Promise<void> {
  const sender = await trial.connectDevice();
  for (let index = 0; index < 30; index++) {
    await publish(sender, `maps/${index}`, megabyte, true);
  }
  const devices = await trial.connectDevices(trial.count(1_000));
  await trial.measure(
    `${devices.length} devices subscribe to 30 retained messages of 1 MB, and do not read`,
    async () => {
      for (const device of devices) {
        device.socket.pause();
        device.send({
          cmd: 'subscribe',
          messageId: 1,
          subscriptions: [{ topic: 'maps/#', qos: 1 }],
        });
      }
    },
  );
}

async function stalledMembers(trial: Trial): Promise<void> {
  const members = await trial.connectDevices(trial.count(200), '$share/renderers/films/#');
  for (const { socket } of members) {
    socket.pause();
  }
  const sender = await trial.connectDevice();
  const messages = trial.count(50);
  await trial.measure(
    `${members.length} $share members get ${messages} messages of 4 MiB, and do not read`,
    async () => {
      for (let index = 0; index < messages; index++) {
        await publish(sender, 'films/new', largest);
      }
    },
  );
}

async function sendLargest({ broker }: Trial, count: number): Promise<void> {
  for (let sent = 0; sent < count; sent++) {
    await broker.client.queue(queue).send({ payload: largest });
  }
}

async function stalledFeeds(trial: Trial): Promise<void> {
  const open = () =>
    trial.call(`${feedPaths.feed}?queue=${queue}`, undefined, { accept: 'text/event-stream' });
  const streams = await Promise.all(times(trial.count(limits.streamsPerUserMax), open));
  await trial.measure(
    `${streams.length} feed streams get 3 messages of 4 MiB, and do not read`,
    () => sendLargest(trial, 3),
  );
}

/**
 * Reads responses to their ends. A remark counts the responses without a large message, which cost
 * the node less.
 */
async function readLarge(trial: Trial, calls: readonly Promise<IncomingMessage>[]): Promise<void> {
  const isLarge = async (call: Promise<IncomingMessage>) => {
    let bytes = 0;
    for await (const chunk of await call) {
      bytes += chunk.length;
    }
    return bytes >= largest.length;
  };
  const missing = (await Promise.all(calls.map(isLarge))).filter((large) => !large).length;
  if (missing > 0) {
    trial.remarks.push(`${missing} of ${calls.length} calls got no message.`);
  }
}

const browsePath = `${queuePaths.messages(queue)}?state=ready`;

async function browses(trial: Trial): Promise<void> {
  await sendLargest(trial, 3);
  const count = trial.count(200);
  await trial.measure(`${count} REST calls browse 3 messages of 4 MiB at once`, () =>
    readLarge(
      trial,
      times(count, () => trial.call(browsePath)),
    ),
  );
}

async function stalledBrowses(trial: Trial): Promise<void> {
  await sendLargest(trial, 3);
  const count = trial.count(200);
  await trial.measure(
    `${count} REST calls browse 3 messages of 4 MiB at once, and do not read`,
    () => Promise.any(times(count, () => trial.call(browsePath))),
  );
}

async function waitingReceives(trial: Trial): Promise<void> {
  const { client } = trial.broker;
  const names = times(trial.count(200), (index) => `device${index}`);
  await client.topics.create({ name: 'firmware' });
  for (const name of names) {
    await client.subscriptions.put(name, { filter: 'firmware/#' });
  }
  const poll = { waitMs: limits.waitMsMax };
  const received = readLarge(
    trial,
    names.map((name) => trial.call(subscriptionPaths.receive(name), poll)),
  );
  const isWaiting = async () => (await client.subscriptions.info(names.at(-1)!)).consumers > 0;
  await waitUntil('the receives wait', isWaiting, slowly);
  await trial.measure(`4 MiB to ${names.length} subscriptions that wait in a REST receive`, () =>
    Promise.all([received, client.topic('firmware').publish('camera', { payload: largest })]),
  );
}

async function largeJson(trial: Trial): Promise<void> {
  const item = { sku: 'a-1000', count: 2 };
  const payload = times(Math.floor(4_000_000 / (JSON.stringify(item).length + 1)), () => item);
  await trial.measure('a send of 4 MB of small JSON objects', () =>
    trial.broker.client.queue(queue).send({ payload }),
  );
}

/** The cases by their names for `--only`. */
export const cases: Readonly<Record<string, (trial: Trial) => Promise<void>>> = {
  filters: manyFilters,
  session: wideSession,
  'small broadcast': broadcast('a small message', 5_000, Buffer.from('on')),
  'large broadcast': broadcast('4 MiB', 100, largest),
  publishes: largePublishes,
  'stalled retained': stalledOnRetained,
  'stalled members': stalledMembers,
  'stalled feeds': stalledFeeds,
  'stalled browses': stalledBrowses,
  browses,
  receives: waitingReceives,
  json: largeJson,
};
