import { waitUntil } from '../../rig/wait-until.ts';
import type { Progress } from '../programs/progress.ts';
import type { Anomaly } from './checks/anomaly.ts';
import { now } from './cluster-client.ts';

/** Judges the progress of clients in the periods in which a majority of the cluster is healthy. */
export class StallWatch {
  readonly anomalies: Anomaly[] = [];
  /** The longest time for which a client had no success in a judged period. */
  longestMs = 0;
  /** The number of judged periods. */
  judged = 0;
  readonly #clients: readonly Progress[];
  readonly #limitMs: number;

  constructor(clients: readonly Progress[], limitMs: number) {
    this.#clients = clients;
    this.#limitMs = limitMs;
  }

  /**
   * Waits until each client has had a new success, or has stalled. Then judges the period since
   * `from`.
   */
  async expectProgress(situation: string, from = now()): Promise<void> {
    const askedAt = now();
    const isDecided = (client: Progress) =>
      client.hasSucceededSince(askedAt) || this.#longestGapMs(client, from) > this.#limitMs;
    await waitUntil('each client works or has stalled', () => this.#clients.every(isDecided), {
      deadlineMs: 2 * this.#limitMs,
    });
    this.judged += 1;
    for (const client of this.#clients) {
      const ms = this.#longestGapMs(client, from);
      this.longestMs = Math.max(this.longestMs, ms);
      if (ms <= this.#limitMs) {
        continue;
      }
      const text = `${situation}: no success in ${Math.round(ms)} ms for ${client.describe({ from, to: now() })}`;
      this.anomalies.push({ kind: 'stalled', text });
    }
  }

  #longestGapMs(client: Progress, from: number): number {
    return Math.max(...client.gapsIn({ from, to: now() }).map((pause) => pause.to - pause.from));
  }
}
