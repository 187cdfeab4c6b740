import { registerSameResults } from '../../conformance/compare-with-memory-store.ts';
import { postgresStores } from '../../test/server-stores.ts';

const { kind, test } = postgresStores();

// Fewer runs than for SQLite, because each operation takes several round trips.
registerSameResults(kind, { runs: 40, test });

test.run();
