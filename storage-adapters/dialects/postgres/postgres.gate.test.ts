import { registerStoreTests } from '../../conformance/register-with-uvu.ts';
import { registerLongLog, registerRefilledLog } from '../../test/long-log.ts';
import { registerPipelinedCommits } from '../../test/pipelined-commits.ts';
import { registerPublicRoles } from '../../test/postgres-public-roles.ts';
import { registerRowAddress } from '../../test/postgres-row-address.ts';
import { postgresStores } from '../../test/server-stores.ts';
import { protocols, registerUnlistedErrors } from '../../test/unlisted-errors.ts';
import { PostgresServer } from './postgres-server.ts';

const { kind, server, test } = postgresStores();

registerStoreTests(kind, test);
registerLongLog('postgres', test, server, PostgresServer);
registerRefilledLog(test, server);
registerPipelinedCommits(test, server);
registerRowAddress(test, server);
registerPublicRoles(test, server);
registerUnlistedErrors(test, server, protocols.postgres);

test.run();
