import {
  type InSyncMember,
  isMember,
  type LivenessCondition,
  type PartitionRecord,
  unionOfMembers,
  type VersionedRecord,
} from './partition-record.ts';
import type { Proposal, ProposalOutcome } from './replica-inputs-and-effects.ts';

/**
 * The leader's view of the in-sync set: the replicas that the coordinator lists, plus those of
 * every pending change. A commit needs them all, so a lost response from the coordinator is
 * harmless (docs/internals/replication.md, rule 17).
 */
export class InSyncView {
  version: number;
  record: PartitionRecord;
  /**
   * The replicas of all proposed in-sync sets. Any proposal may have succeeded, until a newer
   * version is read.
   */
  #possible: readonly InSyncMember[] = [];
  /** The change of the in-sync set that waits for the coordinator's decision. */
  #proposal: Proposal | undefined;
  #isRefused = false;

  constructor({ version, record }: VersionedRecord) {
    this.version = version;
    this.record = record;
  }

  get isProposing(): boolean {
    return this.#proposal !== undefined;
  }

  /**
   * All replicas that may be in sync: the confirmed in-sync set plus the replicas of all pending
   * changes.
   */
  get maximal(): readonly InSyncMember[] {
    return unionOfMembers(this.record.inSync, this.#possible);
  }

  holds(member: InSyncMember): boolean {
    return isMember(this.maximal, member);
  }

  /**
   * Records a pending change of the in-sync set, and returns the proposal for the coordinator.
   * `alive` lists the processes that must still be registered for it to succeed.
   */
  propose(record: PartitionRecord, alive: readonly LivenessCondition[]): Proposal {
    const proposal = { version: this.version, record, alive };
    this.#possible = unionOfMembers(this.#possible, record.inSync);
    this.#proposal = proposal;
    this.#isRefused = false;
    return proposal;
  }

  /**
   * Handles the coordinator's response to a proposed in-sync set. False if that proposal is no
   * longer in progress.
   */
  handleOutcome(nonce: string, outcome: ProposalOutcome): boolean {
    if (this.#proposal?.record.nonce !== nonce) {
      return false;
    }
    this.#isRefused = outcome === 'refused';
    if (outcome === 'done') {
      this.read({ version: this.#proposal.version + 1, record: this.#proposal.record });
    }
    return true;
  }

  /**
   * Adopts the in-sync set read from the coordinator. Returns the proposal to repeat if its outcome
   * is unknown.
   */
  read({ version, record }: VersionedRecord): Proposal | undefined {
    if (version > this.version) {
      this.version = version;
      this.record = record;
      this.#possible = [];
      this.#proposal = undefined;
    } else if (this.#isRefused) {
      this.#proposal = undefined;
    }
    return this.#proposal;
  }
}

/** The leader's knowledge of the replicas, from which it chooses the in-sync set. */
export interface ReplicaStates {
  readonly self: InSyncMember;
  /**
   * The followers that may join, because they have every committed entry
   * (docs/internals/replication.md, rule 18).
   */
  readonly caughtUp: readonly InSyncMember[];
  isFailing(member: InSyncMember): boolean;
  /** Whether the set should do without this replica, because its store is slow or full. */
  isSpared(member: InSyncMember): boolean;
}

/**
 * The in-sync set that the leader should propose, or undefined for no change. Followers that have
 * caught up join. Failing members leave, unless `minInSync` needs them
 * (docs/internals/replication.md, rule 19). Spared replicas stay out.
 */
export function nextInSync(
  { inSync, minInSync }: PartitionRecord,
  { self, caughtUp, isFailing, isSpared }: ReplicaStates,
): readonly InSyncMember[] | undefined {
  const joining = caughtUp.filter((member) => !isMember(inSync, member) && !isSpared(member));
  const isReplaced = ({ node }: InSyncMember) => joining.some((member) => member.node === node);
  const staying = inSync.filter((member) => !isReplaced(member));
  const isSelf = ({ node, storageId }: InSyncMember) =>
    node === self.node && storageId === self.storageId;
  const unwanted = staying.filter(
    (member) => !isSelf(member) && (isFailing(member) || isSpared(member)),
  );
  const wanted = staying.filter((member) => !unwanted.includes(member));
  const joined = [...wanted, ...joining.map(({ node, storageId }) => ({ node, storageId }))];
  const needed = Math.max(0, minInSync - joined.length);
  const next = [...joined, ...unwanted.slice(0, needed)];
  const isSame = next.length === inSync.length && next.every((member) => isMember(inSync, member));
  return isSame ? undefined : next;
}

/**
 * The slow followers that the in-sync set cannot do without (docs/internals/replication.md, rule
 * 49). `fast` has the leader, and the other members that are neither slow nor failing. `slow` has
 * the slow followers that keep up, members first. The `slowest` nodes are the last choice.
 */
export function neededAmongSlow(
  record: PartitionRecord,
  fast: readonly InSyncMember[],
  slow: readonly InSyncMember[],
  slowest: ReadonlySet<string>,
): readonly InSyncMember[] {
  const rankOf = ({ node }: InSyncMember) => Number(slowest.has(node));
  const fastestFirst = slow.toSorted((a, b) => rankOf(a) - rankOf(b));
  const best = firstNeeded(record, fast, fastestFirst);

  // A slower member stays until its replacement has joined, so that the set never lacks a replica.
  const hasJoined = best.every((follower) => isMember(record.inSync, follower));
  return hasJoined ? best : unionOfMembers(best, firstNeeded(record, fast, slow));
}

/** Takes as many slow followers as the in-sync set lacks, and those for which a move waits. */
function firstNeeded(
  { minInSync, minInSyncWanted, target }: PartitionRecord,
  fast: readonly InSyncMember[],
  slow: readonly InSyncMember[],
): InSyncMember[] {
  const lacking = Math.max(2, minInSync, minInSyncWanted) - fast.length;
  // A move ends when all of its target is in sync. The slow nodes come last, because copying may
  // take long.
  const isReady = (name: string) => [...fast, ...slow].some(({ node }) => node === name);
  const endsMove = ({ node }: InSyncMember) => target?.includes(node) && target.every(isReady);
  return slow.filter((follower, rank) => rank < lacking || endsMove(follower));
}
