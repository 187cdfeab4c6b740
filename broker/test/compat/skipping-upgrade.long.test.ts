import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { zookeeperPackages } from '../rig/with-zookeeper.ts';
import { unpackRelease } from './releases.ts';
import { runUnderLoad, upgrade } from './upgrade-steps.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

test('three nodes of c4bb6b09 skip a release, and are upgraded one by one under load', () =>
  runUnderLoad(unpackRelease('c4bb6b09'), [upgrade]));

test.run();
