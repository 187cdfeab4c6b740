import { CommandError } from '../../commands/command-error.ts';
import type { ScreenOptions, Terminal } from '../screen.ts';
import { ScreenSession } from '../screen-session.ts';
import { views } from '../views/views.ts';
import { copyToClipboard } from './clipboard.ts';
import { FramePacer } from './frame-pacer.ts';
import { InkDisplay } from './ink-display.tsx';
import { SigintSuppressor } from './sigint-suppressor.ts';
import { TerminalModes } from './terminal-modes.ts';
import { WindowTitle } from './window-title.ts';

export interface RunScreenOptions extends ScreenOptions {
  readonly noMouse?: boolean | undefined;
  /** Prints a sentence after the screen has closed. */
  readonly note: (sentence: string) => void;
}

const { stdin, stdout, stderr } = process;

/** Runs the screen until the user quits. The terminal is restored however the screen ends. */
export async function runScreen(options: RunScreenOptions): Promise<'quit' | 'keep'> {
  const ending = Promise.withResolvers<'quit' | 'keep'>();
  const closing = new AbortController();
  const mute = new SigintSuppressor();
  const title = new WindowTitle(stdout, process.env);
  const pacer: FramePacer = new FramePacer(stdout, (frame) => ink.show(frame));
  const terminal: Terminal = {
    setTitle: (text) => title.set(text),
    ring: () => void stdout.write('\u0007'),
    quit: ending.resolve,
    copy: (bytes) => copyToClipboard(bytes, stdout, process.env),
    lend: (work) => lend({ ink, modes, mute, pacer, closing: closing.signal }, work),
  };
  const session = new ScreenSession(views, options, terminal, (frame) => pacer.offer(frame));
  const modes = new TerminalModes(title, !options.noMouse, {
    onInput: (inputs) => {
      mute.keyPressed();
      session.input(inputs);
    },
    onReceipt: () => pacer.confirm(),
    onBackground: (brightness) => {
      ink.setBackground(brightness);
      session.screen.redraw(true);
    },
  });
  const undos = [listen(session, pacer, ending.reject), holdStderr(session)];
  modes.set();
  pacer.start();
  const ink = new InkDisplay();
  ink.ended.then(
    () => ending.reject(new CommandError('failure', 'The screen closed unexpectedly.')),
    ending.reject,
  );
  session.screen.hasMotion = !ink.isSpoken;
  try {
    resize(session);
    return await ending.promise;
  } finally {
    closing.abort();
    const stopped = session.stop();
    await pacer.stop();
    // Without an alternate screen, as in GNU screen, the last frame would stay, and the prompt
    // would follow its last row.
    await ink.show(undefined);
    mute.end();
    modes.reset();
    ink.close();
    for (const undo of undos) {
      undo();
    }
    for (const sentence of await stopped) {
      options.note(sentence);
    }
  }
}

function resize(session: ScreenSession): void {
  session.screen.size = { width: stdout.columns || 80, height: stdout.rows || 24 };
  session.update();
}

/**
 * Makes Node read the size again. Only the program in the foreground gets the signal when the
 * window changes.
 */
function readSize(): void {
  process.kill(process.pid, 'SIGWINCH');
}

interface TerminalParts {
  readonly ink: InkDisplay;
  readonly modes: TerminalModes;
  readonly mute: SigintSuppressor;
  readonly pacer: FramePacer;
  /** Aborted when the screen begins to close. */
  readonly closing: AbortSignal;
}

/**
 * Leaves the keyboard to another program, including Ctrl-C, which the terminal sends to the whole
 * process group.
 */
async function lend(
  { ink, modes, mute, pacer, closing }: TerminalParts,
  work: () => Promise<void>,
): Promise<void> {
  await pacer.stop();
  if (closing.aborted) {
    return;
  }
  mute.begin();
  modes.reset();
  await ink.suspend(async () => {
    // Node stops reading one tick after the stream is paused.
    await new Promise(setImmediate);
    try {
      await work();
    } finally {
      if (!closing.aborted) {
        modes.set();
        pacer.start();
        readSize();
      }
    }
  });
}

/**
 * Listens for signals, resizing, a closed terminal and uncaught errors. Returns a function that
 * stops listening.
 */
function listen(
  session: ScreenSession,
  pacer: FramePacer,
  fail: (error: unknown) => void,
): () => void {
  const signalled = (signal: string) =>
    fail(new CommandError('interrupted', `${signal} ended the screen.`));
  const gone = (error?: Error) =>
    fail(
      new CommandError(
        'failure',
        `The terminal has gone: ${error?.message ?? 'its input has ended'}.`,
      ),
    );
  const inputGone = (error?: Error) => {
    pacer.forgetTerminal();
    gone(error);
  };
  const uncaught = (error: unknown) =>
    fail(error ?? new CommandError('failure', 'An unknown error ended the screen.'));
  const listeners = [
    [process, 'SIGTERM', signalled],
    [process, 'SIGHUP', signalled],
    [process, 'SIGINT', signalled],
    [process, 'SIGCONT', readSize],
    [process, 'uncaughtException', uncaught],
    [process, 'unhandledRejection', uncaught],
    [stdin, 'end', inputGone],
    [stdin, 'error', inputGone],
    [stdout, 'error', gone],
    [stdout, 'resize', () => resize(session)],
  ] as const;
  for (const [emitter, event, listener] of listeners) {
    emitter.on(event, listener);
  }
  return () => {
    for (const [emitter, event, listener] of listeners) {
      emitter.off(event, listener);
    }
  };
}

/**
 * Shows this process's stderr in the status line and the log, because it would tear the screen.
 * Returns the undo.
 */
function holdStderr(session: ScreenSession): () => void {
  if (!stderr.isTTY) {
    return () => {};
  }
  const { write } = stderr;
  stderr.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const text = Buffer.from(chunk).toString().trim();
    const done = rest.at(-1);
    if (text !== '') {
      const { activity } = session.screen;
      activity.notify(text);
      activity.record({ tone: 'note', text });
    }
    if (typeof done === 'function') {
      process.nextTick(done);
    }
    return true;
  };
  return () => {
    stderr.write = write;
  };
}
