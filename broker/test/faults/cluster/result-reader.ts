import { setTimeout as sleep } from 'node:timers/promises';
import { messagePaths } from '../../../../proto/http/paths.ts';
import type { MessageEnds } from '../../../../proto/http/wait-for-result-schemas.ts';
import type { ClusterClient } from './cluster-client.ts';
import type { History } from './history.ts';

const idsPerCall = 50;

/**
 * Reads the results of one queue's messages through all nodes: the newest ones under faults, and
 * again at the end.
 */
export class ResultReader {
  readonly #client: ClusterClient;
  readonly #history: History;
  readonly #queue: string;
  /** The ids that were asked for. */
  readonly #asked = new Set<string>();
  #isEnding = false;
  #running: Promise<void> | undefined;

  constructor(client: ClusterClient, history: History, queue: string) {
    this.#client = client;
    this.#history = history;
    this.#queue = queue;
  }

  start(intervalMs = 250): void {
    this.#running = this.#run(intervalMs);
  }

  /** Stops polling, and reads every result once more. Call it after the queue is drained. */
  async end(): Promise<void> {
    this.#isEnding = true;
    await this.#running;
    for (const ids = [...this.#asked]; ids.length > 0;) {
      this.#record((await this.#client.insist(askFor(ids.splice(0, idsPerCall), 30_000))).body);
    }
  }

  async #run(intervalMs: number): Promise<void> {
    for (let round = 0; !this.#isEnding; round++) {
      await sleep(intervalMs);
      const recent = this.#history.deliveries
        .slice(-1_000)
        .filter(({ group }) => group === this.#queue);
      const ids = recent.slice(-idsPerCall).map(({ id }) => id);
      const node = this.#client.nodeFor(round);
      if (node === undefined || ids.length === 0) {
        continue;
      }
      for (const id of ids) {
        this.#asked.add(id);
      }
      const response = await this.#client.ask(node, askFor(ids, 2_500)).catch(() => undefined);
      if (response?.status === 200) {
        this.#record(response.body);
      }
    }
  }

  #record({ ends, refused }: MessageEnds): void {
    this.#history.ends.push(
      ...ends,
      ...refused.map(({ id, error }) => ({ id, state: error.code })),
    );
  }
}

function askFor(ids: readonly string[], timeoutMs: number) {
  return {
    method: 'POST',
    path: messagePaths.ends,
    body: { ids, waitMs: 1_000 },
    timeoutMs,
  } as const;
}
