import { usageError } from '../command-error.ts';
import type { ServingNode } from './run-node.ts';

/** The IPC message with which the parent process tells the node to keep running without it. */
export const stayMessage = 'stay';

export interface ParentProcess {
  /** Fires when the parent process has ended, even by kill -9. */
  readonly gone: AbortSignal;
  /** Notifies the parent process that the node is serving. */
  reportServing(serving: ServingNode): void;
}

/**
 * Watches the parent process through the IPC channel. @throws CommandError `usage` if there is no
 * channel
 */
export function watchParent(): ParentProcess {
  if (process.channel === undefined || !process.connected) {
    throw usageError('--stop-with-parent is for programs that start a node with an IPC channel.');
  }
  const gone = new AbortController();
  const end = () => gone.abort();
  process.once('disconnect', end);
  process.on('message', (message) => {
    if (message === stayMessage) {
      process.off('disconnect', end);
    }
  });
  return {
    gone: gone.signal,
    reportServing(serving) {
      process.send?.(serving, undefined, undefined, () => {}); // `gone` reports a dead parent.
    },
  };
}
