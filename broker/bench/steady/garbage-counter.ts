import { existsSync, readFileSync, rmSync } from 'node:fs';
import { extname, join } from 'node:path';
import { waitUntil } from '../../test/rig/wait-until.ts';
import type { Garbage } from './count-garbage.ts';

const preload = new URL(`./count-garbage${extname(import.meta.filename)}`, import.meta.url);

/** Counts the garbage of one node at a time. The node must be started with `environment`. */
export class GarbageCounter {
  readonly environment: Readonly<Record<string, string>>;
  readonly #file: string;

  constructor(directory: string) {
    this.#file = join(directory, 'garbage.json');
    this.environment = {
      NODE_OPTIONS: `${process.env.NODE_OPTIONS ?? ''} --import=${preload}`,
      GARBAGE_FILE: this.#file,
    };
  }

  /** Returns the garbage that the process `pid` makes during `work`. */
  async during(pid: number, work: () => Promise<unknown>): Promise<Garbage> {
    process.kill(pid, 'SIGUSR2');
    await work();
    process.kill(pid, 'SIGUSR2');

    await waitUntil('the node has counted its garbage', () => existsSync(this.#file));
    const garbage = JSON.parse(readFileSync(this.#file, 'utf8'));
    rmSync(this.#file);
    return garbage;
  }
}
