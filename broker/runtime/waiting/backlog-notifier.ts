import type { WorkerIdentity } from '../../../proto/shared/diagnosis/worker-name.ts';
import { sumOf } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { BacklogWatchers } from '../../core/partition/leader-context.ts';
import type { PartitionLeader } from '../../core/partition/partition-leader.ts';
import type { After } from '../time/clock.ts';
import {
  type BacklogNotice,
  repeatMs,
  unknownBacklog,
  type WatchedGroup,
  type WatchRequest,
  type WatchResponse,
} from './backlog-watch-protocol.ts';

/**
 * How long the nodes that are next in the round robin can take a backlog before the others learn of
 * it.
 */
const headStartMs = 25;
/** A node is forgotten if it has had no open watch call for this long. */
const absentMs = 5_000;

interface LeadingNode {
  readonly name: string;
  readonly steadyNow: number;
  readonly after: After;
  readonly outage: string | undefined;
  readonly queueRunners: readonly { readonly partition: number }[];
  readonly backlogs: { workersOf(group: number): readonly WorkerIdentity[] };
  runner(partition: number): { readonly machine: PartitionLeader | undefined } | undefined;
}

/** A node that watches, which may be this one. */
interface Watcher {
  readonly node: string;
  /** The unsent notices, at most one for each subscription and partition. */
  notices: Map<string, BacklogNotice>;
  /** Whether the open or next call gets a response at once. */
  hasNews: boolean;
  serial: number;
  respondedAt: number;
  /** Ends the open call. */
  wake: (() => void) | undefined;
}

/** The time in which only the nodes that are next in the round robin know of a backlog. */
interface HeadStart {
  /** Notifies the other nodes now, unless they were notified before. */
  end(): void;
  stopTimer(): void;
}

interface Subscription {
  readonly watchers: Map<Watcher, WatchedGroup>;
  /** The partitions whose backlog is announced. */
  readonly announced: Map<number, HeadStart>;
  /** The position of the next worker in the round robin over all nodes. */
  nextIndex: number;
}

/**
 * Reports to the watching nodes where a backlog begins: the leader's side of `backlog-watch.ts`.
 */
export class BacklogNotifier implements BacklogWatchers {
  readonly #node: LeadingNode;
  readonly #watchers = new Map<string, Watcher>();
  readonly #subscriptions = new Map<number, Subscription>();
  /** The partitions that this node led at the last check. Each term has its own machine. */
  #led = new Map<number, PartitionLeader>();
  #repeatAt = 0;
  #isClosed = false;

  constructor(node: LeadingNode) {
    this.#node = node;
  }

  groups(): Iterable<number> {
    return this.#subscriptions.keys();
  }

  has(group: number): boolean {
    return this.#subscriptions.has(group);
  }

  workersOf(group: number): readonly WorkerIdentity[] {
    const watchers = this.#subscriptions.get(group)?.watchers.keys() ?? [];
    return [...watchers].flatMap((watcher) => this.#workersAt(watcher, group));
  }

  /** Responds to a watch call when there is news, or when its caller withdraws it. */
  async handle(from: string, request: WatchRequest, signal: AbortSignal): Promise<WatchResponse> {
    const watcher = this.#watcherOf(from, request);
    watcher.serial = request.serial;
    for (const watched of request.groups) {
      this.#watch(watcher, watched);
    }

    // A worker whose polls go to changing nodes is still listed at those that it has left.
    for (const group of request.declined) {
      for (const headStart of this.#subscriptions.get(group)?.announced.values() ?? []) {
        headStart.end();
      }
    }

    if (!watcher.hasNews && !signal.aborted) {
      const { promise, resolve } = Promise.withResolvers<unknown>();
      watcher.wake = () => resolve(undefined);
      signal.addEventListener('abort', resolve);
      await promise;
      signal.removeEventListener('abort', resolve);
    }

    const notices = [...watcher.notices.values()];
    watcher.notices = new Map();
    watcher.hasNews = false;
    watcher.wake = undefined;
    watcher.respondedAt = this.#node.steadyNow;
    return { led: [...this.#led.keys()], notices };
  }

  /** Counts a backlog. A node that learns of 0 stops asking, so the next message is announced. */
  count(group: number, partition: number): number {
    const backlog = this.#leaderOf(partition)?.backlogOf(group) ?? unknownBacklog;
    if (backlog === 0 || backlog === unknownBacklog) {
      const announced = this.#subscriptions.get(group)?.announced;
      announced?.get(partition)?.stopTimer();
      announced?.delete(partition);
    }
    return backlog;
  }

  /** The partitions that this node leads, and in which the group has no backlog. */
  emptyPartitions(group: number): number[] {
    const hosted = this.#node.queueRunners.map(({ partition }) => partition);
    return hosted.filter((partition) => this.count(group, partition) === 0);
  }

  /** Announces a new backlog, unless the receives that wait in the partition take it at once. */
  changed(group: number, partition: number): void {
    void Promise.resolve().then(() => this.#announce(group, partition));
  }

  tick(now: number): void {
    for (const watcher of this.#watchers.values()) {
      if (watcher.wake === undefined && now - watcher.respondedAt > absentMs) {
        this.#forget(watcher);
      }
    }
    if (this.#watchers.size > 0) {
      this.#repeatIfDue(now);
    }
  }

  /** Ends all watches, because the node stops. */
  close(): void {
    this.#isClosed = true;
    this.#led.clear();
    for (const watcher of this.#watchers.values()) {
      this.#forget(watcher);
    }
  }

  #leaderOf(partition: number): PartitionLeader | undefined {
    return this.#node.outage === undefined ? this.#node.runner(partition)?.machine : undefined;
  }

  #workersAt(watcher: Watcher, group: number): readonly WorkerIdentity[] {
    if (watcher.node === this.#node.name) {
      return this.#node.backlogs.workersOf(group);
    }
    return this.#subscriptions.get(group)!.watchers.get(watcher)!.workers;
  }

  /** Finds or starts a node's watch. Throws if the call does not follow the last one. */
  #watcherOf(node: string, { follows }: WatchRequest): Watcher {
    const known = this.#watchers.get(node);
    if (known?.serial === follows) {
      return known;
    }
    if (follows !== 0 || this.#isClosed) {
      throw new BrokerError('partition_unavailable');
    }

    if (known !== undefined) {
      this.#forget(known);
    }
    this.#repeatIfDue(this.#node.steadyNow);

    const notices = new Map<string, BacklogNotice>();
    const watcher = { node, notices, hasNews: true, serial: 0, respondedAt: 0, wake: undefined };
    this.#watchers.set(node, watcher);
    return watcher;
  }

  #forget(watcher: Watcher): void {
    this.#watchers.delete(watcher.node);
    for (const group of this.#subscriptions.keys()) {
      this.#unwatch(watcher, group);
    }
    watcher.wake?.();
  }

  #watch(watcher: Watcher, watched: WatchedGroup): void {
    const { group, partitions } = watched;
    if (partitions.length === 0) {
      this.#unwatch(watcher, group);
      return;
    }

    if (!this.has(group)) {
      this.#subscriptions.set(group, { watchers: new Map(), announced: new Map(), nextIndex: 0 });
    }
    this.#subscriptions.get(group)!.watchers.set(watcher, watched);
    this.#notifyOfAll(watcher, watched);
  }

  #unwatch(watcher: Watcher, group: number): void {
    const watchers = this.#subscriptions.get(group)?.watchers;
    watchers?.delete(watcher);
    if (watchers?.size === 0) {
      this.#subscriptions.delete(group);
    }
  }

  /** Repeats all notices at intervals, and when this node gains or loses a partition. */
  #repeatIfDue(now: number): void {
    const led = new Map<number, PartitionLeader>();
    let hasNewTerm = false;
    for (const { partition } of this.#node.queueRunners) {
      const machine = this.#leaderOf(partition);
      if (machine !== undefined) {
        led.set(partition, machine);
        hasNewTerm ||= machine !== this.#led.get(partition);
      }
    }
    if (!hasNewTerm && led.size === this.#led.size && now < this.#repeatAt) {
      return;
    }

    this.#led = led;
    this.#repeatAt = now + repeatMs;
    for (const { watchers } of this.#subscriptions.values()) {
      for (const [watcher, watched] of watchers) {
        this.#notifyOfAll(watcher, watched);
      }
    }
    for (const watcher of this.#watchers.values()) {
      respondSoon(watcher);
    }
  }

  #announce(group: number, partition: number): void {
    const backlog = this.count(group, partition);
    const subscription = this.#subscriptions.get(group);
    if (backlog === 0 || subscription === undefined || subscription.announced.has(partition)) {
      return;
    }

    const first = this.#pickRoundRobin(group, subscription, backlog);
    for (const watcher of first) {
      this.#notify(watcher, group, partition);
    }

    const others = [...subscription.watchers.keys()].filter((watcher) => !first.has(watcher));
    const notifyOthers = () => {
      for (const watcher of others.splice(0)) {
        this.#notify(watcher, group, partition);
      }
    };
    const stopTimer = others.length > 0 ? this.#node.after(headStartMs, notifyOthers) : () => {};
    subscription.announced.set(partition, { end: notifyOthers, stopTimer });
  }

  /**
   * Chooses the nodes of the next `count` workers. In a race, the leader's own would always win.
   */
  #pickRoundRobin(group: number, subscription: Subscription, count: number): ReadonlySet<Watcher> {
    const all = [...subscription.watchers.keys()];
    const seats = all.flatMap((watcher) => this.#workersAt(watcher, group).map(() => watcher));
    if (count >= seats.length) {
      return new Set(all);
    }

    const from = subscription.nextIndex % seats.length;
    subscription.nextIndex = from + count;
    return new Set([...seats, ...seats].slice(from, from + count));
  }

  #notifyOfAll(watcher: Watcher, { group, partitions }: WatchedGroup): void {
    for (const partition of partitions) {
      if (this.#led.has(partition)) {
        this.#notify(watcher, group, partition);
      }
    }
  }

  /** Sends a notice if there is a backlog. */
  #notify(watcher: Watcher, group: number, partition: number): void {
    const backlog = this.count(group, partition);
    const watchers = this.#subscriptions.get(group)?.watchers;
    if (backlog === 0 || !watchers?.has(watcher)) {
      return;
    }

    const others = [...watchers.keys()].filter((other) => other !== watcher);
    const rivals = sumOf(others, (other) => this.#workersAt(other, group).length);
    watcher.notices.set(`${group} ${partition}`, { group, partition, backlog, rivals });
    respondSoon(watcher);
  }
}

function respondSoon(watcher: Watcher): void {
  watcher.hasNews = true;
  watcher.wake?.();
}
