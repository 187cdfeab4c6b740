import { setTimeout as sleep } from 'node:timers/promises';
import { type Instance, render, useApp } from 'ink';
import { useRef } from 'react';
import type { Chasqui } from './client/client.ts';
import type { ContextMark } from './client/context-mark.ts';
import { CommandError } from './commands/command-error.ts';
import type { NamedContext } from './commands/connection/context-of.ts';
import type { ViewName } from './commands/ui/views.ts';
import type { NodesHere } from './commands/up/cluster/cluster-members.ts';
import { RowStandIns } from './components/row-stand-ins.ts';
import { UiContext, type Ui as UiParts } from './hooks/use-ui.ts';
import type { KeyContext, QuitReason } from './keys/action.ts';
import type { Size } from './layout/arrange-panes.ts';
import { otherPrograms } from './other-programs.ts';
import { Screen } from './panes/screen.tsx';
import { scrollExtent } from './panes/scroll-extent.ts';
import { clientPort } from './state/client-port.ts';
import { systemClock } from './state/clock.ts';
import type { LogInAsOwner } from './state/let-owner-in.ts';
import { ownPort } from './state/own-context.ts';
import { savedContexts } from './state/saved-contexts.ts';
import { type Session, startSession } from './state/session.ts';
import { themeFor } from './theme/theme.ts';

export interface UiOptions {
  /** Stays open: it is the caller's to close. */
  readonly client: Chasqui;
  readonly contextName: string;
  /** Where the client leads, if it may be that no context does yet. */
  readonly unsaved?: NamedContext | undefined;
  /** Where the node is on this machine. */
  readonly logInAsOwner?: LogInAsOwner | undefined;
  /** Those that were started for this screen, if they are several. */
  readonly nodesHere?: NodesHere | undefined;
  /** A sentence about the node, shown until there is something else to say. */
  readonly nodeNote?: string | undefined;
  readonly view?: ViewName | undefined;
  readonly mark?: ContextMark | undefined;
  readonly isReadOnly?: boolean | undefined;
  /** The broker that was started with this screen, and stops with it unless the user keeps it. */
  readonly startedHere?: 'node' | 'cluster' | undefined;
  /** Hears, once the terminal is as it was, what was asked for and not done when the user left. */
  readonly onUndone: (sentence: string) => void;
}

export interface UiResult {
  readonly reason: QuitReason;
}

/**
 * A character that this terminal takes for wider than we do must not push the end of its row into the next one: that
 * would shift all rows below, and they are not drawn again before they change.
 */
const lineWrap = { off: '\u001b[?7l', on: '\u001b[?7h' } as const;

/** Ink draws its first row from the column where the cursor is, which is behind what was typed while all was loaded. */
const emptyLine = '\r\u001b[K';

/** How long leaving may wait for the node to take leases back. */
const giveBackMs = 1_000;

/**
 * Takes the terminal over until the user leaves. However it ends, the terminal is as it was before. Whatever else than a
 * key ends it rejects after that, with what it was.
 */
export async function runUi({
  client,
  logInAsOwner,
  nodeNote,
  nodesHere,
  onUndone,
  unsaved,
  ...shown
}: UiOptions): Promise<UiResult> {
  const port = clientPort(client);
  const own = logInAsOwner && { name: shown.contextName, logIn: logInAsOwner, nodesHere };
  const session = startSession({
    port: own === undefined ? port : ownPort(port, own),
    contexts: savedContexts(unsaved, own),
    clock: systemClock,
    size: windowSize(),
    nodeNote,
    ...shown,
  });
  const ending = Promise.withResolvers<QuitReason>();
  // Before Ink listens for the size: the tree has its new size when Ink draws it.
  const stopListening = listenOutside(session, ending);
  const releaseStderr = holdStderr(session);
  // Ink does so too, but only after it has drawn: until then what is typed would be echoed into the screen.
  process.stdin.setRawMode(true);
  process.stdout.write(emptyLine + lineWrap.off);
  const standIns = new RowStandIns();
  const stopWritingRows = writeRows(standIns);
  const ui = { session, theme: themeFor(process.env), standIns };
  const instance = render(<Ui ui={ui} onEnd={ending.resolve} />, {
    alternateScreen: true,
    incrementalRendering: true,
    // Data comes ten times a second at most (the store sees to it): the rest are keys, and none waits for its frame.
    maxFps: 1_000,
    patchConsole: false,
    exitOnCtrlC: false,
    interactive: true,
  });
  try {
    return { reason: await Promise.race([ending.promise, failure(instance)]) };
  } finally {
    instance.unmount();
    stopWritingRows();
    process.stdout.write(lineWrap.on);
    process.stdin.setRawMode(false);
    releaseStderr();
    stopListening();
    for (const sentence of await session.stop(giveBackMs)) onUndone(sentence);
  }
}

/** A component that throws ends Ink's tree: this rejects. */
async function failure(instance: Instance): Promise<never> {
  await instance.waitUntilExit();
  throw new CommandError('failure', 'The screen ended by itself.');
}

/** Signals, the size of the window, a terminal that goes away, and errors that nobody caught. Gives the undoing. */
function listenOutside({ store }: Session, ending: PromiseWithResolvers<QuitReason>): () => void {
  const signalled = (signal: string): void =>
    ending.reject(new CommandError('interrupted', `${signal} ended the screen.`));
  const gone = (error?: Error): void =>
    ending.reject(new CommandError('failure', `The terminal has gone: ${error?.message ?? 'its input has ended'}.`));
  const uncaught = (error: unknown): void =>
    ending.reject(error ?? new CommandError('failure', 'Something failed and did not say what.'));
  const resize = (): void => store.dispatch({ type: 'resized', size: windowSize() });
  const listeners = [
    [process, 'SIGTERM', signalled],
    [process, 'SIGHUP', signalled],
    [process, 'SIGINT', signalled],
    [process, 'uncaughtException', uncaught],
    [process, 'unhandledRejection', uncaught],
    [process.stdin, 'end', gone],
    [process.stdin, 'error', gone],
    [process.stdout, 'error', gone],
    [process.stdout, 'resize', resize],
  ] as const;
  for (const [emitter, event, listener] of listeners) emitter.on(event, listener);
  return () => {
    for (const [emitter, event, listener] of listeners) emitter.off(event, listener);
  };
}

/**
 * What anything else in this process writes to the terminal would tear the screen: it is told in the status line
 * instead. Gives the undoing. A stderr that goes elsewhere is left alone.
 */
function holdStderr({ store }: Session): () => void {
  const { stderr } = process;
  if (!stderr.isTTY) return () => {};
  const write = stderr.write;
  stderr.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const text = (typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString()).trim();
    const done = rest.at(-1);
    if (text !== '') tellAside(store, text);
    if (typeof done === 'function') process.nextTick(done);
    return true;
  };
  return () => {
    stderr.write = write;
  };
}

/** It is seen for a while, and stays in the log: it may be long. */
function tellAside(store: Session['store'], text: string): void {
  const status = { tone: 'note', text, at: systemClock.now() } as const;
  store.dispatch({ type: 'told', status });
  store.dispatch({ type: 'logged', done: { ...status, command: '' } });
}

function windowSize(): Size {
  const { columns, rows } = process.stdout;
  return { columns: columns || 80, rows: rows || 24 };
}

/** Puts rows in place of what stands for them in whatever Ink writes. Gives the undoing. */
function writeRows(standIns: RowStandIns): () => void {
  const { stdout } = process;
  const write = stdout.write;
  stdout.write = (chunk: string | Uint8Array, ...rest: never[]): boolean =>
    write.call(stdout, typeof chunk === 'string' ? standIns.replacedIn(chunk) : chunk, ...rest);
  return () => {
    stdout.write = write;
  };
}

interface UiProps {
  readonly ui: UiParts;
  readonly onEnd: (reason: QuitReason) => void;
}

function Ui({ ui, onEnd }: UiProps) {
  const { session } = ui;
  const { suspendTerminal } = useApp();
  const over = useRef(false);
  // A second suspension while one lasts is refused by Ink, and needs nothing more.
  const lend = async (borrow: () => void | Promise<void>): Promise<void> => {
    const whole = async (): Promise<void> => {
      process.stdout.write(lineWrap.on);
      const hearInterrupts = ignoreInterrupts();
      await stopReading();
      try {
        await borrow();
      } finally {
        await hearInterrupts();
        process.stdout.write(emptyLine + lineWrap.off);
      }
    };
    await suspendTerminal(whole);
  };
  const lendIfPossible = (borrow: () => void | Promise<void>): void => void lend(borrow).catch(() => {});
  const keys: KeyContext = {
    session,
    quit: (reason) => {
      over.current = true;
      onEnd(reason);
    },
    suspend: () => lendIfPossible(stopProcessGroup),
    // Leaving the alternate screen and coming back draws everything anew.
    redraw: () => lendIfPossible(() => {}),
    programs: otherPrograms(lend, process.env),
    extent: () => scrollExtent(session.store.state()),
  };
  return (
    <UiContext value={ui}>
      <Screen keys={keys} isOver={() => over.current} />
    </UiContext>
  );
}

/** Whoever started this passes a signal on that the terminal has sent already. */
const passedOnMs = 50;

/**
 * A program that has the terminal hears Ctrl-C itself. The whole group gets it, and nobody here is to take it for their own: neither the
 * screen nor the command that opened it. Gives the undoing.
 */
function ignoreInterrupts(): () => Promise<void> {
  const listeners = process.listeners('SIGINT');
  let isHeard = false;
  const ignore = (): void => {
    isHeard = true;
  };
  process.on('SIGINT', ignore);
  for (const listener of listeners) process.off('SIGINT', listener);
  return async () => {
    if (isHeard) await sleep(passedOnMs);
    for (const listener of listeners) process.on('SIGINT', listener);
    process.off('SIGINT', ignore);
  };
}

/**
 * Ink listens no more while the terminal is lent, but the stream would go on reading: what is typed for another program
 * would be ours. Ink's next listener reads again.
 */
async function stopReading(): Promise<void> {
  // Only when Node has seen that nobody listens does a pause mean anything, and the reading ends a tick after it.
  await new Promise(setImmediate);
  process.stdin.pause();
  await new Promise(setImmediate);
}

/** A group without a shell to continue it is not stopped by the kernel, so the wait has an end of its own. */
const notStoppedMs = 500;

/**
 * Stops this process and everything that the shell started with it (npm, its shell): stopping only ourselves would
 * leave the shell waiting for npm. Resolves when the group goes on.
 */
async function stopProcessGroup(): Promise<void> {
  const goneOn = Promise.withResolvers<void>();
  const timer = setTimeout(goneOn.resolve, notStoppedMs);
  process.once('SIGCONT', goneOn.resolve);
  process.kill(0, 'SIGTSTP');
  await goneOn.promise;
  process.off('SIGCONT', goneOn.resolve);
  clearTimeout(timer);
}
