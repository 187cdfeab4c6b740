import type { RegisteredNodes } from '../../cluster/coordinator.ts';
import {
  isMember,
  type Member,
  type PartitionRecord,
  type VersionedRecord,
} from '../../core/replica/partition-record.ts';
import { Condition } from './condition.ts';
import type { EventLog } from './event-log.ts';

export type Records = ReadonlyMap<number, VersionedRecord>;

/** Changes of leaders that follow each other within this are reported as one. */
const settledMs = 1_000;
/** A missing leader is reported after this time, which is longer than an election. */
const leaderlessMs = 5_000;

/**
 * Reports leader changes, and replicas that lag or move. Runs only on the controller, which alone watches all records.
 */
export class PlacementWatch {
  readonly firstRecords: Records;
  readonly #events: EventLog;
  readonly #behind = new Map<string, { readonly condition: Condition; isCatchingUp: boolean }>();
  readonly #moving = new Condition(settledMs);
  readonly #leaderless = new Condition(leaderlessMs);
  /** Partition → leader, as last reported. */
  #reported: ReadonlyMap<number, string>;
  #seen = '';
  #seenAt = 0;

  /** Leader changes count from `firstRecords`, because a new controller elects before the first comparison. */
  constructor(events: EventLog, firstRecords: Records) {
    this.firstRecords = firstRecords;
    this.#reported = leadersOf(firstRecords);
    this.#events = events;
  }

  /** `isUp`: whether the node answers. */
  look(records: Records, nodes: RegisteredNodes, isUp: (node: string) => boolean, now: number): void {
    const all = [...records.values()].map(({ record }) => record);
    this.#lookAtLeaders(records, now);
    for (const [node, { storageId }] of nodes) this.#lookAtCopies(all, { node, storageId }, isUp(node), now);

    const isMoving = all.some(({ target }) => target !== undefined);
    const moving = this.#moving.look(isMoving, now);
    if (moving === 'began') this.#events.note('copies_moving', {});
    if (moving === 'ended') this.#events.note('copies_moved', {});

    const partitions = all.filter(({ leader }) => leader === undefined || !nodes.has(leader)).length;
    const leaderless = this.#leaderless.look(partitions > 0, now);
    if (leaderless === 'began') this.#events.note('leaders_missing', { partitions });
    if (leaderless === 'ended') this.#events.note('leaders_complete', {});
  }

  /** Reports leaders once an election is over, in one line and not one for each partition. */
  #lookAtLeaders(records: Records, now: number): void {
    const leaders = leadersOf(records);
    const seen = JSON.stringify([...leaders].sort(([a], [b]) => a - b));
    if (seen !== this.#seen) {
      this.#seen = seen;
      this.#seenAt = now;
    }
    if (now - this.#seenAt < settledMs) return;
    const partitions = [...leaders].filter(([id, leader]) => this.#reported.get(id) !== leader).length;
    if (partitions === 0) return;
    this.#reported = leaders;
    const counts = [...Map.groupBy(leaders.values(), (leader) => leader)].sort(([a], [b]) => (a < b ? -1 : 1));
    const text = counts.map(([node, { length }]) => `${node} ${length}`).join(', ');
    this.#events.note('leaders_changed', { partitions, leaders: text });
  }

  /** Reports when a node with lagging replicas is up and catching up, and when it has caught up. */
  #lookAtCopies(records: readonly PartitionRecord[], member: Member, isUp: boolean, now: number): void {
    const { node: peer } = member;
    // The new replicas of a move do not count as lagging.
    const partitions = records.filter(
      ({ replicas, target, inSync }) => target === undefined && replicas.includes(peer) && !isMember(inSync, member),
    ).length;
    const behind = this.#behind.get(peer) ?? { condition: new Condition(settledMs), isCatchingUp: false };
    this.#behind.set(peer, behind);
    const change = behind.condition.look(partitions > 0, now);
    if (change === 'ended') this.#events.note('node_in_sync', { peer });
    const isCatchingUp = behind.condition.isReported && isUp;
    if (isCatchingUp && !behind.isCatchingUp) this.#events.note('node_catching_up', { peer, partitions });
    behind.isCatchingUp = isCatchingUp;
  }
}

function leadersOf(records: Records): Map<number, string> {
  return new Map(
    [...records].flatMap(([id, { record }]) => (record.leader === undefined ? [] : [[id, record.leader]])),
  );
}
