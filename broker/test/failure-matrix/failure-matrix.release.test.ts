import { zookeeperPackages } from '../rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../rig/test-unless.ts';
import { releaseColumns, testColumns } from './test-columns.ts';

const test = testUnless(missingPackage(...zookeeperPackages));

testColumns(test, releaseColumns);

test.run();
