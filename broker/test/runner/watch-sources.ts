import { existsSync, watch } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { isFromSource, sourceDirectories } from './list-test-files.ts';
import { build } from './source-or-build.ts';

/** An editor saves a file in several steps, and a formatter may follow. */
const settleMs = 100;

/**
 * Calls `run`, and again after each change to a source file, until `signal` aborts. A change ends
 * the current run.
 */
export async function runOnEachChange(
  run: (signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
): Promise<void> {
  let changed = new AbortController();
  for (const directory of sourceDirectories.filter((directory) => existsSync(directory))) {
    watch(directory, { recursive: true, signal }, (_event, name) => {
      if (/^(?!generated\/).*\.(?:tsx?|proto|scenario)$/.test(name ?? '')) {
        changed.abort();
      }
    });
  }
  for (let isBuilt = true; ;) {
    const outdated = AbortSignal.any([signal, changed.signal]);
    if (isBuilt) {
      await run(outdated);
    }
    if (!outdated.aborted) {
      console.log('--    waiting for changes; Ctrl-C ends');
      await new Promise((resolve) => outdated.addEventListener('abort', resolve));
    }
    await sleep(settleMs);
    if (signal.aborted) {
      return;
    }
    changed = new AbortController();
    console.log('--    building');
    isBuilt = build({ isFromSource });
  }
}
