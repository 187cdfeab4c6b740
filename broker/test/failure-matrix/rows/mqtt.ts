import { connectAsync, type IClientOptions, type MqttClient } from 'mqtt';
import { registerUser } from '../../rig/test-users.ts';
import { waitUntil } from '../../rig/wait-until.ts';
import type { Cell } from '../cell.ts';
import { type Clients, idsOf, roundSize } from '../clients.ts';
import type { Row } from '../row.ts';
import { urlOf } from '../stage.ts';

/**
 * Connects mqtt.js with a persistent session. It reconnects by itself, and relies on the session to
 * keep its filter.
 */
async function connectDevice(
  cell: Cell,
  clientId: string,
  login?: IClientOptions,
): Promise<MqttClient> {
  const device = await connectAsync(urlOf(cell.stage.ports, 'mqtt'), {
    protocolVersion: 5,
    clientId,
    username: cell.stage.user,
    password: cell.stage.token.token,
    clean: false,
    properties: { sessionExpiryInterval: 3_600 },
    keepalive: 0,
    reconnectPeriod: 100,
    reconnectOnConnackError: true,
    resubscribe: false,
    ...login,
  });
  cell.cleanup.defer(() => device.endAsync(true));
  return device.on('error', () => {});
}

/**
 * Opens a publisher and a subscriber with QoS 1. The subscriber sends no PUBACK until after the
 * mishap. `filterOf` gets the name of the topic, which is also the second level of the address.
 */
async function openDevices(cell: Cell, filterOf: (name: string) => string, isPrivate = false) {
  const user = cell.cleanup.use(await cell.stage.connectAsUser());
  const { name } = await user.topics.create({
    name: cell.stage.newName(),
    partitions: 1,
    private: isPrivate,
  });
  const topic = cell.client.topic(name);
  const address = `${name}/${name}`;
  const gate = Promise.withResolvers<void>();
  const connectBoth = async () => {
    const subscriber = await connectDevice(cell, `${name}-subscriber`);
    subscriber.handleMessage = (_, acknowledge) => void gate.promise.then(() => acknowledge());
    subscriber.on('message', (_, payload) => cell.arrived(JSON.parse(String(payload))));
    await subscriber.subscribeAsync(filterOf(name), { qos: 1 });
    return { subscriber, publisher: await connectDevice(cell, `${name}-publisher`) };
  };
  let devices = await connectBoth();
  const countsOfSubscriber = () => user.clients.info('ana', `${name}-subscriber`);
  const connectWithNewToken = async () => {
    if (devices.publisher.options.username !== cell.stage.user) {
      devices = await connectBoth();
    }
    for (const device of Object.values(devices)) {
      device.options.password = cell.stage.token.token;
    }
  };
  const clients: Clients = {
    async group() {
      const { subscriptions } = await user.subscriptions.list();
      const admin = cell.cleanup.use(await cell.stage.connect({ token: cell.stage.adminToken }));
      return admin.subscription(subscriptions.find(({ filter }) => filter === address)!.name);
    },
    async send(payloads) {
      const { publisher } = devices;
      // A connected client sends all messages in one write, so they get consecutive offsets.
      await waitUntil('the publisher is connected', () => publisher.connected);
      await cell.padLog((count) =>
        topic.publish(
          'filler',
          Array.from({ length: count }, () => ({ payload: 0 })),
        ),
      );
      await Promise.all(
        payloads.map((one) => publisher.publishAsync(address, JSON.stringify(one), { qos: 1 })),
      );
      const stored = [];
      for await (const message of topic.read({ filter: address })) {
        stored.push(message);
      }
      return idsOf(stored);
    },
    hold: () =>
      waitUntil(
        'all messages are in flight',
        async () => (await countsOfSubscriber()).inFlight === roundSize,
      ),
    letGo: async () => gate.resolve(),
    deploy: connectWithNewToken,
    renew: connectWithNewToken,
  };
  return { name, clients };
}

export const mqttSession: Row = {
  name: 'MQTT session',
  open: async (cell) => (await openDevices(cell, (name) => `${name}/${name}`)).clients,
};

export const mqttShare: Row = {
  name: '$share',
  open: async (cell) => (await openDevices(cell, (name) => `$share/group/${name}/${name}`)).clients,
};

/** The topic is private. Another user is a member too, and must get none of its messages. */
export const wildcardShare: Row = {
  name: 'wildcard $share',
  async open(cell) {
    const filterOf = (name: string) => `$share/group/+/${name}`;
    const { name, clients } = await openDevices(cell, filterOf, true);
    const password = await registerUser(urlOf(cell.stage.ports, 'http'), 'stranger');
    const stranger = await connectDevice(cell, 'stranger', { username: 'stranger', password });
    stranger.on('message', () =>
      cell.inBackground(Promise.reject(new Error('a stranger got a private message'))),
    );
    await stranger.subscribeAsync(filterOf(name), { qos: 1 });
    return clients;
  },
};
