import * as assert from 'uvu/assert';
import { missingPowerCuts } from '../power/synced-disk.ts';
import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { cutPowerOfAll } from './cluster-power-cuts.ts';
import { killSettings } from './kill-nine.ts';

const test = testUnless(missingPackage(...zookeeperPackages) ?? missingPowerCuts());
const { kills, seed } = killSettings(2);

test('a cluster whose nodes all lose their power at once loses, doubles and revives nothing that was confirmed', async () => {
  const report = await cutPowerOfAll(kills, seed);
  assert.equal(report.violations, [], `repeat with: SEED=${seed} npm test -- cluster-power-cuts`);
  assert.ok(
    report.confirmed > kills * 50 && report.acked > 0,
    `too little happened: ${JSON.stringify(report)}`,
  );
});

test.run();
