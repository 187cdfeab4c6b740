import { registerSameResults } from '../../conformance/compare-with-memory-store.ts';
import { mysqlStores } from '../../test/server-stores.ts';

const { kind, test } = mysqlStores('mariadb');

// Fewer runs than for SQLite, because each operation takes several round trips.
registerSameResults(kind, { runs: 40, test });

test.run();
