import * as assert from 'uvu/assert';
import type { MqttClient } from '../../../proto/http/mqtt-clients.ts';
import { withEmptyCluster } from '../rig/cluster/with-cluster.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { registerUser } from '../rig/test-users.ts';
import { ana, numbers } from './mqtt-node.ts';
import { PacketClient } from './packet-client.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const names = ['n1', 'n2', 'n3'];
const texts = numbers(1_200);

test('clean clients of the other nodes miss nothing when a leader is killed, and any node lists and disconnects them', () =>
  withEmptyCluster(async (rig) => {
    const ports = await freePorts(3);
    const urlOf = (node: string) => `mqtt://127.0.0.1:${ports[names.indexOf(node)]}`;
    const connect = (node: string, clientId: string) =>
      new PacketClient(urlOf(node), 4).connect({ ...ana, clientId, keepalive: 0 });
    await Promise.all(names.map((node) => rig.start(node, {}, [urlOf(node)])));
    rig.token = await registerUser(rig.nodes.get('n1')!.address);
    const { partitions } = await rig.settled('n1');
    const first = await connect('n1', 'first');
    await first.publish('home', 'creates the topic');
    await first.disconnect();
    const { body: topic } = await rig.call('n2', 'GET', '/v1/topics/home');
    const { leader } = partitions.find(({ partition }) => partition === topic.partitions[0])!;
    const [near, far] = names.filter((node) => node !== leader) as [string, string];
    const sender = await connect(near, 'sender');
    const receiver = await connect(far, 'receiver');

    await receiver.subscribe('#');
    const receiving = receiver.payloads(texts.length);
    const send = async () => {
      for (const text of texts) {
        if (text === '400') {
          rig.nodes.get(leader)!.kill('SIGKILL');
        }
        sender.send(sender.message(`home/${text}`, text, { retain: true }));
        if (Number(text) >= 50) {
          await sender.take('puback');
        }
      }
    };
    assert.equal((await Promise.all([receiving, send()]))[0], texts);
    await sender.subscribe('+/+');
    assert.equal(await sender.payloads(texts.length), texts.toSorted());

    const { clients } = (await rig.call(near, 'GET', '/v1/clients')).body;
    assert.equal(
      clients.map(({ client, node }: MqttClient) => `${client} ${node}`),
      [`receiver ${far}`, `sender ${near}`],
    );
    assert.equal((await rig.call(near, 'DELETE', '/v1/clients/ana/receiver')).status, 204);
    await receiver.closed();
  }));

test.run();
