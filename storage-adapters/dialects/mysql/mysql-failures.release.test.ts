import { registerMysqlFailures } from '../../test/mysql-failures.ts';
import { mysqlServer } from '../../test/server-stores.ts';

const server = mysqlServer('mysql');

registerMysqlFailures(server, 'sql-require-primary-key', 'ANSI', 'transaction_read_only');

server.test.run();
