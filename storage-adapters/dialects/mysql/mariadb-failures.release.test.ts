import { registerMysqlFailures } from '../../test/mysql-failures.ts';
import { mysqlServer } from '../../test/server-stores.ts';

const server = mysqlServer('mariadb');

registerMysqlFailures(server, 'innodb-force-primary-key', 'ORACLE', 'tx_read_only');

server.test.run();
