import { registerSameResults } from '../../conformance/same-results.ts';
import { postgresStores } from '../../test/server-stores.ts';

const { kind, test } = postgresStores();

// Fewer runs than for SQLite, because each operation takes several round trips.
registerSameResults(kind, { runs: 40, test });

test.run();
