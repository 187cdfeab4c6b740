import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../../broker/test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { type Chasqui, connect } from '../client/client.ts';
import { withCluster } from './with-cluster.ts';
import { quit, wide, withUpCommand } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux', ...zookeeperPackages));

/** Lets each of 1,000 sensors report once. Nothing is retained. */
function report(chasqui: Chasqui, round: number) {
  const reading = (sensor: number) => ({
    payload: { temperature: sensor + round / 10, battery: 100 - round },
  });
  const sensors = Array.from({ length: 1_000 }, (_, sensor) => sensor);
  return Promise.all(
    sensors.map((at) => chasqui.topic('plant').publish(`sensor-${at}/climate`, reading(at))),
  );
}

test('the keyboard finds what one sensor of 1,000 said last', () =>
  withUpCommand(wide, async ({ terminal }) => {
    await using chasqui = await connect({ context: 'local' });
    await chasqui.topics.create({ name: 'plant', partitions: 3 });
    for (const round of [1, 2, 3]) {
      await report(chasqui, round);
    }
    await terminal.type('8');
    await terminal.until(/\[addresses 1,000\]/);
    await terminal.type('/sensor-742\r');
    await terminal.until(
      /sensor-742\/climate +temperature 742\.3 · battery 97 .*temperature +742\.3 .*┌ 742\.3 .*└ 742\.1 /s,
    );
    await report(chasqui, 4);
    await terminal.until(/temperature 742\.3 → 742\.4, battery 97 → 96/);
    await quit(terminal);
    await terminal.until(/exit code 0/);
  }));

test('every node of a cluster lists the same addresses, also after a node has died', () =>
  withCluster(async ({ client, address, token, kill }) => {
    const expectRound = async (node: 'n1' | 'n2' | 'n3', round: number) => {
      await using own = await connect({ nodes: address(node), token });
      const { rows } = await waitUntil(`${node} has read the topic`, async () => {
        const page = await own.topics.addresses({ limit: 500 });
        return page.incomplete === undefined && page.addresses === 1_000 && page;
      });
      const batteries = rows
        .slice(1)
        .map(({ values }) => JSON.parse(atob(values[0]!.payloadBase64)).battery);
      assert.equal(new Set(batteries), new Set([100 - round]));
    };
    await client.topics.create({ name: 'plant', partitions: 6 });
    await report(client, 1);
    for (const node of ['n1', 'n2', 'n3'] as const) {
      await expectRound(node, 1);
    }
    await kill('n3');
    await report(client, 2);
    for (const node of ['n1', 'n2'] as const) {
      await expectRound(node, 2);
    }
  }));

test.run();
