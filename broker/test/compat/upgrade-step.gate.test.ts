import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { newestRelease, unpackRelease } from './releases.ts';
import { runUnderLoad, upgradeOne } from './upgrade-steps.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test(`one of three nodes of ${newestRelease} is upgraded under load, leads, and forwards to the old ones`, () =>
  runUnderLoad(unpackRelease(newestRelease), [upgradeOne]));

test.run();
