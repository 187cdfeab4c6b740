import { missingPackage, testUnless } from '../../test/rig/test-unless.ts';
import { sharedZooKeeper, zookeeperPackages } from '../../test/rig/with-zookeeper.ts';
import { contractLength, coordinatorContract } from '../test/coordinator-contract.ts';
import { withCoordinatorsOf } from './test/with-coordinators.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

const withServer = sharedZooKeeper({}, contractLength());
let clusters = 0;

coordinatorContract(test, {
  withCluster: (body) =>
    withServer((ensemble) => {
      clusters += 1;
      return withCoordinatorsOf(ensemble, `/chasqui/${clusters}`, 4, body);
    }),
});

test.run();
