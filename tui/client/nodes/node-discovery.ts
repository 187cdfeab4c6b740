import type { Cluster } from '../../../proto/http/cluster.ts';
import { clusterPaths } from '../../../proto/http/paths.ts';
import type { NodeWatcher } from '../transport/attempt-runner.ts';
import type { AuthorizedCalls } from '../transport/authorized-calls.ts';
import { type Backoff, backoffMs } from '../transport/backoff.ts';
import type { CallOptions, Transport } from '../transport/transport.ts';
import type { LearnedNodes } from './node-list.ts';

/** Called when the learned addresses or their identity change. */
export type OnLearned = (learned: LearnedNodes) => void | Promise<void>;

export interface DiscoveryOptions extends LearnedNodes {
  /** Whether to use addresses learned from the cluster. */
  readonly learnNodes: boolean;
  readonly onLearned?: OnLearned;
}

const refreshAfterMs = 60_000;
/**
 * Delay before the client fetches the cluster's node list again, after a node or the last fetch
 * failed.
 */
const againAfterMs = 1_000;
/**
 * Delays between the fetches while a node or a leader is missing, or the reports cannot be
 * believed.
 */
const whileUnsettled: Backoff = { baseMs: 2_000, maxMs: 15_000 };
const learnTimeoutMs = 5_000;
/**
 * After a failed background fetch, the next one waits this many times as long as it took. An
 * overloaded node must still accept and handle each abandoned one.
 */
const restFactor = 5;
/**
 * How long a closing client waits for a running fetch of the cluster's node list, to save it for
 * the next client.
 */
const lingerMs = 250;

/**
 * Fetches the cluster's node list in the background: after the client's first response, about once
 * a minute, and more often while nodes fail. It runs only while the client makes calls.
 */
export class NodeDiscovery implements NodeWatcher {
  readonly #calls: AuthorizedCalls;
  readonly #transport: Transport;
  readonly #onLearned: OnLearned | undefined;
  readonly #closing = new AbortController();
  #dueAt = 0;
  #restsUntil = 0;
  /** The number of reports in a row that showed no settled cluster. */
  #unsettled = 0;
  #asking: Promise<void> | undefined;
  #known: string;
  #saving: Promise<void> = Promise.resolve();
  readonly #mayLearn: boolean;

  constructor(calls: AuthorizedCalls, transport: Transport, options: DiscoveryOptions) {
    this.#calls = calls;
    this.#transport = transport;
    this.#known = textOf(options);
    this.#onLearned = options.onLearned;
    this.#mayLearn = options.learnNodes;
    if (this.#mayLearn) {
      transport.watch(this);
    }
  }

  /** Fetches the cluster's state and learns its nodes and leaders. */
  async cluster(options: CallOptions = {}): Promise<Cluster> {
    this.#dueAt = Number.POSITIVE_INFINITY;
    let dueInMs = againAfterMs;
    try {
      const call = {
        ...options,
        method: 'GET',
        path: clusterPaths.cluster,
        repeatable: true,
      } as const;
      const { body, node } = await this.#calls.call(call);
      this.#unsettled = this.#learn(body as Cluster, node) ? 0 : this.#unsettled + 1;
      this.#saveLearned();
      const usualMs = refreshAfterMs * (0.75 + Math.random() / 2);
      dueInMs = this.#unsettled === 0 ? usualMs : backoffMs(whileUnsettled, this.#unsettled);
      return body as Cluster;
    } finally {
      this.#dueAt = performance.now() + dueInMs;
    }
  }

  responded(): void {
    // Nodes describe the cluster only to authenticated clients.
    if (!this.#calls.hasToken) {
      return;
    }
    const now = performance.now();
    if (now < this.#dueAt || now < this.#restsUntil || this.#closing.signal.aborted) {
      return;
    }
    // A background discovery may fail silently: the known nodes stay in use.
    this.#asking ??= this.cluster({ signal: this.#closing.signal, timeoutMs: learnTimeoutMs }).then(
      nothing,
      () => this.#restAfter(now),
    );
    void this.#asking.finally(() => {
      this.#asking = undefined;
    });
  }

  lost(): void {
    this.#dueAt = Math.min(this.#dueAt, performance.now() + againAfterMs);
    this.#saveLearned();
  }

  /** Stops discovering cluster nodes. Resolves when the learned addresses are saved. */
  async close(): Promise<void> {
    if (this.#asking !== undefined && this.#onLearned !== undefined) {
      await this.#linger(this.#asking);
    }
    this.#saveLearned();
    this.#closing.abort();
    await this.#saving;
  }

  /**
   * Takes in a node's report. Returns whether the cluster is settled: it has all its nodes and
   * leaders.
   */
  #learn(report: Cluster, reporter: string): boolean {
    const { nodes = [], partitions = [] } = report;
    // An empty node list means that the responding node does not know the cluster.
    if (!this.#mayLearn || this.#closing.signal.aborted || nodes.length === 0) {
      return true;
    }

    const isBelieved = this.#transport.learn(report, reporter);
    return (
      isBelieved &&
      nodes.every(({ live }) => live) &&
      partitions.every(({ leader }) => leader !== '')
    );
  }

  #restAfter(begun: number): void {
    const now = performance.now();
    this.#restsUntil = now + restFactor * (now - begun);
  }

  #saveLearned(): void {
    const { learned } = this.#transport;
    if (!this.#mayLearn || textOf(learned) === this.#known) {
      return;
    }
    this.#known = textOf(learned);
    // If saving fails, the next client learns the addresses again.
    this.#saving = this.#saving.then(() => this.#onLearned?.(learned)).catch(nothing);
  }

  async #linger(asking: Promise<void>): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const lingered = new Promise<void>((resolve) => {
      timer = setTimeout(resolve, lingerMs);
    });
    await Promise.race([asking, lingered]);
    clearTimeout(timer);
  }
}

const nothing = (): void => {};

const textOf = ({ learned = [], identity }: LearnedNodes): string =>
  learned.length === 0 ? '' : [identity, ...[...learned].sort()].join(' ');
