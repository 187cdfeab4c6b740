import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { withNodeSettings } from '../../../tui/commands/serve/v8-and-malloc-settings.ts';
import type { NodeSettings } from '../../main.ts';
import { withTemporaryDirectory } from './temporary-directory.ts';
import { adminToken, registerUser } from './test-users.ts';
import { patienceMs, slowly, waitUntil } from './wait-until.ts';
import { testNodeSettings } from './with-node.ts';

type Exit = { readonly code: number | null; readonly signal: NodeJS.Signals | null };

interface ProcessChanges extends Partial<NodeSettings> {
  /** How long each append waits before anything of it is written. */
  readonly commitDelayMs?: number;
}

/** A real node in a process of its own. */
export class NodeProcess {
  readonly data: string;
  /** Access token of an ordinary user. It stays valid across restarts. */
  token = '';
  adminToken = '';
  /** Extra environment variables for the next start. */
  environment: Readonly<Record<string, string>> = {};
  #settings: NodeSettings;
  readonly #commitDelayMs: number;
  #child: ChildProcess | undefined;
  #output = '';

  constructor(settings: NodeSettings, commitDelayMs: number) {
    this.data = settings.data;
    this.#settings = settings;
    this.#commitDelayMs = commitDelayMs;
  }

  /** `http://127.0.0.1:PORT`; the same after a restart. */
  get address(): string {
    return this.#settings.listen[0]!;
  }

  get pid(): number {
    if (this.#child?.pid === undefined) {
      throw new Error('the node does not run');
    }
    return this.#child.pid;
  }

  get runs(): boolean {
    return (
      this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null
    );
  }

  /** The node's log, across restarts. */
  get output(): string {
    return this.#output;
  }

  /** Starts the process. `changes` apply to this start only. */
  async start(changes: Partial<NodeSettings> = {}): Promise<void> {
    const program = fileURLToPath(new URL('node-program.js', import.meta.url));
    const args = [
      program,
      JSON.stringify({ ...this.#settings, ...changes }),
      `${this.#commitDelayMs}`,
    ];
    const { execArgv, env } = withNodeSettings({
      execArgv: [],
      env: { ...process.env, ...this.environment },
    });
    const child = spawn(process.execPath, [...execArgv, ...args], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      env,
    });
    this.#child = child;
    for (const stream of [child.stdout!, child.stderr!]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.#output += text;
      });
    }
    const address = await waitUntil(
      'the node serves',
      () => (this.runs ? this.#readyAddress() : 'ended'),
      {
        ...slowly,
        seen: () => this.#output,
      },
    );
    if (address === 'ended') {
      throw new Error(`the node ended at its start:\n${this.#output}`);
    }
    this.#settings = { ...this.#settings, listen: [address] };
  }

  /**
   * Sends a message to a module that `environment` has loaded into the process, and returns its
   * response.
   */
  async ask(request: object): Promise<unknown> {
    this.#child!.send(request);
    const [response] = await once(this.#child!, 'message', {
      signal: AbortSignal.timeout(patienceMs),
    });
    return response;
  }

  /** Sends a signal and waits until the process has ended. */
  async kill(signal: NodeJS.Signals): Promise<Exit> {
    const child = this.#child!;
    if (this.runs) {
      const exit = once(child, 'exit');
      child.kill(signal);
      await exit;
    }
    return { code: child.exitCode, signal: child.signalCode };
  }

  /** Starts the node again with the same address and data. */
  async restart(changes?: Partial<NodeSettings>): Promise<void> {
    if (this.runs) {
      throw new Error('the node still runs: kill it first');
    }
    await this.start(changes);
  }

  /** Returns the address in node.json once the node is ready. */
  async #readyAddress(): Promise<string | undefined> {
    const nodeFile = JSON.parse(readFileSync(join(this.data, 'node.json'), 'utf8')) as {
      address: string;
      pid: number;
    };
    if (nodeFile.pid !== this.#child?.pid) {
      return undefined; // A killed process left this file.
    }
    return (await fetch(`${nodeFile.address}/readyz`)).ok ? nodeFile.address : undefined;
  }
}

/** Runs `body` with a node process. Fails unless the node then exits with code 0 on SIGTERM. */
export async function withNodeProcess<T>(
  changes: ProcessChanges,
  body: (node: NodeProcess) => Promise<T>,
): Promise<T> {
  return withTemporaryDirectory(async (data) => {
    const { commitDelayMs = 0, ...settings } = changes;
    const node = new NodeProcess(
      testNodeSettings(data, { logLevel: 'warn', ...settings }),
      commitDelayMs,
    );
    try {
      await node.start();
      node.token = await registerUser(node.address);
      node.adminToken = await adminToken(node.address, node.data);
      const result = await body(node);
      await endCleanly(node);
      return result;
    } catch (error) {
      if (node.output !== '') {
        console.error(`the node said:\n${node.output}`);
      }
      throw error;
    } finally {
      await node.kill('SIGKILL');
    }
  });
}

async function endCleanly(node: NodeProcess): Promise<void> {
  if (!node.runs) {
    return;
  }
  const late = AbortSignal.timeout(patienceMs);
  const aborted = once(late, 'abort').then(() => undefined);
  const exit = await Promise.race([node.kill('SIGTERM'), aborted]);
  if (exit === undefined) {
    throw new Error('the node did not end after SIGTERM');
  }
  if (exit.code !== 0) {
    throw new Error(`the node ended with ${JSON.stringify(exit)} after SIGTERM`);
  }
}
