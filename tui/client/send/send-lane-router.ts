import { partitionOfQueue } from '../../../proto/log/partition-hash.ts';
import type { PendingMessage } from './pending-message.ts';
import {
  type ClusterFacts,
  type LaneTransport,
  SendLane,
  type SendLaneOptions,
} from './send-lane.ts';
import { notConfirmedError } from './send-retry-rules.ts';

export interface SendLaneRouterOptions extends SendLaneOptions {
  /** Whether no node responds to the client. */
  readonly isUnreachable: () => boolean;
}

/** A lane is stalled when its oldest request has been open for this long. */
const stallMs = 1_000;
const sweepMs = 250;

/**
 * The lanes of a client. All sends share one lane, until it stalls. The stalled lane then keeps the
 * partitions of its open requests, and every other waiting partition gets a lane of its own. A
 * partition returns to the shared lane with a receipt that leaves its lane empty.
 *
 * Invariant: the unconfirmed messages of a queue or topic are all in one lane, which keeps their
 * order. Only messages without a sequence number change their lane, so none is stored twice.
 */
export class SendLaneRouter {
  readonly #calls: LaneTransport;
  readonly #options: SendLaneRouterOptions;
  readonly #facts: ClusterFacts = { partitionCount: undefined, isPacked: false };
  /** All lanes. They are used again, because the nodes remember the producer of each. */
  readonly #lanes: SendLane[] = [];
  #shared: SendLane;
  /** The lanes of the partitions that do not use the shared one. */
  readonly #apart = new Map<number, SendLane>();
  /** The unconfirmed messages whose timeout is longer than the client's. */
  readonly #patient = new Set<PendingMessage>();
  #unconfirmed = 0;
  #sweepTimer: NodeJS.Timeout | undefined;

  constructor(calls: LaneTransport, options: SendLaneRouterOptions) {
    this.#calls = calls;
    this.#options = options;
    this.#shared = this.#freeLane();
  }

  add(item: PendingMessage): void {
    this.#laneOf(item).add(item);
    this.#unconfirmed += 1;

    // A single message cannot wait behind another, so it needs no timer.
    if (this.#unconfirmed > 1 && this.#sweepTimer === undefined) {
      this.#planSweep();
    }
  }

  /** Resolves when no message is waiting or being sent. */
  async idle(): Promise<void> {
    do {
      await Promise.all(this.#lanes.map((lane) => lane.idle()));
    } while (this.#unconfirmed > 0);
  }

  /**
   * Cancels the send of a message and rejects its promise with `error`. If it was not sent yet, it
   * never will be.
   */
  giveUp(item: PendingMessage, error: unknown): void {
    this.#laneOf(item).giveUp(item, error);
  }

  /** Gives up a message at its timeout. */
  timeOut(item: PendingMessage, timeoutMs: number): void {
    this.giveUp(item, notConfirmedError(item, timeoutMs, this.#laneOf(item).trouble));
  }

  /**
   * Lets other messages time out while a request goes on for this one, whose timeout is longer than
   * the client's.
   */
  watchDeadlines(item: PendingMessage): void {
    this.#patient.add(item);
  }

  #laneOf(item: PendingMessage): SendLane {
    if (this.#apart.size === 0) {
      return this.#shared;
    }
    return this.#apart.get(this.#homeOf(item)) ?? this.#shared;
  }

  /**
   * The partition that decides a message's lane. All messages of a topic count for its first
   * partition.
   */
  #homeOf({ route }: PendingMessage): number {
    route.home ??= partitionOfQueue(route.name, this.#facts.partitionCount!);
    return route.home;
  }

  #freeLane(): SendLane {
    const used = new Set(this.#apart.values()).add(this.#shared);
    const free = this.#lanes.find((lane) => !used.has(lane));
    if (free !== undefined) {
      return free;
    }

    const lane = new SendLane(this.#calls, this.#facts, { ...this.#options, onDone: this.#onDone });
    this.#lanes.push(lane);
    return lane;
  }

  #planSweep(): void {
    this.#sweepTimer = setTimeout(this.#sweep, sweepMs);
    // A browser's timer has no `unref`.
    this.#sweepTimer.unref?.();
  }

  readonly #sweep = (): void => {
    this.#planSweep();

    const now = performance.now();
    if (this.#patient.size > 0) {
      this.#giveUpOverdue(now);
    }

    // While no node responds, further lanes would only open further connections.
    if (this.#facts.partitionCount === undefined || this.#options.isUnreachable()) {
      return;
    }
    const stalled = this.#lanes.filter(({ busySince }) => now - busySince >= stallMs);
    for (const lane of stalled) {
      this.#split(lane);
    }
  };

  #giveUpOverdue(now: number): void {
    const items = this.#lanes.flatMap(({ underway, waiting }) => underway.concat(waiting));
    for (const item of items) {
      const isOverdue = !item.done && item.until <= now && !this.#patient.has(item);
      if (isOverdue) {
        this.timeOut(item, this.#options.timeoutMs);
      }
    }
  }

  /** Moves the messages out of a stalled lane that need not wait for its open requests. */
  #split(stalled: SendLane): void {
    // A request may still hold a cancelled message of a partition that has left the lane.
    const underway = stalled.underway.filter((item) => this.#laneOf(item) === stalled);
    const held = new Set(underway.map((item) => this.#homeOf(item)));
    const isFree = (item: PendingMessage) => !item.done && !held.has(this.#homeOf(item));
    if (!stalled.waiting.some(isFree)) {
      return;
    }

    for (const home of held) {
      this.#apart.set(home, stalled);
    }
    if (stalled === this.#shared) {
      this.#shared = this.#freeLane();
    }

    const moved = new Set<number>();
    for (const item of stalled.takeWaiting(isFree)) {
      const home = this.#homeOf(item);
      if (!moved.has(home)) {
        this.#apart.set(home, this.#freeLane());
      }
      moved.add(home);
      this.#laneOf(item).add(item);
    }
  }

  readonly #onDone = (item: PendingMessage, isConfirmed: boolean): void => {
    if (isConfirmed && this.#apart.size > 0 && this.#laneOf(item).isEmpty) {
      this.#apart.delete(this.#homeOf(item));
    }
    if (this.#patient.size > 0) {
      this.#patient.delete(item);
    }

    this.#unconfirmed -= 1;
    if (this.#unconfirmed === 0 && this.#sweepTimer !== undefined) {
      clearTimeout(this.#sweepTimer);
      this.#sweepTimer = undefined;
    }

    this.#options.onDone(item, isConfirmed);
  };
}
