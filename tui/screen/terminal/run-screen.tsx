import { render, Text, useApp, useInput, useIsScreenReaderEnabled, usePaste } from 'ink';
import { useEffect, useRef, useState } from 'react';
import { CommandError } from '../../commands/command-error.ts';
import type { Frame } from '../frame.ts';
import type { ScreenOptions, Terminal } from '../screen.ts';
import { ScreenSession } from '../screen-session.ts';
import { views } from '../views/views.ts';
import { copyToClipboard } from './clipboard.ts';
import { FullScreen } from './components/full-screen.tsx';
import { LookContext } from './components/row.tsx';
import { mouseEvents, splitKeys } from './input.ts';
import { InterruptMute } from './interrupt-mute.ts';
import { backgroundQuery, lookOf, withoutAnswer } from './look.ts';
import { WindowTitle } from './window-title.ts';

export interface RunScreenOptions extends ScreenOptions {
  readonly noMouse?: boolean | undefined;
  /** Prints a sentence after the screen has closed. */
  readonly note: (sentence: string) => void;
}

const { stdin, stdout, stderr } = process;

/** The parts of Ink that exist only inside a component. */
interface InkLink {
  show(frame: Frame): void;
  suspend(work: () => Promise<void>): Promise<void>;
}

/** Runs the screen until the user quits. The terminal is restored however the screen ends. */
export async function runScreen(options: RunScreenOptions): Promise<'quit' | 'keep'> {
  const ending = Promise.withResolvers<'quit' | 'keep'>();
  const ink: InkLink = { show: () => {}, suspend: (work) => work() };
  const mute = new InterruptMute();
  const title = new WindowTitle(stdout, process.env);
  const terminal: Terminal = {
    setTitle: (text) => title.set(text),
    ring: () => void stdout.write('\u0007'),
    quit: ending.resolve,
    copy: (bytes) => copyToClipboard(bytes, stdout, process.env),
    lend: (work) => ink.suspend(() => lend(modes, mute, work)),
  };
  const session = new ScreenSession(
    views,
    options,
    terminal,
    soon((frame) => ink.show(frame)),
  );
  const modes = terminalModes(session, title, !options.noMouse);
  const undos = [listen(session, ending.reject), holdStderr(session)];
  // Ink sets raw mode only after its first frame. Until then, typed keys would be echoed.
  stdin.setRawMode(true);
  modes.set();
  const instance = render(<App session={session} ink={ink} mute={mute} />, {
    alternateScreen: true,
    incrementalRendering: true,
    // The session limits the frames for new data. The frame for a key must not wait.
    maxFps: 1_000,
    patchConsole: false,
    exitOnCtrlC: false,
    interactive: true,
  });
  instance
    .waitUntilExit()
    .then(() => ending.reject(new CommandError('failure', 'The screen closed unexpectedly.')), ending.reject);
  try {
    return await ending.promise;
  } finally {
    mute.end();
    const stopped = session.stop();
    modes.reset();
    instance.unmount();
    stdin.setRawMode(false);
    for (const undo of undos) undo();
    for (const sentence of await stopped) options.note(sentence);
  }
}

/** The time that a frame waits for a newer one. */
const frameWaitMs = {
  /** The result of a key waits only until its requests have left. */
  key: 2,
  /** A node nearby answers within this time, so that "Loading" does not flash. */
  keyThatLoads: 20,
  /** The answers of several polls share one frame. */
  newData: 35,
};

/** Shows the latest frame after a moment, because Ink takes long for each one. */
function soon(show: (frame: Frame) => void): (frame: Frame) => void {
  let shownMoment = '';
  let dueAt = Infinity;
  let timer: NodeJS.Timeout | undefined;
  return (frame) => {
    const now = performance.now();
    const reason = frame.moment === shownMoment ? 'newData' : frame.isLoading ? 'keyThatLoads' : 'key';
    dueAt = Math.min(dueAt, now + frameWaitMs[reason]);
    const flush = (): void => {
      shownMoment = frame.moment;
      dueAt = Infinity;
      show(frame);
    };
    clearTimeout(timer);
    timer = setTimeout(flush, Math.max(0, dueAt - now));
  };
}

interface AppProps {
  readonly session: ScreenSession;
  readonly ink: InkLink;
  readonly mute: InterruptMute;
}

function App({ session, ink, mute }: AppProps) {
  const [frame, show] = useState<Frame>();
  const [look, setLook] = useState(() => lookOf(process.env, stdout.getColorDepth()));
  const [isTyped] = useState(() => withoutAnswer((background) => setLook((old) => ({ ...old, background }))));
  const { suspendTerminal } = useApp();
  const isSpoken = useIsScreenReaderEnabled();
  session.screen.hasMotion = !isSpoken;
  const spoken = useRef({ moment: '', text: '' });
  useInput((input, key) => {
    mute.keyPressed();
    session.input(splitKeys(input, key).filter(isTyped));
  });
  usePaste((pasted) => session.input([{ pasted }]));
  useEffect(() => {
    ink.show = show;
    ink.suspend = suspendTerminal;
    resize(session);
  }, [ink, session, suspendTerminal]);
  useEffect(() => {
    if (look.colors === 256) stdout.write(backgroundQuery);
  }, [look.colors]);
  if (frame === undefined) return null;
  if (isSpoken) {
    if (spoken.current.moment !== frame.moment) spoken.current = { moment: frame.moment, text: frame.spoken() };
    return <Text>{spoken.current.text}</Text>;
  }
  return (
    <LookContext value={look}>
      <FullScreen {...frame.picture} />
    </LookContext>
  );
}

function resize(session: ScreenSession): void {
  session.screen.size = { width: stdout.columns || 80, height: stdout.rows || 24 };
  session.update();
}

/**
 * Switches the modes that Ink does not know. Line wrap is off, so that a character of unexpected width cannot shift the
 * rows below. Mouse reports are read here, because Ink drops them.
 */
function terminalModes(session: ScreenSession, title: WindowTitle, hasMouse: boolean) {
  const onData = (data: Buffer | string): void => {
    session.splitKeys.noteBytes(String(data));
    const events = mouseEvents(String(data));
    if (events.length > 0) session.input(events);
  };
  return {
    set: (): void => {
      stdout.write(`\r\u001b[K\u001b[?7l${hasMouse ? '\u001b[?1000h\u001b[?1006h' : ''}`);
      title.take();
      // A paused stream emits only the data that Ink reads.
      stdin.pause().on('data', onData);
    },
    reset: (): void => {
      stdout.write(`\u001b[?7h${hasMouse ? '\u001b[?1006l\u001b[?1000l' : ''}`);
      title.restore();
      stdin.off('data', onData);
    },
  };
}

/** Leaves the keyboard to another program, including Ctrl-C, which the terminal sends to the whole process group. */
async function lend(
  modes: ReturnType<typeof terminalModes>,
  mute: InterruptMute,
  work: () => Promise<void>,
): Promise<void> {
  mute.begin();
  modes.reset();
  // A pause works only after Node has noticed that Ink stopped listening, and reading ends one tick later.
  await new Promise(setImmediate);
  stdin.resume().pause();
  await new Promise(setImmediate);
  try {
    await work();
  } finally {
    modes.set();
  }
}

/** Listens for signals, resizing, a closed terminal and uncaught errors. Returns a function that stops listening. */
function listen(session: ScreenSession, fail: (error: unknown) => void): () => void {
  const signalled = (signal: string) => fail(new CommandError('interrupted', `${signal} ended the screen.`));
  const gone = (error?: Error) =>
    fail(new CommandError('failure', `The terminal has gone: ${error?.message ?? 'its input has ended'}.`));
  const uncaught = (error: unknown) => fail(error ?? new CommandError('failure', 'An unknown error ended the screen.'));
  const listeners = [
    [process, 'SIGTERM', signalled],
    [process, 'SIGHUP', signalled],
    [process, 'SIGINT', signalled],
    [process, 'uncaughtException', uncaught],
    [process, 'unhandledRejection', uncaught],
    [stdin, 'end', gone],
    [stdin, 'error', gone],
    [stdout, 'error', gone],
    [stdout, 'resize', () => resize(session)],
  ] as const;
  for (const [emitter, event, listener] of listeners) emitter.on(event, listener);
  return () => {
    for (const [emitter, event, listener] of listeners) emitter.off(event, listener);
  };
}

/** Shows this process's stderr in the status line and the log, because it would tear the screen. Returns the undo. */
function holdStderr({ screen: { activity } }: ScreenSession): () => void {
  if (!stderr.isTTY) return () => {};
  const { write } = stderr;
  stderr.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const text = Buffer.from(chunk).toString().trim();
    const done = rest.at(-1);
    if (text !== '') {
      activity.notify(text);
      activity.record({ tone: 'note', text });
    }
    if (typeof done === 'function') process.nextTick(done);
    return true;
  };
  return () => {
    stderr.write = write;
  };
}
