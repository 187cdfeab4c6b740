import { registerStoreTests } from '../../conformance/register-with-uvu.ts';
import { registerLongLog } from '../../test/long-log.ts';
import { registerScripts } from '../../test/mysql-scripts.ts';
import { registerPipelinedCommits } from '../../test/pipelined-commits.ts';
import { registerRefusedScripts } from '../../test/refused-scripts.ts';
import { mysqlStores } from '../../test/server-stores.ts';
import {
  protocols,
  registerMysqlFailovers,
  registerUnlistedErrors,
} from '../../test/unlisted-errors.ts';
import { MysqlServer } from './mysql-server.ts';

const { kind, server, test } = mysqlStores('mysql');

registerStoreTests(kind, test);
registerLongLog('mysql', test, server, MysqlServer);
registerPipelinedCommits(test, server);
registerScripts(test, server);
registerRefusedScripts(test, server);
registerUnlistedErrors(test, server, protocols.mysql);
registerMysqlFailovers(test, server);

test.run();
