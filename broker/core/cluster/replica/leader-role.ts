import type { CatchUpStop } from '../../../../proto/shared/replica-catch-up.ts';
import { EpochStarts } from '../../log/epoch-starts.ts';
import { CatchUpTracker } from './catch-up-tracker.ts';
import { DivergedReplicas } from './diverged-replicas.ts';
import { type FollowerState, FollowerTracker, type HelloPlan } from './follower-tracker.ts';
import { InSyncView, neededAmongSlow, nextInSync } from './in-sync-set.ts';
import { LeadershipChecks } from './leadership-checks.ts';
import {
  type InSyncMember,
  isMember,
  unionOfMembers,
  type VersionedRecord,
} from './partition-record.ts';
import { PausedFollowers } from './paused-followers.ts';
import type { Hello, PeerMessage } from './peer-message.ts';
import type { ReplicaContext } from './replica-context.ts';
import type { ProposalOutcome } from './replica-inputs-and-effects.ts';

/**
 * The leader role, for one epoch: commits entries and changes the in-sync set
 * (docs/internals/replication.md, rules 14 to 19).
 */
export class LeaderRole {
  /**
   * The in-sync set. Invariant: the commit position rises only over entries that all of
   * `view.maximal` have on disk.
   */
  readonly view: InSyncView;
  readonly followers: FollowerTracker;
  readonly catchUpTracker: CatchUpTracker;
  readonly pausedFollowers: PausedFollowers;
  readonly divergences: DivergedReplicas;
  /**
   * The first offset of this epoch. Invariants: all entries that earlier leaders committed are
   * below it, and it is never beyond `log.writeEnd`.
   */
  startOffset: number;
  readonly #context: ReplicaContext;
  readonly confirms: LeadershipChecks;
  /** The last time at which the commit position rose or nothing waited for a commit. */
  #progressAt: number;
  #isCoordinatorReachable = true;
  #coordinatorBackAt = Number.NEGATIVE_INFINITY;
  #refusedAt = Number.NEGATIVE_INFINITY;
  #proposals = 0;
  /** The slow followers that the in-sync set needs. */
  #neededSlow: readonly InSyncMember[] = [];
  /**
   * The followers for which commits wait even before they are members. Otherwise the commit
   * position would stay ahead of them under steady traffic, and they could never join.
   */
  #awaited: readonly InSyncMember[] = [];

  constructor(context: ReplicaContext, versioned: VersionedRecord) {
    this.#context = context;
    this.view = new InSyncView(versioned);
    this.followers = new FollowerTracker(context);
    this.catchUpTracker = new CatchUpTracker(context, this.view, this.followers, () =>
      this.#stopped(),
    );
    this.startOffset = context.log.writeEnd;
    this.#progressAt = context.now;
    this.confirms = new LeadershipChecks(context, () => this.#others());
    this.pausedFollowers = new PausedFollowers(context, this.view, this.followers, this.confirms);
    this.divergences = new DivergedReplicas(context);
  }

  /**
   * Whether clients may get responses: the first entry of this epoch is committed
   * (docs/internals/replication.md, rule 9).
   */
  get isServing(): boolean {
    return this.#context.log.committed > this.startOffset;
  }

  /**
   * Whether this is the partition's only replica, with no follower and no reassignment in progress.
   */
  get isAlone(): boolean {
    const { record } = this.view;
    return (
      this.followers.isEmpty &&
      this.catchUpTracker.isEmpty &&
      record.replicas.length === 1 &&
      record.inSync.length === 1 &&
      record.target === undefined
    );
  }

  /**
   * The lag of each follower in entries, by node name. Omits followers that have not acknowledged
   * yet.
   */
  get behind(): Map<string, number> {
    const { writeEnd } = this.#context.log;
    const acknowledging = this.followers.all.filter(({ acked }) => acked !== undefined);
    return new Map(acknowledging.map(({ node, acked }) => [node, writeEnd - acked!]));
  }

  /** Whether commits have stalled. */
  get isStuck(): boolean {
    return this.#context.now - this.#progressAt > this.#context.settings.stuckMs;
  }

  /**
   * Whether another member should lead (docs/internals/replication.md, rule 7). A stall during an
   * outage of the coordinator does not count, because no leader can remove a failed member then.
   */
  get asksToBeReplaced(): boolean {
    const { now, settings } = this.#context;
    return (
      this.isStuck &&
      this.#isCoordinatorReachable &&
      now - this.#coordinatorBackAt > settings.stuckMs
    );
  }

  /**
   * Whether commits are blocked by a failing in-sync replica that cannot be removed: the in-sync
   * set is at its minimum, or the coordinator is unreachable.
   */
  get lacksReplicas(): boolean {
    const others = this.#others();
    const failing = others.filter((member) => this.followers.isFailing(member)).length;
    const coming = this.#neededSlow.filter((follower) => !this.view.holds(follower)).length;

    const remaining = others.length + 1 + coming - failing;
    const canRemove = this.#isCoordinatorReachable && remaining >= this.view.record.minInSync;
    return failing > 0 && !canRemove;
  }

  /** Whether this leader could remove a member from the in-sync set now. */
  get mayRemoveMembers(): boolean {
    return this.#isCoordinatorReachable && this.#context.mayShrink;
  }

  hello(from: string, hello: Hello): void {
    const { log } = this.#context;
    const { attempt, storageId, starts, committed } = hello;
    const end = log.epochs.matchEnd(log.writeEnd, new EpochStarts(starts), hello.end);

    const lacksCommitted = end < this.divergences.committedIn(hello);
    if (lacksCommitted && log.knownCommitted <= end) {
      const reason = `this store has gone back: it lacks committed entries that ${from} has`;
      this.#context.emit({ type: 'rotateStorage', reason });
      return;
    }

    if (!this.divergences.compare(from, { starts, committed })) {
      // The follower refuses this response, and so learns that it has diverged.
      this.followers.stopSending(from);
      this.#context.send(from, { type: 'matched', attempt, leaderEpoch: log.leaderEpoch, end });
      return;
    }

    const isInSyncMember = this.view.holds({ node: from, storageId });
    this.followers.hello(from, hello, end, isInSyncMember, this.#planFor(from, hello, end));
  }

  #planFor(node: string, hello: Hello, end: number): HelloPlan {
    const plan = this.pausedFollowers.plan(node, hello, end, this.isServing);
    const needsSnapshot = plan === 'replace' || end < this.#context.log.floor;
    if (plan === 'wait' || !needsSnapshot) {
      return plan;
    }

    if (!this.lacksReplicas && !this.catchUpTracker.mayFetch(node)) {
      return 'wait';
    }
    this.pausedFollowers.snapshotBegins(node);
    return plan;
  }

  handleResponse(
    from: string,
    message: Extract<PeerMessage, { type: 'acked' | 'confirmed' }>,
  ): void {
    const peer = this.followers.recordResponse(from, message.storageId);
    if (peer === undefined) {
      return;
    }

    if (message.type === 'acked') {
      this.followers.acked(peer, message);
      this.advance();
    } else {
      this.confirms.confirmed(message.round, peer);
    }
  }

  disconnected(node: string): void {
    this.pausedFollowers.forget(node);
    this.divergences.disconnected(node);
    if (this.followers.stopSending(node)) {
      this.#changeInSync();
    }
  }

  /**
   * Counts a slow transfer to or from a member as progress. Another leader would have to use the
   * same link.
   */
  busy(node: string): void {
    if (this.#others().some((member) => member.node === node)) {
      this.#progressAt = this.#context.now;
    }
  }

  versionChecked(check: number, isCurrent: boolean): void {
    this.confirms.versionChecked(check, isCurrent);
    if (!isCurrent) {
      this.#context.emit({ type: 'readRecord' });
    }
  }

  /**
   * Handles the partition's assignment, re-read in this leader epoch. Its in-sync set or replicas
   * may have changed.
   */
  record(versioned: VersionedRecord): void {
    const proposal = this.view.read(versioned);
    if (proposal !== undefined) {
      this.#context.emit({ type: 'propose', proposal });
    }
    this.advance();
  }

  proposed(nonce: string, outcome: ProposalOutcome): void {
    if (!this.view.handleOutcome(nonce, outcome)) {
      return;
    }

    if (outcome === 'refused') {
      this.#refusedAt = this.#context.now;
    }
    if (outcome !== 'done') {
      this.#context.emit({ type: 'readRecord' });
    }
    this.advance();
  }

  coordinator(isReachable: boolean): void {
    const isBack = isReachable && !this.#isCoordinatorReachable;
    this.#isCoordinatorReachable = isReachable;
    if (!isBack) {
      return;
    }

    this.#coordinatorBackAt = this.#context.now;
    this.#context.emit({ type: 'readRecord' });
  }

  tick(): void {
    const { now, log } = this.#context;
    this.confirms.tick(this.view.version, this.#isCoordinatorReachable);

    if (log.writeEnd === this.startOffset) {
      this.#context.emit({ type: 'lead', leaderEpoch: log.leaderEpoch });
    }

    this.pausedFollowers.update();
    this.#changeInSync();
    this.catchUpTracker.update();

    if (log.writeEnd === log.committed) {
      this.#progressAt = now;
    }
    this.followers.heartbeat();
  }

  /**
   * Commits the entries that every in-sync replica, pending ones included, has on disk
   * (docs/internals/replication.md, rules 14 and 17).
   */
  advance(): void {
    const { log } = this.#context;
    const { record, maximal } = this.view;
    if (record.inSync.length < record.minInSync) {
      return;
    }

    let committed = log.writeEnd;
    for (const member of maximal) {
      committed = Math.min(committed, this.#durableEndOf(member));
    }
    for (const follower of this.#awaited) {
      committed = Math.min(committed, this.#durableEndOf(follower));
    }

    const hasRisen = committed > log.committed;
    if (hasRisen) {
      this.#progressAt = this.#context.now;
    }

    // The first commit is always announced: the previous leader needs it to respond to its
    // undecided requests.
    const mustAnnounce = this.#context.self.announcesCommits || !this.isServing;
    this.#context.commit(committed);
    if (hasRisen && mustAnnounce) {
      this.followers.announce();
    }
    this.confirms.committed();
  }

  /**
   * Reports that a failed write discarded the leader's newest log entries. The replica stays
   * leader.
   */
  dropped(): void {
    const { log } = this.#context;
    // If the epoch's first entry was dropped, the next tick appends it again.
    this.startOffset = Math.min(this.startOffset, log.writeEnd);
    this.#context.emit({ type: 'dropped', from: log.writeEnd });
  }

  #durableEndOf(member: InSyncMember): number {
    const { self, log } = this.#context;
    if (member.node !== self.node) {
      return this.followers.ackedBy(member);
    }

    const isActing = member.storageId === self.storageId && log.isEpochDurable;
    return isActing ? log.durableEnd : 0;
  }

  #others(): InSyncMember[] {
    const { self } = this.#context;
    return this.view.maximal.filter(
      ({ node, storageId }) => node !== self.node || storageId !== self.storageId,
    );
  }

  /** The nodes to which this leader sends nothing, and the reason for each. */
  #stopped(): Map<string, CatchUpStop> {
    const stops = new Map<string, CatchUpStop>();
    for (const node of this.pausedFollowers.nodes) {
      stops.set(node, { stopped: 'paused' });
    }
    for (const node of this.divergences.nodes) {
      stops.set(node, { stopped: 'diverged', divergedFrom: this.divergences.divergedFrom(node) });
    }
    return stops;
  }

  #changeInSync(): void {
    this.#findAwaited();
    if (this.view.isProposing || !this.#isCoordinatorReachable) {
      return;
    }

    const { self, now, settings, mayShrink } = this.#context;
    // A refusal can mean that a node has a new incarnation. Until that is known here, a retry would
    // fail again.
    if (now - this.#refusedAt < settings.heartbeatMs) {
      return;
    }

    const { record } = this.view;
    const joining = this.followers.all.filter((peer) => this.#isInSync(peer));
    const inSync = nextInSync(record, {
      self,
      caughtUp: joining,
      isFailing: (member) => mayShrink && this.followers.isFailing(member),
      isSpared: (member) => mayShrink && this.#isSpared(member),
    });
    if (inSync !== undefined) {
      this.#propose(inSync, joining);
    }
  }

  /** Whether the in-sync set should do without a replica whose store is full or slow. */
  #isSpared(member: InSyncMember): boolean {
    if (this.pausedFollowers.isFull(member)) {
      return this.pausedFollowers.isSpared(member);
    }
    return this.#context.slowNodes.has(member.node) && !isMember(this.#neededSlow, member);
  }

  /** Asks the coordinator to store a new in-sync set. `joining` are the caught-up followers. */
  #propose(inSync: readonly InSyncMember[], joining: readonly FollowerState[]): void {
    const { self, log } = this.#context;
    const { record } = this.view;

    const added = joining.filter(
      (peer) => isMember(inSync, peer) && !isMember(record.inSync, peer),
    );
    const incarnation = record.leaderIncarnation!;
    const alive = [
      { node: self.node, incarnation },
      ...added.map(({ node, incarnation }) => ({ node, incarnation })),
    ];

    // The minimum grows with the set until it is as high as wanted, and never falls.
    const reachedMin = Math.min(record.minInSyncWanted, inSync.length);
    const minInSync = Math.max(record.minInSync, reachedMin);

    this.#proposals += 1;
    const nonce = `${incarnation}:${log.leaderEpoch}:${this.#proposals}`;
    const proposal = this.view.propose({ ...record, inSync, minInSync, nonce }, alive);
    this.#context.emit({ type: 'propose', proposal });
  }

  #findAwaited(): void {
    const hasWaited = this.#awaited.length > 0;

    // Without the coordinator nobody can join, so commits must not wait for that.
    const mayJoin = this.#isCoordinatorReachable;
    const close = this.followers.all.filter((peer) => mayJoin && this.#isAboutToJoin(peer));
    this.#neededSlow = mayJoin ? this.#findNeededSlow() : [];
    this.#awaited = [...this.#neededSlow, ...close];

    if (hasWaited) {
      this.advance();
    }
  }

  #isAboutToJoin(peer: FollowerState): boolean {
    if (isMember(this.view.record.inSync, peer) || this.#context.slowNodes.has(peer.node)) {
      return false;
    }
    return this.#isFollowing(peer) && this.followers.isClose(peer);
  }

  #findNeededSlow(): readonly InSyncMember[] {
    const { self, slowNodes, slowestNodes } = this.#context;
    if (slowNodes.size === 0) {
      return [];
    }

    const { record } = this.view;
    const isSlow = ({ node }: InSyncMember) => node !== self.node && slowNodes.has(node);
    // A slow member is better than a full one, with which the partition would refuse sends.
    const hasSpace = (member: InSyncMember) => !this.pausedFollowers.isFull(member);
    const working = this.followers.working(record.inSync).filter(hasSpace);
    const following = this.followers.all.filter(
      (peer) => this.#isFollowing(peer) && hasSpace(peer),
    );

    const fast = working.filter((member) => !isSlow(member));
    const slow = unionOfMembers(working, following).filter(isSlow);
    return neededAmongSlow(record, fast, slow, slowestNodes);
  }

  /** Whether a follower is one of the partition's replicas, and keeps up with the leader. */
  #isFollowing(peer: FollowerState): boolean {
    const { replicas, target } = this.view.record;
    const isReplica = replicas.includes(peer.node) || target?.includes(peer.node) === true;
    return isReplica && this.followers.keepsUp(peer);
  }

  /** Whether a follower may join the in-sync set (docs/internals/replication.md, rule 18). */
  #isInSync(peer: FollowerState): boolean {
    const { log } = this.#context;
    const neededEnd = Math.max(log.committed, this.startOffset);
    if (peer.acked === undefined || peer.acked < neededEnd) {
      return false;
    }
    return this.#isFollowing(peer) && !this.divergences.mayBeTakenOver;
  }
}
