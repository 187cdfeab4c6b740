import { withMariadb } from '../../../broker/test/rig/databases/with-mysql.ts';
import { registerLaggingReaders } from '../../test/lagging-readers.ts';
import { registerMysqlFailures } from '../../test/mysql-failures.ts';
import { mysqlServer } from '../../test/server-stores.ts';

const server = mysqlServer('mariadb');

registerMysqlFailures(server, 'innodb-force-primary-key', 'ORACLE', 'tx_read_only');
registerLaggingReaders(server.test, server.server, {
  withServer: withMariadb,
  asAdministrator: (url) => url.replace(/\/\/.*@/, '//root@'),
  starts: {
    '(read_only is on)': ({ process }) => process.start('--read-only'),
    '_read_only is on)': ({ process }) => process.start('--transaction-read-only'),
    '(innodb_read_only is on)': ({ process }) => process.start('--innodb-read-only'),
  },
});

server.test.run();
