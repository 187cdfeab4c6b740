import { execFileSync } from 'node:child_process';
import { fstatSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { adminPasswordVariable } from '../../../proto/node-settings.ts';
import { ClosedPipe, type Env, type Interrupt, type Shell } from './shell.ts';

/**
 * Two signals within this time count as one: npm forwards a signal that the terminal has already
 * sent to the child.
 */
const sameSignalMs = 50;
const signals: readonly Interrupt[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];

/**
 * Returns this process's variables. Takes the admin's password out of the real environment, so that
 * an editor, ZooKeeper or another program that this process starts does not inherit it.
 */
function takeEnvironment(): Env {
  const env = { ...process.env };
  delete process.env[adminPasswordVariable];
  return env;
}

/**
 * Wraps this process's streams, environment and signals for commands. Create only one, because it
 * adds listeners to stdout and stderr.
 */
export function processShell(): Shell {
  const { stdin, stdout, stderr } = process;
  const env = takeEnvironment();
  // Without a listener, a closed pipe would crash the process with a stack trace. `writeOut`
  // reports it instead.
  stdout.on('error', () => {});
  stderr.on('error', () => {});
  let written = 0;
  const interrupts = new Set<(signal: Interrupt) => void>();
  const reloads = new Set<() => void>();
  const notify = (signal: Interrupt): void => {
    for (const listener of interrupts) {
      listener(signal);
    }
  };
  const hangUp = (): void => {
    if (reloads.size === 0) {
      notify('SIGHUP');
    }
    for (const listener of reloads) {
      listener();
    }
  };
  const handlers = signals.map(
    (signal) =>
      [
        signal,
        onceWithin(sameSignalMs, signal === 'SIGHUP' ? hangUp : () => notify(signal)),
      ] as const,
  );
  const ask = (question: string, signal: AbortSignal, echo: boolean) =>
    askTerminal({ question, signal, echo, interrupt: () => notify('SIGINT') });
  return {
    env,
    stdin,
    terminal: {
      stdin: stdin.isTTY === true,
      stdout: stdout.isTTY === true,
      stderr: stderr.isTTY === true,
      get foreground() {
        return isInForeground();
      },
      columns: stdout.columns || 80,
      styled: stdout.isTTY === true && (env.NO_COLOR ?? '') === '' && env.TERM !== 'dumb',
    },
    pipeBytes: pipeBytes(),
    written: () => written,
    writeOut: (text) =>
      new Promise((resolve, reject) => {
        stdout.write(text, (error) => {
          if (error) {
            return reject(isClosedPipe(error) ? new ClosedPipe(error) : error);
          }
          written += Buffer.byteLength(text);
          resolve();
        });
      }),
    writeError: (text) => {
      stderr.write(text);
    },
    ask: (question, signal) => ask(question, signal, true),
    askSecret: (question, signal) => ask(question, signal, false),
    onInterrupt(listener) {
      if (interrupts.size === 0) {
        for (const [signal, handler] of handlers) {
          process.on(signal, handler);
        }
      }
      interrupts.add(listener);
      return () => {
        interrupts.delete(listener);
        if (interrupts.size === 0) {
          for (const [signal, handler] of handlers) {
            process.off(signal, handler);
          }
        }
      };
    },
    onReload(listener) {
      // `nohup` redirects these streams. It also ignores SIGHUP, but Node.js undoes that.
      if (stdin.isTTY || stdout.isTTY || stderr.isTTY) {
        return () => {};
      }
      reloads.add(listener);
      return () => reloads.delete(listener);
    },
  };
}

/** The buffer size of stdout, assuming Linux defaults. 0 if it is neither a pipe nor a socket. */
function pipeBytes(): number {
  const kind = fstatSync(1, { throwIfNoEntry: false });
  if (kind?.isFIFO()) {
    return 64 * 1024;
  }
  return kind?.isSocket() ? 256 * 1024 : 0;
}

const isClosedPipe = (error: NodeJS.ErrnoException): boolean =>
  error.code === 'EPIPE' || error.code === 'ERR_STREAM_DESTROYED';

/** Calls `action` at once, and not again within `ms`. */
function onceWithin(
  ms: number,
  action: () => void,
  now: () => number = () => performance.now(),
): () => void {
  let last = Number.NEGATIVE_INFINITY;
  return () => {
    const at = now();
    if (at - last < ms) {
      return;
    }
    last = at;
    action();
  };
}

interface TerminalQuestion {
  readonly question: string;
  readonly signal: AbortSignal;
  readonly echo: boolean;
  readonly interrupt: () => void;
}

function askTerminal({
  question,
  signal,
  echo,
  interrupt,
}: TerminalQuestion): Promise<string | undefined> {
  signal.throwIfAborted();
  const { promise, resolve, reject } = Promise.withResolvers<string | undefined>();
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  if (!echo) {
    process.stderr.write(question);
  }
  const lines = createInterface({
    input: process.stdin,
    output: echo ? process.stderr : silent,
    terminal: true,
    historySize: 0,
  });
  const abort = () => reject(signal.reason);
  signal.addEventListener('abort', abort, { once: true });
  lines.once('SIGINT', interrupt);
  lines.once('close', () => resolve(undefined));
  lines.question(echo ? question : '', resolve);
  return promise.finally(() => {
    signal.removeEventListener('abort', abort);
    lines.close();
    if (!echo) {
      process.stderr.write('\n');
    }
  });
}

/**
 * Whether this process may use its terminal now. False for a background job (`&`), which would be
 * suspended.
 */
function isInForeground(): boolean {
  try {
    const [group, foregroundGroup] =
      process.platform === 'linux' ? groupsFromProc() : groupsFromPs();
    // 0 or less: the terminal has no job control, or its foreground group is outside this
    // container.
    return !(foregroundGroup! > 0) || group === foregroundGroup;
  } catch {
    return true;
  }
}

type ProcessGroups = readonly (number | undefined)[];

/** Reads our process group and the terminal's foreground group from /proc/self/stat. */
function groupsFromProc(): ProcessGroups {
  // The file's second field is the program's name, which may contain spaces and parentheses.
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const [, , group, , , foregroundGroup] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return [Number(group), Number(foregroundGroup)];
}

function groupsFromPs(): ProcessGroups {
  const fields = execFileSync('ps', ['-o', 'pgid=,tpgid=', '-p', String(process.pid)], {
    encoding: 'utf8',
  });
  return fields.trim().split(/\s+/).map(Number);
}
