// The module `chasqui/plugin/store-tests`. It must not import a development dependency.
import * as nodeTest from 'node:test';
import { registerAppend } from './append.ts';
import { registerCheckpoint } from './checkpoint.ts';
import { registerCorruption } from './corruption.ts';
import { registerIndexBlocks } from './index-blocks.ts';
import { registerInstallSnapshot } from './install-snapshot.ts';
import { registerLifecycle } from './lifecycle.ts';
import { registerState, registerStats } from './partition-state.ts';
import { registerPrune } from './prune.ts';
import { registerRead } from './read.ts';
import { registerRemove } from './remove.ts';
import { type StoreKind, Suite, type TestRunner } from './suite-harness.ts';
import { registerTruncate } from './truncate.ts';

export type { StoreData, StoreKind, TestRunner } from './suite-harness.ts';

/**
 * Registers the tests that every store must pass. They run with `node --test`, unless you pass
 * another runner.
 */
export function testStore(kind: StoreKind, runner: TestRunner = nodeTest): void {
  const suite = new Suite(kind, runner);
  registerLifecycle(suite);
  registerAppend(suite);
  registerRead(suite);
  registerTruncate(suite);
  registerCheckpoint(suite);
  registerIndexBlocks(suite);
  registerPrune(suite);
  registerInstallSnapshot(suite);
  registerRemove(suite);
  registerState(suite);
  registerCorruption(suite);
  registerStats(suite);
}
