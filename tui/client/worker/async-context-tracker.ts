const AsyncStore = globalThis.process?.getBuiltinModule?.('node:async_hooks').AsyncLocalStorage;

/**
 * Finds out which call of a program's function has led to the running code. A browser knows that
 * only before the function's first `await`.
 */
export class AsyncContextTracker<Run> {
  readonly #store = AsyncStore && new AsyncStore<Run | undefined>();
  #onStack: Run | undefined;

  get current(): Run | undefined {
    return this.#onStack ?? this.#store?.getStore();
  }

  callAs<T>(run: Run | undefined, action: () => T): T {
    const outer = this.#onStack;
    this.#onStack = run;
    try {
      return this.#store ? this.#store.run(run, action) : action();
    } finally {
      this.#onStack = outer;
    }
  }
}
