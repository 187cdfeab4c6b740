/** The longest time that `setTimeout` takes, 24.8 days. It fires at once for a longer one. */
const longestMs = 2 ** 31 - 1;

/** Calls `action` once after `ms`, however long that is. Returns a function that cancels it. */
export function callAfter(ms: number, action: () => void): () => void {
  const until = performance.now() + ms;
  let timer: NodeJS.Timeout;
  const wait = (leftMs: number): void => {
    timer =
      leftMs > longestMs
        ? setTimeout(() => wait(until - performance.now()), longestMs)
        : setTimeout(action, Math.max(0, leftMs));
  };
  wait(ms);
  return () => clearTimeout(timer);
}

/**
 * Waits for `ms`, however long that is. Rejects with the reason of `signal` when it fires first.
 */
export function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      return reject(signal.reason);
    }
    const stopListening =
      signal &&
      onAbort(signal, () => {
        cancel();
        reject(signal.reason);
      });
    const cancel = callAfter(ms, () => {
      stopListening?.();
      resolve();
    });
  });
}

/** The real timers, even if a test has fake ones. Browsers have no `setImmediate`. */
const realTimers = globalThis.process?.getBuiltinModule?.('node:timers') ?? globalThis;
const immediate = realTimers.setImmediate;
const { setInterval: repeat, clearInterval: stopRepeating } = realTimers;

/** Keeps the process alive until the returned function is called. */
export function keepProcessAlive(): () => void {
  const timer = repeat(() => {}, longestMs);
  return () => stopRepeating(timer as NodeJS.Timeout);
}

/** Calls `action` at the end of this tick of the event loop. */
export function atEndOfTick(action: () => void): void {
  if (immediate === undefined) {
    setTimeout(action, 0);
  } else {
    immediate(action);
  }
}

export const nextTick = (): Promise<void> => new Promise(atEndOfTick);

/** Settles as `promise` does, or rejects with the reason of the signal when that fires before. */
export function unlessAborted<T>(promise: Promise<T>, signal: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    if (signal.aborted) {
      reject(signal.reason);
    }
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
    promise.then(resolve, reject);
  });
}

/** Settles as `promise` does, or resolves with `undefined` after `ms` or when the signal fires. */
export async function withTimeout<T>(
  ms: number,
  promise: Promise<T>,
  signal: AbortSignal | undefined,
): Promise<T | undefined> {
  if (signal?.aborted) {
    return undefined;
  }

  const over = new AbortController();
  // Without a reason, `abort` would build an error with its stack.
  const end = () => over.abort(null);
  const stopListening = signal && onAbort(signal, end);
  const waited = sleep(ms, over.signal).catch(() => {});
  try {
    return await Promise.race([promise, waited.then(() => undefined)]);
  } finally {
    stopListening?.();
    end();
  }
}

const actionsOf = new WeakMap<AbortSignal, Set<() => void>>();

function runActions(this: AbortSignal): void {
  for (const action of actionsOf.get(this)!) {
    action();
  }
}

/**
 * Calls `action` when the signal aborts. Returns a function that cancels it. All actions share one
 * listener, because a signal searches its listeners each time that one is added, and Node warns of
 * more than ten.
 */
export function onAbort(signal: AbortSignal, action: () => void): () => void {
  const actions = actionsOf.get(signal) ?? new Set();
  if (actions.size === 0) {
    signal.addEventListener('abort', runActions);
  }
  actionsOf.set(signal, actions.add(action));
  return () => {
    if (actions.delete(action) && actions.size === 0) {
      signal.removeEventListener('abort', runActions);
    }
  };
}

/** Returns a signal that aborts when either signal does. */
export const eitherSignal = (one: AbortSignal | undefined, other: AbortSignal): AbortSignal =>
  one === undefined ? other : AbortSignal.any([other, one]);
