// The rows of `steady` with a backlog. A neighbour sends to another queue meanwhile, and its
// latency is measured.
import { execFile } from 'node:child_process';
import { mkdtempDisposableSync, readdirSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { sumOf } from '../../../proto/shared/sum.ts';
import type { Scale } from '../harness/benchmark.ts';
import { short, whole } from '../harness/report.ts';
import { homeText, openScreen, programOf } from '../open-screen.ts';
import {
  type BacklogWork,
  backlogQueue,
  measureNeighbour,
  neighbourPerSecond,
  prepareBacklogWork,
} from './beside-backlog.ts';
import { type Contender, connectTo } from './contenders.ts';
import { megabytesOf } from './rate-rows.ts';
import { fallsBehind, latencyText, type ResultTable } from './result-table.ts';

const secondsSince = (since: number) => (performance.now() - since) / 1_000;

/**
 * One broker's way through a backlog: it is sent, backed up, inspected, drained, restarted,
 * drained again and purged.
 */
export class BacklogRows {
  readonly #broker: Contender;
  readonly #scale: Scale;
  readonly #results: ResultTable;
  #waiting = 0;

  constructor(broker: Contender, scale: Scale, results: ResultTable) {
    this.#broker = broker;
    this.#scale = scale;
    this.#results = results;
  }

  async measure(): Promise<void> {
    const { address, directory } = this.#broker;
    const { seconds, backlog } = this.#scale;
    if (!this.#results.wants('backlog', this.#broker)) {
      return;
    }
    await this.#beside('at rest', () => sleep(3_000 * seconds));
    const emptyBytes = bytesIn(directory);
    await this.#besideOther('while it is sent', 'sending it', { kind: 'fill', messages: backlog });
    this.#set('memory, MB', whole(megabytesOf(this.#broker)));
    this.#set('disk space, MB', whole((bytesIn(directory) - emptyBytes) / 1e6));
    if (address.client === 'chasqui') {
      await this.#besideBackup();
      await sleep(1_000 * seconds); // The file system is busy with deleting the backup.
      await this.#besideScreen(address.nodes[0]!, address.token);
    }
    await this.#drainAndRefill('');
    await this.#restart();
    await this.#drainAndRefill(' after the restart');
    await this.#purge(emptyBytes);
  }

  #set(title: string, text: string): void {
    this.#results.set(`backlog: ${title}`, this.#broker, text);
    this.#scale.logProgress(`${this.#broker.name}, ${title}: ${text}`);
  }

  /** Measures the neighbour's sends during `work`. */
  async #beside(when: string, work: () => Promise<unknown>): Promise<void> {
    const title = `${neighbourPerSecond}/s ${when}: p50 / p99 ms`;
    const plan = { title, seconds: this.#scale.seconds };
    const { latency, hasKeptUp } = await measureNeighbour(this.#broker, plan, work);
    this.#set(title, hasKeptUp ? latencyText(latency) : fallsBehind);
  }

  async #prepareOther(work: BacklogWork): Promise<() => Promise<number>> {
    const runOther = await prepareBacklogWork(this.#broker, work);
    return async () => {
      const messages = await runOther();
      this.#waiting += work.kind === 'fill' ? messages : -messages;
      return messages;
    };
  }

  async #besideOther(when: string, doing: string, work: BacklogWork): Promise<void> {
    const runOther = await this.#prepareOther(work);
    await this.#beside(when, async () => {
      const since = performance.now();
      const messages = await runOther();
      this.#set(`${doing}, messages/s`, whole(messages / secondsSince(since)));
    });
  }

  async #drainAndRefill(when: string): Promise<void> {
    const { seconds, backlog } = this.#scale;
    const drain = { kind: 'drain', messages: this.#waiting, seconds: 3 * seconds } as const;
    await this.#besideOther(`while it is drained${when}`, `draining it${when}`, drain);

    const refill = await this.#prepareOther({ kind: 'fill', messages: backlog - this.#waiting });
    await refill();
  }

  async #besideBackup(): Promise<void> {
    using target = mkdtempDisposableSync(join(tmpdir(), 'chasqui-backup-'));
    const { address, directory } = this.#broker;
    const main = programOf('checkout' in address ? address.checkout : undefined);
    await this.#beside('during a backup', async () => {
      const since = performance.now();
      await promisify(execFile)(process.execPath, [
        main,
        'storage',
        'backup',
        '--data',
        directory,
        `${target.path}/copy.db`,
      ]);
      this.#set('the backup, s', short(secondsSince(since)));
      // The node now catches up with the work that the backup has held back.
      await sleep(1_000);
    });
  }

  #besideScreen(url: string, token: string): Promise<void> {
    return this.#beside('while the screen opens', async () => {
      using screen = await openScreen({ url, token, folder: this.#broker.directory }, 'home');
      await screen.press('', homeText);
      await sleep(500 * this.#scale.seconds);
    });
  }

  async #restart(): Promise<void> {
    const since = performance.now();
    await this.#broker.crashAndRestart();
    await using calls = await connectTo(this.#broker.address, backlogQueue);
    const first = Promise.withResolvers<void>();
    const handle = () => {
      this.#waiting -= 1;
      first.resolve();
    };
    const stop = await calls.work!({ concurrency: 1, prefetch: 0, handle });
    await first.promise;
    this.#set('from kill -9 to the first job, s', short(secondsSince(since)));
    await stop();
  }

  /** Purges the backlog, and waits until nine tenths of its disk space are back. */
  async #purge(emptyBytes: number): Promise<void> {
    const { address, directory } = this.#broker;
    const fullBytes = bytesIn(directory);
    const percentBack = () =>
      (100 * (fullBytes - bytesIn(directory))) / Math.max(1, fullBytes - emptyBytes);
    await using calls = await connectTo(address, backlogQueue);
    const since = performance.now();
    await calls.purge!();
    while (percentBack() < 90 && secondsSince(since) < 15 * this.#scale.seconds) {
      await sleep(250);
    }
    this.#set(
      'disk space back after a purge',
      `${whole(Math.min(Math.max(0, percentBack()), 100))} % in ${whole(secondsSince(since))} s`,
    );
  }
}

/** The disk space of a file or a directory. One that a broker deletes meanwhile takes none. */
function bytesIn(path: string): number {
  try {
    const stats = statSync(path);
    const names = stats.isDirectory() ? readdirSync(path) : [];
    return 512 * stats.blocks + sumOf(names, (name) => bytesIn(join(path, name)));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return 0;
    }
    throw error;
  }
}
