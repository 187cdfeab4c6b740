import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { zookeeperPackages } from '../rig/with-zookeeper.ts';
import { newestRelease, unpackRelease } from './releases.ts';
import { runUnderLoad, upgrade, upgradeAndGoBack } from './upgrade-steps.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test(`three nodes of ${newestRelease} are upgraded one by one under load, go back, and are upgraded for good`, () =>
  runUnderLoad(unpackRelease(newestRelease), [upgradeAndGoBack, upgrade]));

test.run();
