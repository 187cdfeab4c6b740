import type { Chasqui } from '../../client/client.ts';
import type { NamedContext } from '../connection/context-of.ts';
import { markOfContext } from '../context/contexts.ts';
import type { NodesHere } from '../up/cluster/cluster-members.ts';
import type { ViewName } from './views.ts';

interface ScreenOptions {
  readonly client: Chasqui;
  readonly contextName: string;
  /** The connection that the terminal UI opens with. If it is not in `contexts.json` yet, a login saves it there. */
  readonly unsaved?: NamedContext | undefined;
  /** Logs in again as admin after the session has ended, with the token in a local node's data folder. */
  readonly logInAsOwner?: (() => Promise<void>) | undefined;
  /** The nodes of a local cluster that was started with the terminal UI. */
  readonly nodesHere?: NodesHere | undefined;
  /** The first text in the terminal UI's status line. It names the local broker that was started or attached to. */
  readonly nodeNote?: string | undefined;
  readonly view?: ViewName | undefined;
  readonly isReadOnly?: boolean | undefined;
  /** The broker that was started with the terminal UI, and stops with it unless the user keeps it. */
  readonly startedHere?: 'node' | 'cluster' | undefined;
  /** Prints a sentence after the terminal UI has closed. */
  readonly note: (sentence: string) => void;
}

/**
 * Runs the terminal UI until the user quits. Returns whether the local broker should keep running. Ink and React are
 * imported only here, because loading them takes a second.
 */
export async function openScreen({ note, ...options }: ScreenOptions): Promise<{ readonly isKept: boolean }> {
  const mark = await markOfContext(options.contextName);
  const { runUi } = await import('../../ui.tsx');
  const { reason } = await runUi({ ...options, mark, onUndone: note });
  return { isKept: reason === 'keep' };
}
