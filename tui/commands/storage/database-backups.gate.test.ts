import { databasePackages, databases } from '../../../broker/test/rig/databases/database-nodes.ts';
import { missingPackage, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { checkRoundTrip, withBackup } from './test/database-backups.ts';

const test = testUnless(missingPackage(...databasePackages));

for (const [name, withServer] of Object.entries(databases)) {
  test(`${name}: a running node's backup is restored under the same name, also after an interruption`, () =>
    withServer((server) => withBackup(server, checkRoundTrip)));
}

test.run();
