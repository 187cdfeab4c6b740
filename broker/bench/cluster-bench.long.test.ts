import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../test/rig/test-unless.ts';
import { zookeeperPackages } from '../test/rig/with-zookeeper.ts';
import { askTiny } from './ask-tiny.ts';
import { forward } from './cluster.bench.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('forward: the same work by the leader and by another node of a real cluster, and what each costs all nodes', async () => {
  const { rows, findings } = await askTiny(forward);
  assert.is(rows.length, 6);
  const ratio = findings.find(({ what }) => what === 'send, another node : leader')!;
  assert.ok(ratio.value > 0);
  for (const { work, p50Ms } of rows) assert.ok(p50Ms! > 0, work);
});

test.run();
