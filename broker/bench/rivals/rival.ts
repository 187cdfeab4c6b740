import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { slowly, waitUntil } from '../../test/rig/wait-until.ts';
import { atExit } from '../bench-broker.ts';
import type { Measured } from '../harness/measure.ts';

/** Sends one message with this text. Resolves when the broker has confirmed it. */
export type Send = (payload: string) => Promise<unknown>;

export interface WorkerPlan {
  /** The number of jobs that run at once. */
  readonly concurrency: number;
  /** The number of messages that the worker may hold beyond these, if its client can. */
  readonly prefetch: number;
  readonly handle: () => void;
}

/** The calls of a broker's client, on one queue. */
export interface Calls {
  readonly send: Send;
  /**
   * The part of the usual backlog that a slow broker's worker gets, so that its run does not take
   * minutes.
   */
  readonly backlogShare?: number;
  /** Stores `count` messages with this text at once, if single sends would take minutes. */
  readonly fill?: (payload: string, count: number) => Promise<unknown>;
  /** Opens another producer, with a connection of its own. */
  readonly openProducer?: () => Promise<Send>;
  /** Receives and acks `count` messages in large batches. */
  readonly drain?: (count: number) => Promise<unknown>;
  /** Deletes all messages. A client without `drain` needs it. */
  readonly purge?: () => Promise<unknown>;
  /**
   * Starts a worker that acks each job. Returns a function that stops it, and waits for its acks.
   */
  readonly work?: (plan: WorkerPlan) => Promise<() => Promise<unknown>>;
}

/** A running broker with one empty queue, and a client that is connected to it. */
export type Competitor = Calls & Measured & AsyncDisposable;

/** Another broker that Chasqui is compared with. */
export interface Rival {
  readonly name: string;
  /** Where a message is when the broker confirms it. */
  readonly confirms: string;
  /** The server's program, and the Debian package that has it. */
  readonly program: string;
  readonly package: string;
  start(servers: RivalServers): Promise<Calls>;
}

/**
 * Debian's `rabbitmq-server` on the path only starts the system's service, so its real directory
 * comes first.
 */
const directories = [
  '/usr/lib/rabbitmq/bin',
  ...(process.env.PATH ?? '').split(delimiter),
  '/usr/sbin',
];

export function findProgram(name: string): string | undefined {
  return directories.map((directory) => resolve(directory, name)).find((path) => existsSync(path));
}

/**
 * The server processes of one rival and their temporary directory. Disposing of it kills them and
 * removes the directory.
 */
export class RivalServers extends AsyncDisposableStack implements Measured {
  readonly directory = mkdtempSync(join(tmpdir(), 'chasqui-rival-'));
  readonly processes: Measured['processes'][number][] = [];
  readonly profileFolder = undefined;
  readonly #environment: NodeJS.ProcessEnv;
  #last: { readonly child: ChildProcess; runAgain(): Promise<void> } | undefined;

  /** All servers get the variables in `environment`. */
  constructor(environment: NodeJS.ProcessEnv = {}) {
    super();
    this.#environment = { ...process.env, ...environment };
    this.#cleanUpWith(() =>
      rmSync(this.directory, { recursive: true, force: true, maxRetries: 3 }),
    );
  }

  /** Starts a server, and resolves when its output contains `readyText`. */
  async run(
    name: string,
    args: readonly string[],
    readyText: string,
    env: NodeJS.ProcessEnv = {},
  ): Promise<void> {
    const child = spawn(findProgram(name)!, args, {
      env: { ...this.#environment, ...env },
      cwd: this.directory,
    });
    this.#last = { child, runAgain: () => this.run(name, args, readyText, env) };
    this.#cleanUpWith(() => child.kill('SIGKILL'));
    this.count(name, child.pid!);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (text) => {
        output = (output + text).slice(-65_536);
      });
    }
    const hasStarted = () => output.includes(readyText) || child.exitCode !== null;
    await waitUntil(`${name} is ready`, hasStarted, { ...slowly, seen: () => output });
    if (child.exitCode !== null) {
      throw new Error(`${name} ended at its start:\n${output}`);
    }
  }

  /** Ends the server that was started last with `kill -9`, and starts it again on its data. */
  async crashAndRestart(): Promise<void> {
    const { child, runAgain } = this.#last!;
    child.kill('SIGKILL');
    await once(child, 'exit');
    this.processes.pop();
    await runAgain();
  }

  /** Adds a process to those whose CPU time is measured. */
  count(name: string, pid: number): void {
    this.processes.push({ pid, name, ask: async () => '' });
  }

  #cleanUpWith(cleanUp: () => void): void {
    this.use(atExit(cleanUp));
    this.defer(cleanUp);
  }
}

export async function startRival(rival: Pick<Rival, 'start'>): Promise<Competitor> {
  const servers = new RivalServers();
  try {
    return Object.assign(servers, await rival.start(servers));
  } catch (error) {
    await servers.disposeAsync();
    throw error;
  }
}
