import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { stopMs } from '../../../tui/commands/up/start-child-node.ts';
import { parseZooKeeperUrl } from '../../coordinator/zookeeper/parse-zookeeper-url.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import {
  type Loose,
  objectIn,
  Pod,
  readManifest,
  readmeCommands,
  runInShell,
  variablesOf,
} from './kubernetes-pod.ts';

const single = readManifest('single.yaml');
const cluster = readManifest('cluster.yaml');
const podOf = (manifest: Loose[], name: string) =>
  objectIn(manifest, 'StatefulSet', name).spec.template.spec;

test('the single node starts with the secret from the README, passes its probes, and keeps messages over a restart', () =>
  withTemporaryDirectory(async (directory) => {
    const podEnv = { directory, ip: '127.0.0.1', ports: await freePorts(1) };
    const { install, logIn } = readmeCommands(podEnv.ports[0]!);
    await runInShell(directory, install);
    assert.not(readdirSync(join(directory, 'secret-chasqui')).includes('ca.key.pem'));
    await using first = new Pod(single, 0, podEnv);
    await first.ready();
    await runInShell(directory, [...logIn, 'chasqui queue create q', 'chasqui queue send q 42']);
    assert.is(await first.terminate(), 0);
    await using second = new Pod(single, 0, podEnv);
    await second.ready();
    assert.match(await runInShell(directory, ['chasqui queue receive q']), '"payload":42');
  }));

test("the README's backup of a running pod brings a purged message back", () =>
  withTemporaryDirectory(async (directory) => {
    const podEnv = { directory, ip: '127.0.0.1', ports: await freePorts(1) };
    const { install, logIn, backUp, restore } = readmeCommands(podEnv.ports[0]!);
    await runInShell(directory, install);
    await using first = new Pod(single, 0, podEnv);
    await first.ready();
    await runInShell(directory, [...logIn, 'chasqui queue create q', 'chasqui queue send q 42']);

    await runInShell(directory, [...backUp, ...backUp, 'chasqui queue purge q --yes']);
    await first.terminate();
    await runInShell(directory, [backUp[0]!, ...restore]);

    await using second = new Pod(single, 0, podEnv);
    await second.ready();
    assert.match(await runInShell(directory, ['chasqui queue receive q']), '"payload":42');
  }));

test("the pod for a restore mounts a node's volume as the node does", () => {
  const [{ spec }] = readManifest('restore.yaml');
  const node = podOf(single, 'chasqui');
  assert.equal(spec.securityContext, node.securityContext);
  assert.equal(spec.containers[0].securityContext, node.containers[0].securityContext);
  assert.equal(spec.containers[0].volumeMounts[0], node.containers[0].volumeMounts[0]);
  assert.is(spec.volumes[0].persistentVolumeClaim.claimName, 'data-chasqui-0');
});

test("a node has the checklist's heap, which is half of its memory limit", () => {
  const checklist = readFileSync('docs/production.md', 'utf8');
  const [, option, heapMb] = /`NODE_OPTIONS=(--max-old-space-size=(\d+))`/.exec(checklist)!;
  for (const manifest of [single, cluster]) {
    const [container] = podOf(manifest, 'chasqui').containers;
    assert.is(variablesOf(container, {}).NODE_OPTIONS, option);
    assert.is(container.resources.limits.memory, `${(2 * Number(heapMb)) / 1024}Gi`);
  }
});

test('each service, selector and volume refers to something in its manifest', () => {
  for (const manifest of [single, cluster]) {
    for (const { metadata, spec } of manifest.filter(({ kind }) => kind === 'StatefulSet')) {
      const { labels } = spec.template.metadata;
      const { containers, volumes = [] } = spec.template.spec;
      const service = objectIn(manifest, 'Service', spec.serviceName).spec;
      const names = (items: Loose[]) => items.map((item) => (item.metadata ?? item).name).sort();
      assert.equal([service.selector, spec.selector.matchLabels], [labels, labels], metadata.name);
      for (const { targetPort } of service.ports) {
        assert.ok(names(containers[0].ports).includes(targetPort));
      }
      assert.equal(
        names(containers[0].volumeMounts),
        names([...volumes, ...spec.volumeClaimTemplates]),
      );
    }
  }
});

test('the pods of a cluster start together, run on different machines and zones, and are evicted one at a time', () => {
  for (const name of ['chasqui', 'zookeeper']) {
    const { replicas, podManagementPolicy, selector } = objectIn(cluster, 'StatefulSet', name).spec;
    assert.equal([replicas, podManagementPolicy], [3, 'Parallel']);
    assert.equal(
      podOf(cluster, name).affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution,
      [{ topologyKey: 'kubernetes.io/hostname', labelSelector: selector }],
    );
    const [{ topologyKey, labelSelector }] = podOf(cluster, name).topologySpreadConstraints;
    assert.equal([topologyKey, labelSelector], ['topology.kubernetes.io/zone', selector]);
    assert.equal(objectIn(cluster, 'PodDisruptionBudget', name).spec, {
      maxUnavailable: 1,
      selector,
    });
  }
});

test('a node has time for its shutdown', () => {
  for (const manifest of [single, cluster]) {
    const { terminationGracePeriodSeconds, containers } = podOf(manifest, 'chasqui');
    const sleepSeconds = Number(containers[0].lifecycle?.preStop.exec.command[1] ?? 0);
    assert.ok((terminationGracePeriodSeconds - sleepSeconds) * 1_000 >= 2 * stopMs);
  }
});

test('the nodes and the ZooKeeper servers use the host names that Kubernetes gives those servers', () => {
  const { ordinals, serviceName } = objectIn(cluster, 'StatefulSet', 'zookeeper').spec;
  const ids: number[] = [0, 1, 2].map((index) => index + ordinals.start);
  const hostOf = (id: number) => `zookeeper-${id}.${serviceName}`;
  const [nodes, servers] = ['chasqui', 'zookeeper'].map((name) =>
    variablesOf(podOf(cluster, name).containers[0], {}),
  );
  assert.equal(
    parseZooKeeperUrl(nodes!.CHASQUI_NODE_COORDINATOR!).servers,
    ids.map((id) => ({ host: hostOf(id), port: 2181 })),
  );
  assert.is(
    servers!.ZOO_SERVERS,
    ids.map((id) => `server.${id}=${hostOf(id)}:2888:3888;2181`).join(' '),
  );
  const { clusterIP, publishNotReadyAddresses } = objectIn(cluster, 'Service', serviceName).spec;
  assert.equal([clusterIP, publishNotReadyAddresses], ['None', true]);
});

test.run();
