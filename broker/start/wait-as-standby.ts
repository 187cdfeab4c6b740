import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from 'pino';
import { type StorageAdapter, StorageError } from '../../storage-adapters/storage-adapter.ts';
import type { StartupStatusServer } from './startup-status-server.ts';

/** The means with which a starting node waits, and says why. */
export interface StartDependencies {
  readonly log: Logger;
  readonly statusServer: Pick<StartupStatusServer, 'show'>;
  /** Aborts when the start is cancelled. */
  readonly signal: AbortSignal | undefined;
}

/** The delay between two attempts to open a plugin's store. */
const openAgainMs = 1_000;

/** Whether a store could not be opened because another node has it. */
export function isInUse(error: unknown): error is StorageError {
  return error instanceof StorageError && error.code === 'in_use';
}

/** Waits until no other node uses the store. The log and the REST addresses say why it waits. */
export async function standBy(
  storage: StorageAdapter,
  { log, statusServer, signal = new AbortController().signal }: StartDependencies,
): Promise<void> {
  let sentence: string | undefined;
  const currentSentence = () => sentence;
  const onWaiting = (reason: string) => {
    const before = sentence;
    sentence = `This node is a standby: ${reason}`;
    if (sentence !== before) {
      log.info(sentence);
      statusServer.show(currentSentence);
    }
  };

  if (storage.waitForLock === undefined) {
    await tryUntilFree(storage, onWaiting, signal);
  } else {
    await storage.waitForLock(onWaiting, signal);
  }
  sentence = undefined;
}

/** Waits for a store that cannot watch its lock, by opening it. */
async function tryUntilFree(
  storage: StorageAdapter,
  onWaiting: (reason: string) => void,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    try {
      await storage.open();
      return await storage.close();
    } catch (error) {
      if (!isInUse(error)) {
        throw error;
      }
    }
    onWaiting('the store is in use by another node');
    await sleep(openAgainMs, undefined, { signal });
  }
}
