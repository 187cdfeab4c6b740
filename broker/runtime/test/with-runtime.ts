import { MemoryStorageAdapter } from '../../../storage-adapters/memory-storage-adapter.ts';
import type { StorageAdapter } from '../../../storage-adapters/storage-adapter.ts';
import { createStandaloneCoordinator } from '../../coordinator/standalone/standalone-coordinator.ts';
import { NodeRouter } from '../../router/node-router.ts';
import { NodeRuntime, type RuntimeOptions } from '../node-runtime.ts';
import { type MaintenanceSettings, maintenanceDefaults } from '../store/maintenance.ts';
import type { Clock } from '../time/clock.ts';

/** A clock that moves only when the test calls `tick`. */
export class TestClock implements Clock {
  /** The sum of all jumps of the date, in ms. */
  setBy = 0;
  doubtMs = 0;
  #steadyNow = 1_000_000;
  readonly #timers = new Set<{
    readonly intervalMs: number;
    dueAt: number;
    readonly callback: () => void;
  }>();

  now(): number {
    return this.#steadyNow + this.setBy;
  }

  earliest(): number {
    return Math.max(0, this.now() - this.doubtMs);
  }

  steady(): number {
    return this.#steadyNow;
  }

  every(intervalMs: number, callback: () => void): () => void {
    const timer = { intervalMs, dueAt: this.#steadyNow + intervalMs, callback };
    this.#timers.add(timer);
    return () => this.#timers.delete(timer);
  }

  everyShared(intervalMs: number, callback: () => void): () => void {
    return this.every(intervalMs, callback);
  }

  /** Moves time and calls every timer that is due, once. */
  tick(ms: number): void {
    this.#steadyNow += ms;
    for (const timer of [...this.#timers]) {
      if (timer.dueAt > this.#steadyNow || !this.#timers.has(timer)) {
        continue;
      }
      timer.dueAt = this.#steadyNow + timer.intervalMs;
      timer.callback();
    }
  }
}

export interface RuntimeRig {
  readonly runtime: NodeRuntime;
  readonly router: NodeRouter;
  readonly clock: TestClock;
  readonly storage: StorageAdapter;
  /** The errors that stopped the node. */
  readonly failures: readonly Error[];
}

/** A runtime over `storage` (default: memory) with three partitions and a test clock. */
export async function withRuntime<T>(
  use: (rig: RuntimeRig) => Promise<T>,
  options: {
    storage?: StorageAdapter;
    coordinator?: RuntimeOptions['coordinator'];
    maintenance?: Partial<MaintenanceSettings>;
    clock?: TestClock;
    rowCacheBytes?: number;
    maxFeatureLevel?: number;
    /** Collects the failures, for tests in which the node does not start. */
    failures?: Error[];
    beforeStart?: (runtime: NodeRuntime) => Promise<void>;
  } = {},
): Promise<T> {
  const { storage = new MemoryStorageAdapter(), clock = new TestClock(), failures = [] } = options;
  const runtime = new NodeRuntime({
    name: 'n1',
    coordinator: options.coordinator ?? createStandaloneCoordinator,
    maxFeatureLevel: options.maxFeatureLevel,
    storage,
    clock,
    about: () => ({ address: '', version: '0', startedAt: 0 }),
    maintenance: { ...maintenanceDefaults, ...options.maintenance },
    ...(options.rowCacheBytes === undefined ? {} : { rowCacheBytes: options.rowCacheBytes }),
    newCluster: () => ({ id: 'test', partitions: 3, leaseSecret: new Uint8Array(16).fill(7) }),
    onFailure: (error) => failures.push(error),
  });
  await options.beforeStart?.(runtime);
  await runtime.start();
  try {
    return await use({
      runtime,
      router: new NodeRouter(runtime, 'memory'),
      clock,
      storage,
      failures,
    });
  } catch (error) {
    throw failures[0] ?? error;
  } finally {
    await runtime.close();
  }
}
