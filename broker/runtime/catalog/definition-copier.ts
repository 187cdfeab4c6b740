import { BrokerError } from '../../core/broker-error.ts';
import { definitionChanges } from '../../core/catalog/partition-definition-updates.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';
import type { Clock } from '../time/clock.ts';
import { unwrapCountReply } from '../unwrap-count-reply.ts';

/**
 * Interval at which partition leaders copy changed queue, topic and subscription definitions
 * without being asked.
 */
const catchUpMs = 1_000;
/** How long a caller waits for this node's replica of the catalog to reach an offset. */
const catalogWaitMs = 5_000;

/** The progress of one partition leader in copying definitions from the catalog. */
interface CopyProgress {
  /**
   * The partition leader's state machine when the copying of definitions began. A different one
   * means a new term.
   */
  machine: QueueRunner['machine'];
  compared: number;
  /**
   * The task that is copying queue, topic and subscription definitions into the partition. Only one
   * runs at a time.
   */
  running: Promise<void> | undefined;
}

/**
 * Copies definitions of queues, topics and subscriptions from the catalog into the logs of the
 * partitions that this node leads. Only changes newer than the partition's last one are copied, in
 * order. So a leader with a stale catalog can neither undo a change nor bring a deleted queue back.
 */
export class DefinitionCopier {
  readonly #hosted: Pick<HostedPartitions, 'catalog' | 'data'>;
  readonly #partitions: () => number;
  readonly #clock: Clock;
  readonly #following = new WeakMap<QueueRunner, CopyProgress>();
  /** Callers that wait for this node to apply more of the catalog. */
  readonly #waiting = new Set<() => void>();
  #catchUpAt = 0;

  /**
   * Sets up the copying of definitions into this node's partitions. `partitions` returns the data
   * partition count.
   */
  constructor(
    hosted: Pick<HostedPartitions, 'catalog' | 'data'>,
    partitions: () => number,
    clock: Clock,
  ) {
    this.#hosted = hosted;
    this.#partitions = partitions;
    this.#clock = clock;
  }

  /**
   * Copies definitions from the catalog, up to offset `upTo`, into a partition that this node
   * leads. Rejects with `BrokerError`, such as `catalog_unavailable` if this node's catalog stays
   * behind.
   */
  async applyCatalog(runner: QueueRunner, upTo: number): Promise<void> {
    const until = this.#clock.steady() + catalogWaitMs;
    while (this.#appliedBy(runner) < upTo) {
      if (this.#hosted.catalog.log.highWatermark <= upTo) {
        await this.#catalogMoves(until);
      } else {
        await this.#follow(runner);
      }
    }
  }

  /**
   * Brings all partitions that this node leads up to date with the catalog. Failures are retried at
   * a later tick.
   */
  async catchUp(): Promise<void> {
    const last = this.#hosted.catalog.log.highWatermark - 1;
    const led = this.#hosted.data.filter(({ isServing }) => isServing);
    await Promise.allSettled(led.map((runner) => this.applyCatalog(runner, last)));
  }

  tick(now: number): void {
    this.catalogMoved();
    if (now < this.#catchUpAt) {
      return;
    }
    this.#catchUpAt = now + catchUpMs;
    this.catchUp();
  }

  /** Wakes the callers that wait for this node to apply more of the catalog. */
  catalogMoved(): void {
    if (this.#waiting.size === 0) {
      return;
    }
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const wake of waiting) {
      wake();
    }
  }

  async #catalogMoves(until: number): Promise<void> {
    if (this.#clock.steady() >= until) {
      throw new BrokerError('catalog_unavailable');
    }
    await new Promise<void>((wake) => this.#waiting.add(wake));
  }

  /**
   * Returns the catalog offset up to which the partition's queue, topic and subscription
   * definitions are current.
   */
  #appliedBy(runner: QueueRunner): number {
    if (runner.machine === undefined) {
      throw new BrokerError('partition_unavailable');
    }
    const { compared } = this.#followingOf(runner);
    return Math.max(compared, runner.log.state.catalogApplied);
  }

  /**
   * Copies the next batch of catalog changes into the partition's log. Concurrent callers share one
   * run.
   */
  #follow(runner: QueueRunner): Promise<void> {
    const following = this.#followingOf(runner);
    following.running ??= this.#copyChanges(runner, following).finally(() => {
      following.running = undefined;
    });
    return following.running;
  }

  async #copyChanges(runner: QueueRunner, following: CopyProgress): Promise<void> {
    const target = {
      partition: runner.partition,
      partitions: this.#partitions(),
      state: runner.log.state,
    };
    const next = definitionChanges(this.#hosted.catalog.log, {
      ...target,
      since: this.#appliedBy(runner),
    });
    if (next.changes.length > 0 || next.inboxes) {
      unwrapCountReply(await runner.request({ type: 'applyDefinitions', ...next }));
    }
    following.compared = next.upTo;
  }

  /**
   * Returns a partition's progress in copying definitions. Each leader term restarts from the
   * offset in the log.
   */
  #followingOf(runner: QueueRunner): CopyProgress {
    let following = this.#following.get(runner);
    if (following === undefined || following.machine !== runner.machine) {
      following = { machine: runner.machine, compared: 0, running: undefined };
      this.#following.set(runner, following);
    }
    return following;
  }
}
