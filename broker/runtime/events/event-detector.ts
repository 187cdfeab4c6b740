import { operatorEventText } from '../../../proto/event-table.ts';
import { type Filler, fillerText } from '../../../proto/quotas.ts';
import type { ControllerSeat, RegisteredNodes } from '../../coordinator/coordinator.ts';
import {
  type InSyncMember,
  isMember,
  type PartitionRecord,
  type VersionedRecord,
} from '../../core/cluster/replica/partition-record.ts';
import { formatClockGap } from '../time/format-clock-gap.ts';
import { restMs } from '../time/ticker.ts';
import type { EventLog } from './event-log.ts';

/**
 * A view of the cluster's nodes and partitions at one moment. Two views are compared to find
 * changes to report.
 */
export interface ClusterState {
  readonly nodes: RegisteredNodes;
  /** Nodes that there is a connection to. */
  readonly connected: ReadonlySet<string>;
  /** Nodes that announced their stop. */
  readonly stopped: ReadonlySet<string>;
  readonly seat: ControllerSeat | undefined;
  /** The leader and replicas of every partition; undefined unless this node is the controller. */
  readonly records: PartitionRecords | undefined;
  /**
   * The leader and replicas of every partition at the time when this node became the controller.
   */
  readonly firstRecords: PartitionRecords | undefined;
}

/** Interval between two checks of node and cluster for changes to report to operators. */
const checkIntervalMs = 250;
/**
 * A gap between two health checks above this means that the process was frozen long enough for its
 * peers to drop it.
 */
const pausedMs = 1_750;
/**
 * How long health checks are skipped after this process was frozen, because everything then seems
 * to have timed out.
 */
const graceMs = 3_000;

/**
 * Reports operator events, such as a lost peer, by comparing the state of node and cluster with the
 * previous state. So other code need not report trouble itself, and nothing is reported twice.
 */
export class EventDetector {
  readonly #node: string;
  readonly #events: EventLog;
  readonly #own: SelfMonitor;
  readonly #peers: PeerMonitor;
  #placement: PlacementMonitor | undefined;
  #checkedAt: number | undefined;
  #graceUntil = Number.NEGATIVE_INFINITY;

  constructor(node: string, events: EventLog) {
    this.#node = node;
    this.#events = events;
    this.#own = new SelfMonitor(events);
    this.#peers = new PeerMonitor(node, events);
  }

  /**
   * Logs changes of node and cluster health since the last check. `cluster` returns undefined on a
   * single node. `isLinkToBlame` tells whether the network explains a peer's silence, so that the
   * peer is not reported as down.
   */
  tick(
    now: number,
    own: () => LocalNodeState,
    cluster: () => ClusterState | undefined,
    isLinkToBlame = (_peer: string) => false,
  ): void {
    const gapMs = this.#checkedAt === undefined ? checkIntervalMs : now - this.#checkedAt;
    if (gapMs < checkIntervalMs) {
      return;
    }
    this.#checkedAt = now;
    // A single node may have rested during the gap.
    if (gapMs > pausedMs && (gapMs > pausedMs + restMs || cluster() !== undefined)) {
      this.#events.record('node_paused', { seconds: Math.round(gapMs / 1_000) });
      this.#graceUntil = now + graceMs;
    }
    if (now < this.#graceUntil) {
      return;
    }
    this.#own.check(own(), now);
    const state = cluster();
    if (state === undefined) {
      return;
    }
    this.#peers.check(state, now, isLinkToBlame);
    const { records, firstRecords, nodes, connected } = state;
    if (records === undefined || firstRecords === undefined) {
      return;
    }
    if (this.#placement?.firstRecords !== firstRecords) {
      this.#placement = new PlacementMonitor(this.#events, firstRecords);
    }
    this.#placement.check(
      records,
      nodes,
      (node) => node === this.#node || connected.has(node),
      now,
    );
  }
}

interface KnownPeer {
  /** Id of the node's process. */
  readonly process: string;
  readonly silent: Condition;
  /**
   * The peer was connected at some time. A peer that is still connecting is not reported as down.
   */
  wasReached: boolean;
  /** The number of times that this peer went down. It gives each outage its own event id. */
  losses: number;
}

/** A peer is reported as down after this long without a connection. */
const lostMs = 1_000;

/**
 * Reports peers that join, stop or fail, and controller changes. Every node reports them, with the
 * same event ids.
 */
class PeerMonitor {
  readonly #own: string;
  readonly #events: EventLog;
  #peers: Map<string, KnownPeer> | undefined;
  #controller: string | undefined;

  constructor(own: string, events: EventLog) {
    this.#own = own;
    this.#events = events;
  }

  check(state: ClusterState, now: number, isLinkToBlame: (peer: string) => boolean): void {
    const { nodes, seat } = state;
    // The state at the start is not an event.
    const isFirst = this.#peers === undefined;
    this.#peers ??= new Map();
    for (const [peer, { incarnation }] of nodes) {
      const process = processOf(incarnation);
      if (peer === this.#own || this.#peers.get(peer)?.process === process) {
        continue;
      }
      this.#peers.set(peer, {
        process,
        silent: new Condition(lostMs),
        wasReached: false,
        losses: 0,
      });
      if (!isFirst) {
        this.#events.record('node_joined', { peer }, process);
      }
    }
    for (const [peer, known] of this.#peers) {
      const isExcused =
        !known.silent.isReported &&
        !state.connected.has(peer) &&
        nodes.has(peer) &&
        isLinkToBlame(peer);
      if (!isExcused) {
        this.#checkPeer(peer, known, state, now);
      }
    }
    this.#checkSeat(seat);
  }

  #checkPeer(
    peer: string,
    known: KnownPeer,
    { nodes, connected, stopped }: ClusterState,
    now: number,
  ): void {
    known.wasReached ||= connected.has(peer);
    const change = known.silent.check(known.wasReached && !connected.has(peer), now);
    if (change === undefined) {
      return;
    }
    if (change === 'began') {
      known.losses += 1;
    }
    const occurrence = `${known.process}:${known.losses}`;
    if (change === 'ended') {
      this.#events.record('node_back', { peer }, occurrence);
    } else if (stopped.has(peer)) {
      this.#events.record('node_left', { peer }, occurrence);
    } else {
      this.#events.record(
        nodes.has(peer) ? 'node_down' : 'node_unregistered',
        { peer },
        occurrence,
      );
    }
    if (change === 'began' && !nodes.has(peer)) {
      this.#peers!.delete(peer);
    }
  }

  #checkSeat(seat: ControllerSeat | undefined): void {
    if (seat === undefined || seat.node === this.#controller) {
      return;
    }
    const isFirst = this.#controller === undefined;
    this.#controller = seat.node;
    if (isFirst && seat.node !== this.#own) {
      return;
    }
    this.#events.record('controller_changed', { peer: seat.node }, String(seat.controllerEpoch));
  }
}

/**
 * Extracts the process id from a node's registration id by stripping the session number. That
 * number changes after a ZooKeeper outage, but the process stays the same.
 */
const processOf = (incarnation: string): string =>
  incarnation.slice(0, incarnation.lastIndexOf('-'));

type PartitionRecords = ReadonlyMap<number, VersionedRecord>;

/**
 * How long partition leaders and replicas must stay unchanged before a change is reported to
 * operators.
 */
const settledMs = 1_000;
/** A missing leader is reported after this time, which is longer than an election. */
const leaderlessMs = 5_000;

/**
 * Reports leader changes, and replicas that lag or move. Runs only on the controller, which sees
 * all partitions.
 */
class PlacementMonitor {
  readonly firstRecords: PartitionRecords;
  readonly #events: EventLog;
  readonly #behind = new Map<string, { readonly condition: Condition; isCatchingUp: boolean }>();
  readonly #moving = new Condition(settledMs);
  readonly #leaderless = new Condition(leaderlessMs);
  /** Partition → leader, as last reported. */
  #reported: ReadonlyMap<number, string>;
  #seen = '';
  #seenAt = 0;

  /**
   * Starts reporting leader changes relative to `firstRecords`, the partition assignments that the
   * new controller found. A later baseline would miss the controller's first elections.
   */
  constructor(events: EventLog, firstRecords: PartitionRecords) {
    this.firstRecords = firstRecords;
    this.#reported = leadersOf(firstRecords);
    this.#events = events;
  }

  /**
   * Reports changes of the partitions' leaders and replicas as events. `isUp` tells whether a node
   * responds.
   */
  check(
    records: PartitionRecords,
    nodes: RegisteredNodes,
    isUp: (node: string) => boolean,
    now: number,
  ): void {
    const all = [...records.values()].map(({ record }) => record);
    this.#checkLeaders(records, now);
    for (const [node, { storageId }] of nodes) {
      this.#checkReplicas(all, { node, storageId }, isUp(node), now);
    }

    const isMoving = all.some(({ target }) => target !== undefined);
    const moving = this.#moving.check(isMoving, now);
    if (moving === 'began') {
      this.#events.record('copies_moving', {});
    }
    if (moving === 'ended') {
      this.#events.record('copies_moved', {});
    }

    const partitions = all.filter(
      ({ leader }) => leader === undefined || !nodes.has(leader),
    ).length;
    const leaderless = this.#leaderless.check(partitions > 0, now);
    if (leaderless === 'began') {
      this.#events.record('leaders_missing', { partitions });
    }
    if (leaderless === 'ended') {
      this.#events.record('leaders_complete', {});
    }
  }

  /** Reports leaders once an election is over, in one line and not one for each partition. */
  #checkLeaders(records: PartitionRecords, now: number): void {
    const leaders = leadersOf(records);
    const seen = JSON.stringify([...leaders].sort(([a], [b]) => a - b));
    if (seen !== this.#seen) {
      this.#seen = seen;
      this.#seenAt = now;
    }
    if (now - this.#seenAt < settledMs) {
      return;
    }
    const partitions = [...leaders].filter(
      ([id, leader]) => this.#reported.get(id) !== leader,
    ).length;
    if (partitions === 0) {
      return;
    }
    this.#reported = leaders;
    const counts = [...Map.groupBy(leaders.values(), (leader) => leader)].sort(([a], [b]) =>
      a < b ? -1 : 1,
    );
    const text = counts.map(([node, { length }]) => `${node} ${length}`).join(', ');
    this.#events.record('leaders_changed', { partitions, leaders: text });
  }

  /** Reports when a node with lagging replicas is up and catching up, and when it has caught up. */
  #checkReplicas(
    records: readonly PartitionRecord[],
    member: InSyncMember,
    isUp: boolean,
    now: number,
  ): void {
    const { node: peer } = member;
    const behind = this.#behind.getOrInsertComputed(peer, () => ({
      condition: new Condition(settledMs),
      isCatchingUp: false,
    }));

    // The new replicas of a move do not count as lagging. But a move does not end an older lag.
    const held = records.filter(({ replicas }) => replicas.includes(peer));
    const partitions = held.filter(
      ({ target, inSync }) =>
        (target === undefined || behind.condition.isReported) && !isMember(inSync, member),
    ).length;

    const change = behind.condition.check(partitions > 0, now);
    if (change === 'ended' && held.length > 0) {
      this.#events.record('node_in_sync', { peer });
    }
    const isCatchingUp = behind.condition.isReported && isUp;
    if (isCatchingUp && !behind.isCatchingUp) {
      this.#events.record('node_catching_up', { peer, partitions });
    }
    behind.isCatchingUp = isCatchingUp;
  }
}

function leadersOf(records: PartitionRecords): Map<number, string> {
  return new Map(
    [...records].flatMap(([id, { record }]) =>
      record.leader === undefined ? [] : [[id, record.leader]],
    ),
  );
}

/** A node's view of its own health at one moment. */
export interface LocalNodeState {
  readonly isCoordinatorReachable: boolean;
  readonly isStoreUnavailable: boolean;
  /** Whether the node has just refused sends, because it had no time for them. */
  readonly isOverloaded?: boolean;
  /** The disk is too full for new messages. */
  readonly isDiskFull: boolean;
  /**
   * Finds what takes the most space in the store. It scans every queue, so it runs only when the
   * disk becomes full.
   */
  readonly findLargestPart?: () => Filler | undefined;
  /** Free space in the store, if known. */
  readonly freeBytes: number | undefined;
  /**
   * How far the machine's clock is ahead of the cluster's time, in ms. Undefined if it is not known
   * to be wrong.
   */
  readonly clockAheadMs?: number | undefined;
  /** Partitions led here that refuse sends because too few replicas respond. */
  readonly refusing: number;
  /** Whether this node leads any partition that takes messages. */
  readonly isLeader: boolean;
  /** The number of partition snapshots fetched from other nodes since the process started. */
  readonly fetched: number;
  readonly fetching: number;
  /** The queues and subscriptions whose log has contradicted their counts. */
  readonly miscounted: readonly string[];
}

/**
 * Returns a warning for each current problem of this node, such as a full disk or a wrong clock.
 */
export function warningsOf(state: LocalNodeState): string[] {
  const { isCoordinatorReachable, isDiskFull, freeBytes, clockAheadMs, refusing } = state;
  return [
    ...(isCoordinatorReachable ? [] : [operatorEventText('coordinator_away', {})]),
    ...(isDiskFull ? [operatorEventText('disk_full', { freeMiB: toMiB(freeBytes) })] : []),
    ...(clockAheadMs
      ? [operatorEventText('clock_off', { gap: formatClockGap(clockAheadMs) })]
      : []),
    ...(state.isOverloaded ? [operatorEventText('node_overloaded', {})] : []),
    ...(refusing > 0 ? [operatorEventText('sends_refused', { partitions: refusing })] : []),
  ];
}

const toMiB = (bytes = 0): number => Math.floor(bytes / 2 ** 20);

/** Reports this node's own trouble: ZooKeeper, store, disk, clock, and refused sends. */
class SelfMonitor {
  readonly #events: EventLog;
  readonly #coordinator = new Condition(0);
  readonly #store = new Condition(0);
  readonly #disk = new Condition(0);
  readonly #clock = new Condition(0);
  readonly #overload = new Condition(0);
  /**
   * A debounced flag for "sends are refused". The delay keeps an ordinary election from being
   * reported.
   */
  readonly #refusing = new Condition(5_000);
  readonly #fetched = new Condition(2_000);
  readonly #miscounted = new Set<string>();
  #fetchedBefore = 0;

  constructor(events: EventLog) {
    this.#events = events;
  }

  check(state: LocalNodeState, now: number): void {
    const {
      isCoordinatorReachable,
      isStoreUnavailable,
      clockAheadMs = 0,
      fetched,
      fetching,
    } = state;
    const events = this.#events;
    const coordinator = this.#coordinator.check(!isCoordinatorReachable, now);
    if (coordinator === 'began') {
      events.record('coordinator_away', {});
    }
    if (coordinator === 'ended') {
      events.record('coordinator_back', { seconds: this.#coordinator.seconds(now) });
    }

    const store = this.#store.check(isStoreUnavailable, now);
    if (store === 'began') {
      events.record('store_away', {});
    }
    if (store === 'ended') {
      events.record('store_back', { seconds: this.#store.seconds(now) });
    }

    this.#checkDisk(state, now);

    const clock = this.#clock.check(clockAheadMs !== 0, now);
    if (clock === 'began') {
      events.record('clock_off', { gap: formatClockGap(clockAheadMs) });
    }
    if (clock === 'ended') {
      events.record('clock_right', {});
    }

    this.#checkSends(state, now);

    for (const name of state.miscounted) {
      if (!this.#miscounted.has(name)) {
        events.record('counts_estimated', { name });
      }
      this.#miscounted.add(name);
    }

    const partitions = fetched - this.#fetchedBefore;
    if (this.#fetched.check(partitions > 0 && fetching === 0, now) !== 'began') {
      return;
    }
    this.#fetchedBefore = fetched;
    events.record('copies_fetched', { partitions });
  }

  #checkSends({ refusing, isLeader, isOverloaded = false }: LocalNodeState, now: number): void {
    const overload = this.#overload.check(isOverloaded, now);
    if (overload !== undefined) {
      this.#events.record(overload === 'began' ? 'node_overloaded' : 'overload_ended', {});
    }

    const sends = this.#refusing.check(refusing > 0, now);
    if (sends === 'began') {
      this.#events.record('sends_refused', { partitions: refusing });
    }
    if (sends === 'ended') {
      this.#events.record(isLeader ? 'sends_accepted' : 'sends_moved', {});
    }
  }

  #checkDisk({ isDiskFull, freeBytes, findLargestPart }: LocalNodeState, now: number): void {
    const disk = this.#disk.check(isDiskFull, now);
    if (disk === 'ended') {
      this.#events.record('disk_has_room', { freeMiB: toMiB(freeBytes) });
    }
    if (disk !== 'began') {
      return;
    }
    this.#events.record('disk_full', { freeMiB: toMiB(freeBytes) });
    const part = findLargestPart?.();
    if (part) {
      this.#events.record('disk_largest_part', {
        filler: fillerText(part),
        usedMiB: toMiB(part.bytes),
      });
    }
  }
}

/** Debounces a true-or-false state, so that short changes are not reported. */
class Condition {
  readonly #steadyMs: number;
  /** Whether the start of a problem was reported to operators, and its end was not yet. */
  isReported = false;
  #beganAt = 0;
  /** Since when the observed state has differed from the reported one. */
  #otherSince: number | undefined;

  /** Creates a debounced flag: a change is reported only when it has lasted `steadyMs`. */
  constructor(steadyMs: number) {
    this.#steadyMs = steadyMs;
  }

  /**
   * Feeds the current value into a debounced flag. Returns `began` or `ended` once for each change
   * that has lasted.
   */
  check(isSo: boolean, now: number): 'began' | 'ended' | undefined {
    if (isSo === this.isReported) {
      this.#otherSince = undefined;
      return undefined;
    }
    this.#otherSince ??= now;
    if (now - this.#otherSince < this.#steadyMs) {
      return undefined;
    }
    if (isSo) {
      this.#beganAt = this.#otherSince;
    }
    this.isReported = isSo;
    this.#otherSince = undefined;
    return isSo ? 'began' : 'ended';
  }

  /** Whole seconds since the watched problem last began, to report how long it lasted. */
  seconds(now: number): number {
    return Math.round((now - this.#beganAt) / 1_000);
  }
}
