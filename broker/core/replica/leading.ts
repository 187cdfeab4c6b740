import { ConfirmRounds } from './confirm-rounds.ts';
import { Followers } from './followers.ts';
import { InSyncView } from './in-sync-view.ts';
import { nextInSync } from './next-in-sync.ts';
import { isMember, type Member, type VersionedRecord } from './partition-record.ts';
import type { Peer } from './peer.ts';
import type { PeerMessage } from './peer-message.ts';
import type { ReplicaContext } from './replica-context.ts';
import type { ProposalOutcome } from './replica-input.ts';

/** A replica in a leader epoch of its own: decides what is committed, and who must have it for that (reliability.md §2). */
export class Leading {
  readonly view: InSyncView;
  readonly followers: Followers;
  /** Where the log ended when the leader epoch began: what was committed before is below. */
  startOffset: number;
  readonly #context: ReplicaContext;
  readonly #announcesCommits: boolean;
  readonly #confirms: ConfirmRounds;
  /** When the high watermark last rose, or there was nothing it could have risen to. */
  #progressAt: number;
  #isCoordinatorReachable = true;
  #refusedAt = Number.NEGATIVE_INFINITY;
  #proposals = 0;

  /** `announcesCommits`: followers hear of them at once. */
  constructor(context: ReplicaContext, versioned: VersionedRecord, announcesCommits: boolean) {
    this.#context = context;
    this.#announcesCommits = announcesCommits;
    this.view = new InSyncView(versioned);
    this.followers = new Followers(context);
    this.startOffset = context.log.writeEnd;
    this.#progressAt = context.now;
    this.#confirms = new ConfirmRounds(context, () => this.#others());
  }

  /** Everything of earlier leader epochs is known to be committed: clients may be answered. */
  get isServing(): boolean {
    return this.#context.log.committed > this.startOffset;
  }

  /** There is nobody to talk to, now or soon. */
  get isAlone(): boolean {
    const { record } = this.view;
    return (
      this.followers.isEmpty &&
      record.replicas.length === 1 &&
      record.inSync.length === 1 &&
      record.target === undefined
    );
  }

  /** Follower → how many entries its disk lacks, as far as it has said. */
  get behind(): Map<string, number> {
    const told = this.followers.all.filter(({ acked }) => acked !== undefined);
    return new Map(told.map(({ node, acked }) => [node, this.#context.log.writeEnd - acked!]));
  }

  /** There are entries, and none is committed for long: whoever can do better should lead (reliability.md §2.2). */
  get isStuck(): boolean {
    return this.#context.now - this.#progressAt > this.#context.settings.stuckMs;
  }

  /**
   * What is appended now waits for a member that does not answer and that may not be let go, or for the coordinator, without
   * which nobody may.
   */
  get lacksReplicas(): boolean {
    const others = this.#others();
    const failing = others.filter((member) => this.followers.isFailing(member)).length;
    const isLetGo = this.#isCoordinatorReachable && others.length + 1 - failing >= this.view.record.minInSync;
    return failing > 0 && !isLetGo;
  }

  hello(from: string, hello: Extract<PeerMessage, { type: 'hello' }>): void {
    this.followers.hello(from, hello, this.view.holds({ node: from, storageId: hello.storageId }));
  }

  heard(from: string, message: Extract<PeerMessage, { type: 'acked' | 'confirmed' }>): void {
    const peer = this.followers.heard(from, message.storageId);
    if (peer === undefined) return;
    if (message.type === 'acked') {
      this.followers.acked(peer, message);
      this.advance();
    } else this.#confirms.confirmed(message.round, peer);
  }

  disconnected(node: string): void {
    if (this.followers.disconnected(node)) this.#changeInSync();
  }

  confirm(id: number): void {
    if (this.isServing) this.#confirms.request(id);
    else this.#context.emit({ type: 'confirmed', id, isLeader: false });
  }

  versionChecked(check: number, isCurrent: boolean): void {
    this.#confirms.versionChecked(check, isCurrent);
    if (!isCurrent) this.#context.emit({ type: 'readRecord' });
  }

  /** The same leader epoch, perhaps with another in-sync set or other replicas; or the answer to a doubt. */
  record(versioned: VersionedRecord): void {
    const proposal = this.view.read(versioned);
    if (proposal !== undefined) this.#context.emit({ type: 'propose', proposal });
    this.advance();
  }

  proposed(nonce: string, outcome: ProposalOutcome): void {
    if (!this.view.answered(nonce, outcome)) return;
    if (outcome === 'refused') this.#refusedAt = this.#context.now;
    if (outcome !== 'done') this.#context.emit({ type: 'readRecord' });
    this.advance();
  }

  coordinator(isReachable: boolean): void {
    const isBack = isReachable && !this.#isCoordinatorReachable;
    this.#isCoordinatorReachable = isReachable;
    if (isBack) this.#context.emit({ type: 'readRecord' });
  }

  tick(): void {
    const { now, log } = this.#context;
    this.#confirms.tick(this.view.version, this.#isCoordinatorReachable);
    if (log.writeEnd === this.startOffset) this.#context.emit({ type: 'lead', leaderEpoch: log.leaderEpoch });
    this.#changeInSync();
    if (log.writeEnd === log.committed) this.#progressAt = now;
    this.followers.beat();
  }

  /** Commits what every member of the maximal in-sync set has on its disk (reliability.md §2.5). */
  advance(): void {
    const { log } = this.#context;
    const { record, maximal } = this.view;
    if (record.inSync.length < record.minInSync) return;
    let committed = log.writeEnd;
    for (const member of maximal) committed = Math.min(committed, this.#durableEndOf(member));
    if (committed > log.committed) this.#progressAt = this.#context.now;
    const hasRisen = committed > log.committed;
    // Who led before owes answers that depend on the first commit of this leader epoch.
    const isNews = this.#announcesCommits || !this.isServing;
    this.#context.commit(committed);
    if (hasRisen && isNews) this.followers.announce();
    this.#confirms.committed();
  }

  /** What was not written is dropped, perhaps also the first entry of the leader epoch. */
  dropped(): void {
    const { log } = this.#context;
    this.startOffset = Math.min(this.startOffset, log.writeEnd);
    this.#context.emit({ type: 'dropped', from: log.writeEnd });
  }

  stop(): void {
    this.#confirms.refuseAll();
  }

  #durableEndOf(member: Member): number {
    const { self, log } = this.#context;
    if (member.node !== self.node) return this.followers.ackedBy(member);
    const isActing = member.storageId === self.storageId && log.isEpochDurable;
    return isActing ? log.durableEnd : 0;
  }

  #others(): Member[] {
    const { self } = this.#context;
    return this.view.maximal.filter(({ node, storageId }) => node !== self.node || storageId !== self.storageId);
  }

  #changeInSync(): void {
    if (this.view.isAsking || !this.#isCoordinatorReachable) return;
    const { self, now, settings } = this.#context;
    // Somebody whose new name is not known here yet: until it comes, nothing else would be said than before.
    if (now - this.#refusedAt < settings.heartbeatMs) return;
    const { record } = this.view;
    const joining = this.followers.all.filter((peer) => this.#isInSync(peer));
    const inSync = nextInSync(record, self, joining, (member) => this.followers.isFailing(member));
    if (inSync === undefined) return;
    const added = joining.filter((peer) => isMember(inSync, peer) && !isMember(record.inSync, peer));
    const incarnation = record.leaderIncarnation!;
    const alive = [{ node: self.node, incarnation }, ...added.map(({ node, incarnation }) => ({ node, incarnation }))];
    this.#proposals += 1;
    const minInSync = Math.max(record.minInSync, Math.min(record.minInSyncWanted, inSync.length));
    const nonce = `${incarnation}:${this.#context.log.leaderEpoch}:${this.#proposals}`;
    const proposal = this.view.propose({ ...record, inSync, minInSync, nonce }, alive);
    this.#context.emit({ type: 'propose', proposal });
  }

  /** Has everything that was committed in any leader epoch, and keeps up. */
  #isInSync(peer: Peer): boolean {
    const { log } = this.#context;
    const { replicas, target } = this.view.record;
    if (!replicas.includes(peer.node) && !target?.includes(peer.node)) return false;
    if (peer.acked === undefined || peer.acked < Math.max(log.committed, this.startOffset)) return false;
    return this.followers.keepsUp(peer);
  }
}
