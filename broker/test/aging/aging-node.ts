// A node with a heap of 256 MB, whose days pass in steps.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import Database from 'better-sqlite3';
import type { NodeProcess } from '../rig/with-node-process.ts';
import type { Memory, Step } from './stepped-time.ts';

export const hourMs = 3_600_000;
export const dayMs = 24 * hourMs;

/** The resources that a node holds. All but `descriptors` are bytes. */
export interface Holdings extends Memory {
  readonly store: number;
  readonly descriptors: number;
}

export class AgingNode {
  readonly process: NodeProcess;
  #aheadMs = 0;

  constructor(process: NodeProcess) {
    this.process = process;
  }

  get mqttAddress(): string {
    return JSON.parse(readFileSync(join(this.process.data, 'node.json'), 'utf8')).addresses[1];
  }

  /** Starts the node again, at the time that it has reached. */
  async restart(): Promise<void> {
    await this.process.kill('SIGTERM');
    this.process.environment = {
      NODE_OPTIONS: `--max-old-space-size=256 --expose-gc --import=${import.meta.resolve('./stepped-time.js')}`,
      STEPPED_MS: String(this.#aheadMs),
    };
    await this.process.restart({ listen: [this.process.address, 'mqtt://127.0.0.1:0'] });
  }

  async step(byMs: number): Promise<void> {
    this.#aheadMs += byMs;
    await this.process.ask({ byMs } satisfies Step);
  }

  async weigh(): Promise<Holdings> {
    const memory = (await this.process.ask({ byMs: 0, collects: true } satisfies Step)) as Memory;
    const descriptors = readdirSync(`/proc/${this.process.pid}/fd`).length;
    return { ...memory, store: this.#databaseBytes() + this.#otherFilesBytes(), descriptors };
  }

  /** The pages in use. The file's size would hide a leak for as long as it has free pages. */
  #databaseBytes(): number {
    const database = new Database(join(this.process.data, 'chasqui.db'), { readonly: true });
    try {
      const used = 'select (page_count - freelist_count) * page_size';
      const sql = `${used} from pragma_page_count, pragma_freelist_count, pragma_page_size`;
      return database.prepare(sql).pluck().get() as number;
    } finally {
      database.close();
    }
  }

  /** The data directory without the database, such as the events and the chart data. */
  #otherFilesBytes(): number {
    const { data } = this.process;
    return readdirSync(data, { recursive: true, encoding: 'utf8' })
      .filter((name) => !name.startsWith('chasqui.db'))
      .reduce(
        (sum, name) => sum + (statSync(join(data, name), { throwIfNoEntry: false })?.size ?? 0),
        0,
      );
  }
}
