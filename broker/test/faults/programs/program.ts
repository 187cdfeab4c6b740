import type { ServedNode } from '../cluster/served-node.ts';
import type { ClientKind, Progress } from './progress.ts';

/** The settings and tools that all programs of a run share. */
export interface ProgramContext {
  /**
   * The nodes that the programs are given. The SDK tries the first one first. Devices also follow
   * later changes.
   */
  readonly nodes: readonly ServedNode[];
  readonly token: string;
  readonly queues: readonly string[];
  readonly topics: readonly string[];
  /** Closes the programs' clients at the end. */
  readonly cleanup: AsyncDisposableStack;
  /** Adds a client whose progress is judged. */
  track(kind: ClientKind, name: string): Progress;
  /** Calls `step` at the programs' rate until they stop sending. */
  repeat(step: () => Promise<unknown>): void;
}
