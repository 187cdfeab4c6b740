import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { isFullMatrix } from '../rig/full-matrix.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { previousRelease } from './releases.ts';
import {
  returnOthers,
  runUnderLoad,
  upgrade,
  upgradeAndReturnFirst,
  upgradeFirst,
} from './upgrade-steps.ts';

const test = testUnless(missingPackage(...zookeeperPackages));
const lastSteps = isFullMatrix ? [returnOthers, upgrade] : [upgradeFirst];

test(`three nodes of ${previousRelease.version} are upgraded one by one under load, and can go back until the level rises`, () =>
  runUnderLoad([upgradeAndReturnFirst, ...lastSteps]));

test.run();
