import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import { StorageError } from '../storage-adapter.ts';
import type { ReaderCalls, ThreadCalls, ThreadResponse, WriterCalls } from './sqlite-worker.ts';

export type WriterThread = SqliteThread<WriterCalls>;
export type ReaderThread = SqliteThread<ReaderCalls>;

/**
 * A worker thread that runs `sqlite-worker.ts`. It responds to calls in the order they were made.
 */
export class SqliteThread<Api extends ThreadCalls> {
  readonly worker: Worker;
  readonly #pending: ((response: ThreadResponse) => void)[] = [];
  #ended = false;

  constructor(role: 'writer' | 'reader') {
    const program = new URL(`./sqlite-worker${extname(import.meta.filename)}`, import.meta.url);
    // No object lives longer than a call. The flag `--max-semi-space-size` overrides this limit.
    const resourceLimits = { maxYoungGenerationSizeMb: 3 };
    // Tools such as `top` show the thread under this name.
    this.worker = new Worker(program, { workerData: role, name: `sqlite-${role}`, resourceLimits });
    this.worker.on('message', (response: ThreadResponse) => this.#pending.shift()?.(response));
    this.worker.on('messageerror', (error) =>
      this.#end(`the storage thread failed: ${String(error)}`),
    );
    this.worker.on('error', (error) => this.#end(`the storage thread failed: ${String(error)}`));
    this.worker.on('exit', () => this.#end('the storage thread has ended'));
  }

  /** The number of calls that the worker thread has not responded to yet. */
  get waiting(): number {
    return this.#pending.length;
  }

  call<Name extends keyof Api>(
    name: Name,
    args: Parameters<Api[Name]>,
    transfer: readonly ArrayBuffer[] = [],
  ) {
    return new Promise<ReturnType<Api[Name]>>((resolve, reject) => {
      if (this.#ended) {
        throw new StorageError('failed', 'the storage thread has ended');
      }
      this.worker.postMessage([name, args], transfer);
      this.#pending.push((response) => {
        if ('value' in response) {
          resolve(response.value as ReturnType<Api[Name]>);
        } else {
          reject(new StorageError(response.code, response.message));
        }
      });
    });
  }

  #end(message: string): void {
    this.#ended = true;
    for (const settle of this.#pending.splice(0)) {
      settle({ code: 'failed', message });
    }
  }
}
