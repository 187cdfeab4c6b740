import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { releases, unpackRelease } from './releases.ts';
import { runUnderLoad, upgrade } from './upgrade-steps.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

// upgrade.release.test.ts has the first release, and cluster-upgrade.release.test.ts the newest.
for (const commit of releases.slice(1, -1)) {
  test(`three nodes of ${commit} skip releases, and are upgraded one by one under load`, () =>
    runUnderLoad(unpackRelease(commit), [upgrade]));
}

test.run();
