// How a receive waits for a subscription that has many partitions.
//
// A long poll in every partition costs dozens of calls for one delivery. So a receive waits at its
// own node (`waiting-receives.ts`), and opens long polls only where the subscription has a
// *backlog*: due messages without a lease. A backlog may be undeliverable, so pauses, rates and
// order remain the partition's decisions. To learn of backlogs, a node keeps one call open at each
// leading node, itself included, for all its subscriptions (`backlog-long-poll.ts`). That call also
// names the waiting workers, for `why` and the lists. The leader responds with a *notice* when a
// backlog begins, first to the node whose worker is next (`backlog-notifier.ts`). The node believes
// the notice until the response to a receive reports an empty partition. No message is stranded: a
// leader repeats all notices after a failed call, in a new term and every ten seconds, and a
// partition that no call covers is always asked. A receive that has no time for a notice asks each
// leading node once.

import type { WorkerIdentity } from '../../../proto/shared/diagnosis/worker-name.ts';
import type { LeaderCache } from '../membership/leader-cache.ts';
import type { PeerCalls } from '../membership/peer-call-client.ts';
import type { After } from '../time/clock.ts';
import { BacklogLongPoll } from './backlog-long-poll.ts';
import type { BacklogNotice, WatchedGroup, WatchResponse } from './backlog-watch-protocol.ts';
import { WaitingReceives } from './waiting-receives.ts';

/** The interval at which leaders learn of changes among the waiting workers. */
const reportMs = 1_000;
/** A subscription is watched for this long after its last long poll. */
const unusedMs = 60_000;

interface WatchingNode {
  readonly name: string;
  readonly now: number;
  readonly steadyNow: number;
  readonly after: After;
  readonly cluster: { readonly partitions: number };
  readonly membership: { readonly leaders: LeaderCache; readonly calls: PeerCalls };
  runner(partition: number): { readonly isServing: boolean } | undefined;
}

/** This node's knowledge of where subscriptions have a backlog. */
export class BacklogWatch {
  readonly #node: WatchingNode;
  readonly #lines = new Map<number, WaitingReceives>();
  readonly #links = new Map<string, BacklogLongPoll>();
  #polled = new Set<number>();
  #serial = 0;
  #reportAt = 0;
  #isClosed = false;

  constructor(node: WatchingNode) {
    this.#node = node;
  }

  workersOf(group: number): readonly WorkerIdentity[] {
    return this.#lines.get(group)?.workers ?? [];
  }

  /** Returns the line of a subscription, and watches these partitions from now on. */
  lineOf(group: number, partitions: readonly number[]): WaitingReceives {
    const line = this.#lines.get(group) ?? this.#addLine(group);
    line.usedAt = this.#node.steadyNow;
    if (partitions.every((partition) => line.partitions.has(partition))) {
      return line;
    }

    for (const partition of partitions) {
      line.partitions.add(partition);
    }
    this.#change(group);
    this.#flush();
    this.#followLeaders();
    return line;
  }

  /**
   * Returns a test of whether a partition at another node is certain to have no backlog. It asks
   * each leading node at most once, and so sees every publish that was confirmed before.
   */
  survey(group: number): (partition: number) => Promise<boolean> {
    const { name, membership } = this.#node;
    const responses = new Map<string, Promise<unknown>>();

    return async (partition) => {
      const leader = this.#leaderOf(partition);
      if (leader === undefined || leader === name) {
        return false;
      }

      const response = responses.getOrInsertComputed(leader, () =>
        membership.calls.ask(leader, { type: 'emptyPartitions', group }),
      );
      const empty = await response.catch(() => []);
      return (empty as number[]).includes(partition);
    };
  }

  tick(now: number): void {
    if (this.#lines.size === 0) {
      return;
    }
    if (now >= this.#reportAt) {
      this.#reportAt = now + reportMs;
      this.#sweep(now);
      this.#flush();
    }
    this.#followLeaders();
  }

  /**
   * Ends the watch. The waiting receives then ask their partitions, and learn why the node stops.
   */
  close(): void {
    this.#isClosed = true;
    if (this.#lines.size > 0) {
      this.#followLeaders();
    }
  }

  #addLine(group: number): WaitingReceives {
    const line = new WaitingReceives({
      steady: () => this.#node.steadyNow,
      polled: () => this.#polled,
      workersChanged: () => this.#change(group),
    });
    this.#lines.set(group, line);
    return line;
  }

  #sweep(now: number): void {
    for (const [group, line] of this.#lines) {
      line.sweep(now);
      if (now - line.usedAt > unusedMs) {
        this.#lines.delete(group);
        this.#change(group);
      }
    }
  }

  #change(group: number): void {
    for (const link of this.#links.values()) {
      link.change(group);
    }
  }

  #flush(): void {
    for (const link of this.#links.values()) {
      link.flush();
    }
  }

  /** The leader of a partition, if it is known. */
  #leaderOf(partition: number): string | undefined {
    const { name, membership } = this.#node;
    return this.#node.runner(partition)?.isServing ? name : membership.leaders.of(partition);
  }

  /** Keeps a link to each leading node, and polls the partitions that no link covers. */
  #followLeaders(): void {
    const isWatching = this.#lines.size > 0 && !this.#isClosed;
    const leaders = new Set<string | undefined>();
    const polled = new Set<number>();
    for (let partition = 1; partition <= this.#node.cluster.partitions; partition++) {
      const leader = isWatching ? this.#leaderOf(partition) : undefined;
      leaders.add(leader);
      if (leader === undefined || !this.#linkTo(leader).covers(partition)) {
        polled.add(partition);
      }
    }

    for (const [node, link] of this.#links) {
      if (!leaders.has(node)) {
        link.close();
        this.#links.delete(node);
      }
    }

    const uncovered = [...polled].filter((partition) => !this.#polled.has(partition));
    this.#polled = polled;
    for (const partition of uncovered) {
      for (const line of this.#lines.values()) {
        line.offer(partition);
      }
    }
  }

  #linkTo(leader: string): BacklogLongPoll {
    const known = this.#links.get(leader);
    if (known !== undefined) {
      return known;
    }

    const { after, membership, now } = this.#node;
    // The count starts from the time, so that a late call of an earlier process fits no watch.
    this.#serial ||= Math.floor(now);
    const link = new BacklogLongPoll({
      after,
      nextSerial: () => ++this.#serial,
      ask: (request, signal) =>
        membership.calls.ask(leader, { type: 'watch', request }, signal) as Promise<WatchResponse>,
      groups: () => this.#lines.keys(),
      describe: (group) => this.#describe(group),
      isAwaited: (group) => this.#lines.get(group)?.hasReceives === true,
      onNotices: (notices) => this.#onNotices(notices),
    });
    this.#links.set(leader, link);
    return link;
  }

  #describe(group: number): WatchedGroup {
    const { partitions = [], reportedWorkers = [] } = this.#lines.get(group) ?? {};
    return { group, partitions: [...partitions], workers: reportedWorkers };
  }

  #onNotices(notices: readonly BacklogNotice[]): void {
    for (const notice of notices) {
      this.#lines.get(notice.group)?.notice(notice);
    }
    this.#followLeaders();
  }
}
