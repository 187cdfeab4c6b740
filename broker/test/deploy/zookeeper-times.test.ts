import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse, parseAllDocuments } from 'yaml';
import { sessionTimeoutMs } from '../../coordinator/zookeeper/zookeeper-coordinator.ts';
import { readZooCfg } from '../rig/cluster/zoo-cfg.ts';

const { tickTime, initLimit, syncLimit } = readZooCfg();
const tickMs = Number(tickTime);

test("ZooKeeper grants a node's session the time that the node asks for", () => {
  assert.ok(2 * tickMs <= sessionTimeoutMs && sessionTimeoutMs <= 20 * tickMs);
});

test('ZooKeeper notices a silent leader within a third of a session', () => {
  assert.ok(Number(syncLimit) * tickMs <= sessionTimeoutMs / 3);
});

test('compose and Kubernetes give ZooKeeper the times of zoo.cfg', () => {
  const { services } = parse(readFileSync('deploy/compose.yaml', 'utf8'), { merge: true });
  const objects = parseAllDocuments(readFileSync('deploy/kubernetes/cluster.yaml', 'utf8')).map(
    (one) => one.toJS(),
  );
  const { spec } = objects.find(
    ({ kind, metadata }) => kind === 'StatefulSet' && metadata.name === 'zookeeper',
  );
  const variables: { name: string; value: string }[] = spec.template.spec.containers[0].env;
  const ofPod = Object.fromEntries(variables.map(({ name, value }) => [name, value]));
  for (const env of [
    services.zk1.environment,
    services.zk2.environment,
    services.zk3.environment,
    ofPod,
  ]) {
    const times = [env.ZOO_TICK_TIME, env.ZOO_INIT_LIMIT, env.ZOO_SYNC_LIMIT];
    assert.equal(times.map(String), [tickTime, initLimit, syncLimit]);
  }
});

test.run();
