import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { gateColumns, testColumns } from './test-columns.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

testColumns(test, gateColumns);

test.run();
