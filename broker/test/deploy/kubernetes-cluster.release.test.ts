import * as assert from 'uvu/assert';
import { withCoordinator, zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { Pod, readManifest, readmeCommands, runInShell } from './kubernetes-pod.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('three pods form a cluster in their zones, and a pod that comes back with a new address joins it again', () =>
  withCoordinator((coordinator) =>
    withTemporaryDirectory(async (directory) => {
      const manifest = readManifest('cluster.yaml');
      const ports = await freePorts(8);
      const start = (ordinal: number, ip: string) =>
        new Pod(manifest, ordinal, {
          directory,
          ip,
          ports: ports.splice(0, 2),
          coordinator,
          zone: `zone-${ordinal}`,
        });
      const { install, logIn } = readmeCommands(ports[0]!);
      await runInShell(directory, install);
      await using first = start(0, '127.0.0.1');
      await using second = start(1, '127.0.0.1');
      await using third = start(2, '127.0.0.1');
      await Promise.all([first, second, third].map((pod) => pod.ready()));
      const send = 'chasqui queue send q 1';
      assert.match(
        await runInShell(directory, [...logIn, 'chasqui queue create q', send]),
        /"offset":\d+,"copies":3/,
      );
      assert.is(await third.terminate(), 0);
      // The node that is down keeps its zone.
      const { nodes } = JSON.parse(await runInShell(directory, ['chasqui cluster status']));
      assert.is(nodes.map(({ zone }: { zone: string }) => zone).join(), 'zone-0,zone-1,zone-2');
      await using moved = start(2, '127.0.0.2');
      await moved.ready();
      assert.match(
        await runInShell(directory, ['chasqui cluster status --wait', send]),
        /"offset":\d+,"copies":3/,
      );
    }),
  ));

test.run();
