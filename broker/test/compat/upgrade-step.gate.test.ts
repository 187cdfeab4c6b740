import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { previousRelease } from './releases.ts';
import { runUnderLoad, upgradeOne } from './upgrade-steps.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test(`one of three nodes of ${previousRelease.version} is upgraded under load, leads, and forwards to the old ones`, () =>
  runUnderLoad([upgradeOne]));

test.run();
