import { connectAsync, type MqttClient } from 'mqtt';
import * as assert from 'uvu/assert';
import { MqttWorkload } from '../faults/cluster/mqtt-workload.ts';
import { withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { patienceMs, slowly, waitUntil } from '../rig/wait-until.ts';
import { Random } from '../simulation/random.ts';
import { ana, numbers } from './mqtt-node.ts';
import { PacketClient } from './packet-client.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const names = ['n1', 'n2', 'n3'];
const texts = numbers(2_000);

/** Connects mqtt.js with a persistent session. It reconnects by itself, to each port in turn. */
async function connectTo(ports: readonly number[], clientId: string): Promise<MqttClient> {
  const servers = ports.map((port) => ({ host: '127.0.0.1', port }));
  const retries = { reconnectPeriod: 100, reconnectOnConnackError: true, resubscribe: false };
  const client = await connectAsync({
    ...ana,
    ...retries,
    servers,
    clientId,
    clean: false,
  } as never);
  return client.on('error', () => {});
}

test('the clients of a killed leader go on elsewhere with each QoS 2 message once, and a will is sent once', () =>
  withEmptyCluster(async (rig) => {
    const ports = await freePorts(3);
    await Promise.all(
      names.map((name, index) => rig.start(name, {}, [`mqtt://127.0.0.1:${ports[index]}`])),
    );
    rig.token = await registerUser(rig.nodes.get('n1')!.address);
    const { partitions } = await rig.settled('n1');
    const { body: topic } = await rig.call('n1', 'POST', '/v1/topics', { name: 'meter' });
    const { leader } = partitions.find(({ partition }) => partition === topic.partitions[0])!;
    ports.unshift(...ports.splice(names.indexOf(leader), 1));
    const sender = await connectTo(ports, 'sender');
    const receiver = await connectTo(ports, 'receiver');
    try {
      const received: Record<string, string[]> = { 'meter/value': [], 'meter/status': [] };
      receiver.on('message', (name, payload) => {
        if (received[name]!.push(String(payload)) === 500) {
          rig.nodes.get(leader)!.kill('SIGKILL');
        }
      });
      await receiver.subscribeAsync('meter/#', { qos: 2 });
      const will = { topic: 'meter/status', payload: Buffer.from('offline'), qos: 2 } as const;
      await new PacketClient(`mqtt://127.0.0.1:${ports[0]}`).connect({ ...ana, will });
      const unsent = texts.values();
      const send = async () => {
        for (const text of unsent) {
          await sender.publishAsync('meter/value', text, { qos: 2 });
        }
      };
      await Promise.all(Array.from({ length: 50 }, send));
      await waitUntil('the will', () => received['meter/status']!.length > 0);
      await sender.publishAsync('meter/status', 'end', { qos: 2 });
      await waitUntil('the last message', () => received['meter/status']!.includes('end'));
      assert.equal(received, { 'meter/value': texts, 'meter/status': ['offline', 'end'] });
    } finally {
      await Promise.all([sender.endAsync(true), receiver.endAsync(true)]);
    }
  }));

test('10,000 QoS 2 messages pass once each way while nodes are killed and every step of the handshake is cut', () =>
  withEmptyCluster(async (rig) => {
    const urls = (await freePorts(3)).map((port) => `mqtt://127.0.0.1:${port}`);
    const start = (name: string) => rig.start(name, {}, [urls[names.indexOf(name)]!]);
    await Promise.all(names.map(start));
    rig.token = await registerUser(rig.nodes.get('n1')!.address);
    const load = { levels: [2], messagesPerRound: 100, messages: 10_000, cutEvery: 2_500 } as const;
    const workload = new MqttWorkload({
      login: ana,
      urls: () => urls,
      random: new Random(1),
      ...load,
    });
    const { sent, topic } = workload.flows[0]!;
    try {
      await workload.start();
      for (const count of [2_000, 6_000]) {
        await waitUntil(`${count} messages are sent`, () => sent.length >= count, slowly);
        const { body } = await rig.call('n1', 'GET', `/v1/topics/${topic}`);
        const { leader } = (await rig.settled('n1')).partitions.find(
          (one) => one.partition === body.partitions[0],
        )!;
        await rig.nodes.get(leader)!.kill('SIGKILL');
        await start(leader);
      }
      await waitUntil('all messages are sent', () => sent.length === load.messages);
      assert.equal(await workload.finish(patienceMs), []);
      assert.is(
        new Set(workload.shared.cuts).size,
        8,
        'four packet types were cut in both directions',
      );
    } finally {
      workload.stop();
    }
  }));

test.run();
