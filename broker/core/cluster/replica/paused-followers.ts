// How a follower gets through a full disk (docs/internals/replication.md, rules 64 to 66).
//
// The simple solution is to let the follower write until its disk is full, and to drop it from the
// in-sync set. But the purge that would free its disk comes later in the log, behind a backlog that
// does not fit. And the last bytes of its disk are those that ZooKeeper and a restart need.
//
// The leader therefore stops sending in time, and later lets the follower skip the backlog:
//
//     member ──below the minimum──▶ paused ──the missing entries fit──▶ copies the log ──▶ member
//                                    │  ▲                                     ▲
//       a snapshot halves the        │  │ still short, or                     │
//       replica, or the partition    ▼  │ cancelled                           │
//       cannot commit without it   replaces its replica ──has space again─────┘
//
// Sizes are estimates, so the follower may cancel the snapshot. It then says so in each hello, and
// stays paused until the conditions have changed.
//
// A follower does not know that it is paused. Its hello gets no response, so it repeats the hello,
// and each one brings its current free space. The leader decides anew each time.
import { lacksDiskSpace, limits } from '../../../../proto/limits.ts';
import type { FollowerState, FollowerTracker, HelloPlan } from './follower-tracker.ts';
import type { InSyncView } from './in-sync-set.ts';
import type { LeadershipChecks } from './leadership-checks.ts';
import { emergencyBytes, emergencyFloorBytes } from './partition-disk-space.ts';
import { type InSyncMember, isMember, namesNode } from './partition-record.ts';
import type { Hello } from './peer-message.ts';
import type { ReplicaContext } from './replica-context.ts';

/** The shortest pause. A follower near its minimum would otherwise join and leave all the time. */
const pauseMsMin = 10_000;
/** Halving a smaller replica gains nothing. It is replaced if the snapshot fits. */
const shrinkableBytesMin = 256 * 1024;
/** The further free space with which a cancelled snapshot is tried again. */
const retryBytes = limits.freeBytesReserve;

/** The leader's decisions about followers that lack disk space. */
export class PausedFollowers {
  readonly #context: ReplicaContext;
  readonly #view: InSyncView;
  readonly #followers: FollowerTracker;
  readonly #confirms: LeadershipChecks;
  /** Node → the time at which its replica was paused. */
  readonly #pausedAt = new Map<string, number>();
  /** Node → the confirm round that must end before its replica is replaced. */
  readonly #asked = new Map<string, { readonly round: number; readonly at: number }>();
  /** The nodes that have begun a snapshot since the partition can no longer commit. */
  readonly #triedUrgently = new Set<string>();

  constructor(
    context: ReplicaContext,
    view: InSyncView,
    followers: FollowerTracker,
    confirms: LeadershipChecks,
  ) {
    this.#context = context;
    this.#view = view;
    this.#followers = followers;
    this.#confirms = confirms;
  }

  /** The nodes whose replicas are paused. */
  get nodes(): string[] {
    return [...this.#pausedAt.keys()];
  }

  /** Whether a follower is below the minimum of free space. */
  isFull({ node }: InSyncMember): boolean {
    const freeBytes = this.#followers.stateOf(node)?.freeBytes;
    return freeBytes !== undefined && lacksDiskSpace(freeBytes);
  }

  /** Whether the in-sync set should do without a follower that is below the minimum. */
  isSpared(follower: InSyncMember): boolean {
    const working = this.#workingMembers;
    const full = working.filter((member) => this.isFull(member));
    if (!isMember(full, follower)) {
      return !this.#lacksMembers;
    }

    const freeOf = ({ node }: InSyncMember) => this.#followers.stateOf(node)!.freeBytes!;
    const mostFreeFirst = full.toSorted((a, b) => freeOf(b) - freeOf(a));
    const lacking = this.#view.record.minInSync - (working.length - full.length);
    return !isMember(mostFreeFirst.slice(0, Math.max(0, lacking)), follower);
  }

  /**
   * Decides how a follower continues after its hello. Its log equals the leader's up to `end`.
   * `isServing` says whether the leader serves clients.
   */
  plan(node: string, hello: Hello, end: number, isServing: boolean): HelloPlan {
    const { log, now } = this.#context;
    const { storageId, freeBytes, freedBytes = 0 } = hello;
    const pausedAt = this.#pausedAt.get(node);
    this.#pausedAt.delete(node);
    if (freeBytes === undefined || this.#view.holds({ node, storageId })) {
      return 'resume';
    }

    const mustStay = pausedAt !== undefined && now - pausedAt < pauseMsMin && !this.#lacksMembers;
    const headroom = mustStay ? Number.NEGATIVE_INFINITY : this.#headroomOf(freeBytes);
    const isBelowFloor = end < log.floor;
    if (!isBelowFloor && log.span.bytesFrom(end) <= headroom) {
      return 'resume';
    }

    const growthBytes = log.retainedBytes - freedBytes;
    const fits = growthBytes <= headroom && this.#mayTrySnapshot(node, hello);
    if (fits && (isBelowFloor || this.#lacksMembers)) {
      return 'replace';
    }

    const mayReplace =
      this.#isWorthReplacing(hello, fits) && isServing && this.#areMembersConfirmed(node);
    if (!(mayReplace && fits)) {
      this.#pausedAt.set(node, pausedAt ?? now);
    }
    return mayReplace ? 'replace' : 'wait';
  }

  /** Records that a follower was told to fetch a snapshot. */
  snapshotBegins(node: string): void {
    if (this.#lacksMembers) {
      this.#triedUrgently.add(node);
    }
  }

  /** Pauses the followers outside the in-sync set whose missing entries no longer fit. */
  update(): void {
    for (const peer of this.#followers.all) {
      if (!peer.isGone && !this.#view.holds(peer) && !this.#canCatchUp(peer)) {
        this.#followers.stopSending(peer.node);
        this.#pausedAt.set(peer.node, this.#context.now);
      }
    }

    if (this.#triedUrgently.size > 0 && !this.#lacksMembers) {
      this.#triedUrgently.clear();
    }

    // A replica that has moved away says no further hello.
    for (const node of this.#pausedAt.keys()) {
      if (!namesNode(this.#view.record, node)) {
        this.forget(node);
      }
    }
  }

  forget(node: string): void {
    this.#pausedAt.delete(node);
    this.#asked.delete(node);
  }

  /**
   * Whether a snapshot halves a replica. A new replica only to skip a few entries is too costly.
   */
  #isWorthReplacing({ storedBytes = 0 }: Hello, fits: boolean): boolean {
    if (storedBytes < shrinkableBytesMin) {
      return fits;
    }
    return 2 * this.#context.log.retainedBytes <= storedBytes;
  }

  /** Whether a follower has cancelled no snapshot, or the conditions have changed since. */
  #mayTrySnapshot(node: string, { cancelled, freeBytes = 0 }: Hello): boolean {
    if (cancelled === undefined) {
      return true;
    }

    const hasMoreSpace = freeBytes >= cancelled.freeBytes + retryBytes;
    const hasHalved = 2 * this.#context.log.retainedBytesMax < cancelled.partitionBytes;
    const isNewlyUrgent = this.#lacksMembers && !this.#triedUrgently.has(node);
    return hasMoreSpace || hasHalved || isNewlyUrgent;
  }

  #canCatchUp({ freeBytes, acked, next }: FollowerState): boolean {
    if (freeBytes === undefined) {
      return true;
    }
    return this.#context.log.span.bytesFrom(acked ?? next) <= this.#headroomOf(freeBytes);
  }

  /** The bytes that a follower outside the in-sync set may still store. Negative if it is short. */
  #headroomOf(freeBytes: number): number {
    if (this.#lacksMembers) {
      return Math.max(freeBytes - emergencyFloorBytes, emergencyBytes);
    }
    return freeBytes - limits.freeBytesReserve;
  }

  /**
   * Whether `minInSync` members have just confirmed this leader. Otherwise it asks them, and the
   * follower's next hello finds their responses. Each proof allows one replacement.
   */
  #areMembersConfirmed(node: string): boolean {
    const { now, settings } = this.#context;
    if (this.#lacksMembers) {
      return false;
    }

    const asked = this.#asked.get(node);
    if (asked === undefined || now - asked.at > settings.lagMaxMs) {
      this.#asked.set(node, { round: this.#confirms.askMembers(), at: now });
      return false;
    }

    if (!this.#confirms.haveAllResponded(asked.round)) {
      return false;
    }
    this.#asked.delete(node);
    return true;
  }

  /** Whether the partition cannot commit without a further member. */
  get #lacksMembers(): boolean {
    return this.#workingMembers.length < this.#view.record.minInSync;
  }

  get #workingMembers(): InSyncMember[] {
    return this.#followers.working(this.#view.record.inSync);
  }
}
