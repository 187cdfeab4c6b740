// The locks of a leader's groups.
//
// An operation such as a purge decides by the committed state, and its entry is applied later. So
// it locks its group until that entry commits or rolls back. A locked group delivers nothing, and
// other operations on it wait here. They are handled again, from the start, after each commit.
//
// A hand-over, a seek and the grace period after a crash also stop some of a group's work. Ask the
// question that fits, and do not combine these states elsewhere:
//
// | question     | for                             | lock | hand-over | seek | grace |
// | ------------ | ------------------------------- | ---- | --------- | ---- | ----- |
// | `isLocked`   | requests, and due messages      | x    |           |      |       |
// | `isFrozen`   | drops, postponing               | x    | x         |      |       |
// | `mayLease`   | deliveries                      | x    | x         |      | x     |
// | `isShifting` | reads for expiry                | x    |           | x    |       |
// | `maySweep`   | the sweep of a postponing rule  | x    | x         | x    |       |
//
// A removal locks its group, so it needs no column. After a cancelled hand-over, deliveries also
// wait until the log no longer calls it complete.
import type { GroupDispatcher } from '../dispatch/group-dispatcher.ts';
import type { DeliveryGroup } from '../groups/delivery-group.ts';
import type { CommitWaiters } from './commit-waiters.ts';
import type { InputOf } from './input-and-effect-types.ts';

/** One reason why a group is locked. It names the messages that its entry takes from consumers. */
interface Hold {
  /** The offset below which a purge drops all waiting and leased messages. */
  readonly dropsBelow?: number;
  /** The offset of the one message that is deleted or corrected. */
  readonly deletes?: number;
}

type Operation = InputOf<
  | 'purge'
  | 'redrive'
  | 'retry'
  | 'deleteMessage'
  | 'deleteMessages'
  | 'dropMoved'
  | 'seek'
  | 'settle'
  | 'cancel'
  | 'cancelMany'
  | 'postpone'
  | 'retryPostponed'
>;

/** The requests that may have to wait, by the line in which they do. */
interface Waiting {
  readonly definitions: InputOf<'applyDefinitions'>[];
  readonly operations: Operation[];
  readonly publishes: InputOf<'publish'>[];
}

export type LockQueueName = keyof Waiting;
export type WaitingRequest = Waiting[LockQueueName][number];

/** Owns the locks of a leader's groups, the reasons for them, and the requests that wait. */
export class GroupLocks {
  readonly #pending: CommitWaiters;
  readonly #onUnlocked: (dispatcher: GroupDispatcher) => void;
  /** The holds of each locked group, by its id. */
  readonly #held = new Map<number, readonly Hold[]>();
  /** The ids of groups and topics whose removal is appended but not committed. */
  readonly #removing = new Set<number>();
  readonly #waiting: Waiting = { definitions: [], operations: [], publishes: [] };
  #isHandingOver = false;
  /** The ids of the groups that are in the grace period. */
  #inGrace: ReadonlySet<number> = new Set();
  /** Whether the next leader may find a complete hand-over at the end of this leader's log. */
  isHandoverLogged = false;

  constructor(pending: CommitWaiters, onUnlocked: (dispatcher: GroupDispatcher) => void) {
    this.#pending = pending;
    this.#onUnlocked = onUnlocked;
  }

  /** Locks a group until the entry at `offset` commits or rolls back. */
  lockUntil(offset: number, dispatcher: GroupDispatcher, hold: Hold = {}): void {
    this.#pending.add(offset, this.lock(dispatcher, hold));
  }

  /** Locks a group, for example during a read. Returns the function that ends this hold. */
  lock(dispatcher: GroupDispatcher, hold: Hold = {}): () => void {
    const { id } = dispatcher.group;
    this.#held.set(id, [...this.#holdsOf(id), hold]);

    return () => {
      const others = this.#holdsOf(id).filter((other) => other !== hold);
      if (others.length > 0) {
        this.#held.set(id, others);
        return;
      }

      this.#held.delete(id);
      this.#onUnlocked(dispatcher);
    };
  }

  /**
   * Records the removal of a group or topic until the entry at `offset` commits or rolls back. The
   * `dispatcher` of a group is locked for that time.
   */
  removeAt(offset: number, id: number, dispatcher?: GroupDispatcher): void {
    if (dispatcher !== undefined) {
      this.lockUntil(offset, dispatcher);
    }

    this.#removing.add(id);
    this.#pending.add(offset, () => this.#removing.delete(id));
  }

  /** Freezes all groups for a planned change of leader. */
  beginHandOver(): void {
    this.#isHandingOver = true;
  }

  cancelHandOver(): void {
    this.#isHandingOver = false;
  }

  get isHandingOver(): boolean {
    return this.#isHandingOver;
  }

  /** Stops the deliveries of these groups while workers reclaim their leases. */
  beginGrace(groups: readonly number[]): void {
    this.#inGrace = new Set(groups);
  }

  endGrace(): void {
    this.#inGrace = new Set();
  }

  isInGrace(group: number): boolean {
    return this.#inGrace.has(group);
  }

  /** Whether the removal of a group or topic is appended but not committed. */
  isRemoving(id: number): boolean {
    return this.#removing.has(id);
  }

  isLocked(group: number): boolean {
    return this.#held.has(group);
  }

  /** Whether the leader must not drop or postpone the group's messages by itself. */
  isFrozen(group: number): boolean {
    return this.isLocked(group) || this.#isHandingOver;
  }

  mayLease(group: number): boolean {
    return !this.isFrozen(group) && !this.isHandoverLogged && !this.isInGrace(group);
  }

  /** Whether an operation or a seek is changing the group, so that a read would be outdated. */
  isShifting(group: DeliveryGroup): boolean {
    return this.isLocked(group.id) || group.seek !== undefined;
  }

  /** Whether a rule of postponement may read the group's next messages. */
  maySweep(group: DeliveryGroup): boolean {
    return !this.isFrozen(group.id) && !this.isShifting(group);
  }

  /** Whether an uncommitted entry deletes or corrects this message. */
  isDeleting(group: number, offset: number): boolean {
    return this.#holdsOf(group).some(({ deletes }) => deletes === offset);
  }

  /**
   * Whether an uncommitted entry takes a message away from consumers, such as a purge, a cancel or
   * its expiry.
   */
  isBeingRemoved({ group, ending }: GroupDispatcher, offset: number): boolean {
    const isPurged = this.#holdsOf(group.id).some(({ dropsBelow = 0 }) => offset < dropsBelow);
    return isPurged || this.isDeleting(group.id, offset) || ending.has(offset);
  }

  /** Whether a request for one message must wait, because an uncommitted entry may change it. */
  isUndecided({ group, ending, leases }: GroupDispatcher, offset: number): boolean {
    const isSettling = leases.get(offset)?.settling !== undefined;
    return this.isLocked(group.id) || ending.has(offset) || isSettling;
  }

  /** Keeps a request until the next commit, rollback or read. */
  defer(request: WaitingRequest): void {
    if (request.type === 'applyDefinitions') {
      this.#waiting.definitions.push(request);
    } else if (request.type === 'publish') {
      this.#waiting.publishes.push(request);
    } else {
      this.#waiting.operations.push(request);
    }
  }

  /** Whether a waiting request cancels the job with this dedup id. */
  isCancelWaiting(group: number, dedupId: string): boolean {
    return this.#waiting.operations.some(
      (request) =>
        request.type === 'cancel' && request.group === group && request.dedupId === dedupId,
    );
  }

  /** Removes the requests that wait in a line, and returns them in their order. */
  takeWaiting(line: LockQueueName): WaitingRequest[] {
    return this.#waiting[line].splice(0);
  }

  /** Removes all waiting requests, and returns them. */
  takeAllWaiting(): WaitingRequest[] {
    return Object.values(this.#waiting).flatMap((line: WaitingRequest[]) => line.splice(0));
  }

  #holdsOf(group: number): readonly Hold[] {
    return this.#held.get(group) ?? [];
  }
}
