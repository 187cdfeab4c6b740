import { test as uvuTest } from 'uvu';
import { testStore } from './store-tests.ts';
import type { RegisterTest, StoreKind } from './suite-harness.ts';

/** Registers the store tests with uvu. The calling file ends with `test.run()`. */
export function registerStoreTests(kind: StoreKind, test: RegisterTest = uvuTest): void {
  testStore(kind, { test, after: uvuTest.after });
}
