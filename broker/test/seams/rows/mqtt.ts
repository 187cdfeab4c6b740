import { connectAsync, type MqttClient } from 'mqtt';
import { waitUntil } from '../../rig/wait-until.ts';
import type { Cell } from '../cell.ts';
import { type Clients, idsOf, roundSize } from '../clients.ts';
import type { Row } from '../row.ts';
import { urlOf } from '../stage.ts';

/** Connects mqtt.js with a persistent session. It reconnects by itself, and relies on the session to keep its filter. */
async function connectDevice(cell: Cell, clientId: string): Promise<MqttClient> {
  const device = await connectAsync(urlOf(cell.stage.ports, 'mqtt'), {
    protocolVersion: 5,
    clientId,
    username: 'ana',
    password: cell.stage.token.token,
    clean: false,
    properties: { sessionExpiryInterval: 3_600 },
    keepalive: 0,
    reconnectPeriod: 100,
    reconnectOnConnackError: true,
    resubscribe: false,
  });
  cell.cleanup.defer(() => device.endAsync(true));
  return device.on('error', () => {});
}

/** Opens a publisher and a subscriber with QoS 1. The subscriber sends no PUBACK until after the mishap. */
async function openDevices(cell: Cell, filterPrefix: string): Promise<Clients> {
  const { name } = await cell.client.topics.create({ name: cell.stage.newName(), partitions: 1 });
  const topic = cell.client.topic(name);
  const publisher = await connectDevice(cell, `${name}-publisher`);
  const subscriber = await connectDevice(cell, `${name}-subscriber`);
  const user = cell.cleanup.use(await cell.stage.connectAsUser());
  const gate = Promise.withResolvers<void>();
  subscriber.handleMessage = (_, acknowledge) => void gate.promise.then(() => acknowledge());
  subscriber.on('message', (_, payload) => cell.arrived(JSON.parse(String(payload))));
  await subscriber.subscribeAsync(`${filterPrefix}${name}/value`, { qos: 1 });
  const countsOfSubscriber = () => user.clients.info('ana', `${name}-subscriber`);
  return {
    async send(payloads) {
      // A connected client sends all messages in one write, so they get consecutive offsets.
      await waitUntil('the publisher is connected', () => publisher.connected);
      await cell.padLog((count) =>
        topic.publish(
          'filler',
          Array.from({ length: count }, () => ({ payload: 0 })),
        ),
      );
      await Promise.all(
        payloads.map((one) => publisher.publishAsync(`${name}/value`, JSON.stringify(one), { qos: 1 })),
      );
      const stored = [];
      for await (const message of topic.read({ filter: `${name}/value` })) stored.push(message);
      return idsOf(stored);
    },
    hold: () =>
      waitUntil('all messages are in flight', async () => (await countsOfSubscriber()).inFlight === roundSize),
    letGo: async () => gate.resolve(),
    async renew() {
      for (const device of [publisher, subscriber]) device.options.password = cell.stage.token.token;
    },
  };
}

export const mqttSession: Row = {
  name: 'MQTT session',
  open: (cell) => openDevices(cell, ''),
};

export const mqttShare: Row = {
  name: '$share',
  open: (cell) => openDevices(cell, '$share/group/'),
};
