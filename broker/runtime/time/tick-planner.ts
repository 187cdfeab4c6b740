import { catalogPartition } from '../../../proto/log/partition-hash.ts';
import type { HostedPartitions } from '../partition/hosted-partitions.ts';
import type { QueueRunner } from '../partition/partition-runner.ts';
import { calmMs, restMs, type Ticker } from './ticker.ts';

/**
 * A node that writes this much between two ticks is busy. Its memory, its free disk space and its
 * checkpoints then need fast ticks.
 */
const busyBytes = 64 * 1024;

interface PlannedNode {
  readonly membership: { readonly isCalm: boolean };
  readonly notServing: string | undefined;
  readonly inFlightBytes: number;
  readonly now: number;
  readonly earliest: number;
  readonly steadyNow: number;
}

/**
 * Decides when a node needs a tick before its slow timer.
 *
 * A tick runs all periodic work, and most of that work can wait for the slow timer. Light traffic
 * changes nothing about that. So a calm node asks only for the ticks that a client would miss: at
 * the deadline of a delay, a lease or a schedule, and for dead letters that must move. Fast ticks
 * are for a node that is busy, that waits for a disk or a follower, or whose catalog or cluster has
 * just changed. A request that is forgotten here costs one slow interval, and never more.
 */
export class TickPlanner {
  readonly #node: PlannedNode;
  readonly #hosted: HostedPartitions;
  readonly #ticker: Ticker;
  #inputAt = Number.NEGATIVE_INFINITY;
  #bytesSinceTick = 0;
  #catalogEnd = 0;

  constructor(node: PlannedNode, hosted: HostedPartitions, ticker: Ticker) {
    this.#node = node;
    this.#hosted = hosted;
    this.#ticker = ticker;
  }

  /** Requests the next tick. Call it at the end of each tick. */
  afterTick(): void {
    this.#bytesSinceTick = 0;
    if (this.#ticker.isFast) {
      return;
    }

    if (this.#node.notServing !== undefined || !this.#node.membership.isCalm) {
      this.#ticker.wake();
    } else {
      this.#ticker.tickWithin(this.#isWaitingForWrite ? 0 : this.#nextTickInMs);
    }
  }

  /** Call it after each input of a partition's leader, because any of them may set a deadline. */
  afterInput(partition: number): void {
    if (this.#ticker.isFast) {
      return;
    }

    this.#inputAt = this.#node.steadyNow;
    const runner = this.#hosted.dataRunner(partition);
    if (runner !== undefined && hasDeadLettersToMove(runner)) {
      this.#ticker.wake();
    } else {
      this.#ticker.tickWithin(Math.min(calmMs, this.#deadlineInMs(partition)));
    }
  }

  /** Call it after each transaction of the journal. */
  afterWrite(bytes: number): void {
    this.#bytesSinceTick += bytes;
    if (this.#bytesSinceTick >= busyBytes) {
      this.#ticker.wake();
    }
  }

  /** Call it after each change of a partition. */
  afterChange(partition: number | undefined): void {
    const { highWatermark } = this.#hosted.catalog.log;
    if (partition === catalogPartition && highWatermark !== this.#catalogEnd) {
      this.#catalogEnd = highWatermark;
      this.#ticker.wake();
    }
  }

  get #isWaitingForWrite(): boolean {
    return (
      this.#node.inFlightBytes > 0 ||
      this.#hosted.fetching > 0 ||
      this.#hosted.all.some(({ leading, log }) => leading && log.committed < log.writeEnd)
    );
  }

  get #nextTickInMs(): number {
    const hasTraffic = this.#node.steadyNow - this.#inputAt < restMs;
    const deadlines = this.#hosted.all.map(({ partition }) => this.#deadlineInMs(partition));
    return Math.min(hasTraffic ? calmMs : restMs, ...deadlines);
  }

  /** The time until a partition's next deadline. Infinite if it has none, or is not led here. */
  #deadlineInMs(partition: number): number {
    const machine = this.#hosted.runnerOf(partition)?.machine;
    if (machine === undefined) {
      return Number.POSITIVE_INFINITY;
    }

    const { now, earliest } = this.#node;
    const schedules = this.#hosted.dataRunner(partition)?.log.state.schedules;
    const nextRun = schedules?.earliest ?? Number.POSITIVE_INFINITY;
    return Math.min(machine.nextDeadline - now, nextRun - earliest);
  }
}

function hasDeadLettersToMove({ log }: QueueRunner): boolean {
  return log.state.moving.values().some((group) => group.dead.count > 0);
}
