import { execFileSync } from 'node:child_process';
import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  type Spawned,
  spawnChasqui,
  spawnProgram,
} from '../../../../tui/commands/test/spawn-chasqui.ts';
import { freePorts } from '../network/free-ports.ts';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { patienceMs, waitUntil } from '../wait-until.ts';
import { type MysqlRig, mariadbPackages, withMariadb } from './with-mysql.ts';
import { type PostgresRig, postgresPackages, withPostgres } from './with-postgres.ts';

export type DatabaseRig = PostgresRig | MysqlRig;
type WithDatabase = <T>(body: (server: DatabaseRig) => Promise<T>) => Promise<T>;

export const databasePackages = [...postgresPackages, ...mariadbPackages];
export const databases: Readonly<Record<string, WithDatabase>> = {
  PostgreSQL: withPostgres,
  MariaDB: withMariadb,
};

/** A process of `chasqui serve` on a known port, which may not serve yet. */
export class ServeProcess {
  readonly address: string;
  readonly data: string;
  readonly process: Spawned;

  constructor(address: string, data: string, process: Spawned) {
    this.address = address;
    this.data = data;
    this.process = process;
  }

  get runs(): boolean {
    return this.process.child.exitCode === null && this.process.child.signalCode === null;
  }

  async get(path: string): Promise<{ status: number; body: Record<string, string> }> {
    const signal = AbortSignal.timeout(patienceMs);
    const response = await fetch(`${this.address}${path}`, { signal });
    return { status: response.status, body: (await response.json()) as Record<string, string> };
  }

  async ready(deadlineMs = patienceMs): Promise<this> {
    const isReady = async () => (await this.get('/readyz')).status === 200;
    await waitUntil('the node is ready', isReady, { deadlineMs, seen: this.process.err });
    return this;
  }

  /** Waits until `/readyz` fails for this reason. */
  async waitsFor(reason: RegExp): Promise<this> {
    const saysIt = async () => reason.test((await this.get('/readyz')).body.reason ?? '');
    await waitUntil(`the node says ${reason}`, saysIt, { seen: this.process.err });
    return this;
  }

  /** Waits until the process has ended, and returns its exit code and its error, if it has one. */
  async exit(): Promise<{ code: number | string; said: string }> {
    await waitUntil('the node ends', () => !this.runs, { seen: this.process.err });
    const code = await this.process.ended;
    return { code, said: /^chasqui: .*/m.exec(this.process.err())?.[0] ?? '' };
  }

  stop(): Promise<{ code: number | string; said: string }> {
    this.process.child.kill('SIGTERM');
    return this.exit();
  }
}

interface ServeChanges {
  /** The data directory. By default each process gets a new one, as on a hosting platform. */
  readonly data?: string;
  /** The main file of another release. */
  readonly program?: string;
}

export type Serve = (
  store: string,
  options?: readonly string[],
  changes?: ServeChanges,
) => Promise<ServeProcess>;

/** Runs `body` with a function that starts nodes. Kills those that are left at the end. */
export function withServe<T>(body: (serve: Serve) => Promise<T>): Promise<T> {
  return withTemporaryDirectory(async (directory) => {
    const started: Spawned[] = [];
    const serve: Serve = async (store, options = [], changes = {}) => {
      const [port] = await freePorts(1);
      const address = `http://127.0.0.1:${port}`;
      const { data = join(directory, `node-${port}`), program } = changes;
      const args = [
        'serve',
        `--data=${data}`,
        `--listen=${address}`,
        `--store=${store}`,
        '--registration=open',
        ...options,
      ];
      const spawned = program
        ? spawnProgram(process.execPath, [program, ...args], {})
        : spawnChasqui(args);
      started.push(spawned);
      return new ServeProcess(address, data, spawned);
    };

    try {
      return await body(serve);
    } finally {
      for (const { child, ended } of started) {
        child.kill('SIGKILL');
        await ended;
      }
    }
  });
}

/**
 * Copies the files of a database server. The returned function puts the copy in their place, as a
 * failover to an asynchronous replica does. The server is stopped for both steps.
 */
export async function keepOlderCopy({ process, data }: DatabaseRig): Promise<() => Promise<void>> {
  await process.stop();
  execFileSync('cp', ['-a', data, `${data}.older`]);
  await process.start();

  return async () => {
    await process.stop();
    rmSync(data, { recursive: true });
    renameSync(`${data}.older`, data);
    await process.start();
  };
}
