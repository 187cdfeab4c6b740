import { readFileSync, rmSync } from 'node:fs';
import { limits } from '../../proto/limits.ts';
import type { Chasqui } from '../../tui/client/client.ts';
import type { NodeSettings } from '../main.ts';
import type { MaintenanceSettings } from '../runtime/store/maintenance.ts';
import { withTemporaryFolder } from '../test/rig/temporary-folder.ts';
import type { NodeAnswers } from './bench-node.ts';
import { BenchProcess, type EndSignal } from './bench-process.ts';
import type { Measured } from './measure.ts';
import { type BenchSession, openSession } from './open-session.ts';

export interface BenchNodeOptions {
  readonly partitions?: number;
  readonly profileFolder?: string | undefined;
  /** Undefined: a file that goes with the node. What a database could lose is for the report to show. */
  readonly store?: string | undefined;
  readonly maintenance?: MaintenanceSettings | undefined;
  readonly rateLimit?: number | undefined;
  /** Undefined: what travels is in the clear. */
  readonly tls?: NodeSettings['tls'];
}

function settingsOf(folder: string, options: BenchNodeOptions): NodeSettings {
  const { partitions, maintenance, rateLimit, tls, store = `sqlite:${folder}/chasqui.db` } = options;
  return {
    node: 'bench',
    data: folder,
    store,
    acceptWeakDurability: true,
    listen: [`${tls === undefined ? 'http' : 'https'}://127.0.0.1:0`],
    partitions: partitions ?? limits.partitionsDefault,
    localAdmin: false,
    registration: 'open',
    logLevel: 'warn',
    insecure: false,
    ...{ maintenance, rateLimit, tls },
  };
}

/** A node in a process of its own, with a folder that goes when the measuring ends, and a client for it. */
export class BenchNode implements Measured {
  readonly client: Chasqui;
  /** An access token, for calls without the SDK. */
  readonly token: string;
  readonly profileFolder: string | undefined;
  /** Where its data is. */
  readonly folder: string;
  readonly #process: BenchProcess;

  private constructor(process: BenchProcess, folder: string, profileFolder: string | undefined, session: BenchSession) {
    this.folder = folder;
    this.client = session.client;
    this.token = session.token;
    this.profileFolder = profileFolder;
    this.#process = process;
  }

  static async start(folder: string, options: BenchNodeOptions): Promise<BenchNode> {
    const process = await BenchProcess.start(settingsOf(folder, options));
    try {
      const ca = options.tls?.ca && readFileSync(options.tls.ca, 'utf8');
      return new BenchNode(process, folder, options.profileFolder, await openSession([process.url], { ca }));
    } catch (error) {
      await process.end('SIGKILL');
      throw error;
    }
  }

  get url(): string {
    return this.#process.url;
  }

  get pid(): number {
    return this.#process.pid;
  }

  get processes(): readonly BenchProcess[] {
    return [this.#process];
  }

  /** Starts another node in the same process, which ends with this one; gives its address. */
  startBeside(folder: string, options: BenchNodeOptions): Promise<string> {
    return this.ask('startBeside', settingsOf(folder, options));
  }

  /** What its process says of itself. */
  ask<Ask extends keyof NodeAnswers>(
    ask: Ask,
    ...given: Parameters<NodeAnswers[Ask]>
  ): Promise<Awaited<ReturnType<NodeAnswers[Ask]>>> {
    return this.#process.ask(ask, ...given);
  }

  /** Ends its process and starts it again, at the same address on the same data; the seconds from there until it serves. */
  async restart(signal: EndSignal): Promise<number> {
    await this.#process.end(signal);
    return this.#process.startAgain();
  }

  async close(): Promise<void> {
    await this.client.close();
    await this.#process.end('SIGTERM');
  }
}

/** The folder, the node and its client are gone afterwards, whatever happened. */
export function withBenchNode<T>(options: BenchNodeOptions, body: (node: BenchNode) => Promise<T>): Promise<T> {
  return withTemporaryFolder(async (folder) => {
    const remove = () => rmSync(folder, { recursive: true, force: true });
    process.once('exit', remove); // For who cannot wait: a backlog is too large to be left behind.
    try {
      const node = await BenchNode.start(folder, options);
      try {
        return await body(node);
      } finally {
        await node.close();
      }
    } finally {
      process.off('exit', remove);
    }
  });
}
