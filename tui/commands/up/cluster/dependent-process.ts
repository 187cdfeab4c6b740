import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import type { NodeLog } from '../node-log.ts';

/** An external program that exits when this process does. */
export interface DependentProcess {
  /** Process id of the program, not of its wrapper shell. */
  readonly pid: number;
  readonly hasEnded: boolean;
  /** The signal that killed the program, if known. */
  readonly endSignal: string | undefined;
  /** Resolves when the program has exited, for any reason. */
  readonly ended: Promise<void>;
  /** Sends SIGTERM, and SIGKILL after ten seconds. */
  stop(): Promise<void>;
  /** Lets the program keep running after this process exits. */
  release(): Promise<void>;
}

/**
 * A wrapper script for a program that has no IPC channel to us. It watches a pipe from this
 * process, which closes even after kill -9, and then stops the program. A line on the pipe releases
 * the program instead. The script's first output line is the program's pid.
 */
const follow = `
exec 3<&0
"$@" </dev/null >&2 3<&- &
program=$!
echo "$program"
exec >&2
{
  read -r released <&3 && exit
  kill "$program"
  tenths=100
  while kill -0 "$program" && [ "$tenths" -gt 0 ]; do sleep 0.1; tenths=$((tenths - 1)); done
  kill -9 "$program"
} 2>/dev/null &
watcher=$!
exec 3<&-
wait "$program"
status=$?
kill "$watcher" 2>/dev/null
exit "$status"
`;

/**
 * Starts a program that exits with this process. It gets its own process group, so Ctrl-C at the
 * terminal does not reach it.
 */
export async function spawnDependentProcess(
  command: readonly string[],
  log: NodeLog,
): Promise<DependentProcess> {
  const shell = spawn('sh', ['-c', follow, 'sh', ...command], {
    stdio: ['pipe', 'pipe', log.descriptor],
    detached: true,
  });
  const stdin = shell.stdin!;
  stdin.on('error', () => {}); // The shell may have exited already.
  let hasEnded = false;
  let endSignal: string | undefined;
  const ended = once(shell, 'exit').then(([status]: unknown[]) => {
    hasEnded = true;
    endSignal = signalIn(status);
    stdin.destroy(); // Ends the script's watcher, if it still runs.
  });
  const first = once(createInterface(shell.stdout!), 'line');
  const line = await Promise.race([first.then(([text]) => text as string), ended]);
  return {
    pid: Number(line),
    get hasEnded() {
      return hasEnded;
    },
    get endSignal() {
      return endSignal;
    },
    ended,
    async release() {
      await new Promise<void>((sent) => stdin.end('\n', sent));
      shell.unref();
    },
    async stop() {
      stdin.end();
      await ended;
    },
  };
}

/**
 * Returns the name of the signal that killed a program, from its shell's exit status (128 plus the
 * signal number).
 */
function signalIn(status: unknown): string | undefined {
  return Object.entries(constants.signals).find(([, number]) => status === 128 + number)?.[0];
}
