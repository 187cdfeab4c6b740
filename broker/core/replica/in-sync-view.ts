import {
  isMember,
  type Liveness,
  type Member,
  type PartitionRecord,
  unionOfMembers,
  type VersionedRecord,
} from './partition-record.ts';
import type { Proposal, ProposalOutcome } from './replica-input.ts';

/**
 * The leader's view of the in-sync set: the replicas that the coordinator lists, plus those of every pending change. A
 * commit needs them all, so a lost answer from the coordinator is harmless (docs/replication.md, rule 17).
 */
export class InSyncView {
  version: number;
  record: PartitionRecord;
  /** The replicas of all proposed in-sync sets. Any proposal may have succeeded, until a newer version is read. */
  #possible: readonly Member[] = [];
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

  /** All replicas that may be in sync: the confirmed in-sync set plus the replicas of all pending changes. */
  get maximal(): readonly Member[] {
    return unionOfMembers(this.record.inSync, this.#possible);
  }

  holds(member: Member): boolean {
    return isMember(this.maximal, member);
  }

  /**
   * Records a pending change of the in-sync set, and returns the proposal for the coordinator. `alive` lists the
   * processes that must still be registered for it to succeed.
   */
  propose(record: PartitionRecord, alive: readonly Liveness[]): Proposal {
    const proposal = { version: this.version, record, alive };
    this.#possible = unionOfMembers(this.#possible, record.inSync);
    this.#proposal = proposal;
    this.#isRefused = false;
    return proposal;
  }

  /** Handles the coordinator's answer to a proposed in-sync set. False if that proposal is no longer in progress. */
  answered(nonce: string, outcome: ProposalOutcome): boolean {
    if (this.#proposal?.record.nonce !== nonce) return false;
    this.#isRefused = outcome === 'refused';
    if (outcome === 'done') this.read({ version: this.#proposal.version + 1, record: this.#proposal.record });
    return true;
  }

  /** Adopts the in-sync set read from the coordinator. Returns the proposal to repeat if its outcome is unknown. */
  read({ version, record }: VersionedRecord): Proposal | undefined {
    if (version > this.version) {
      this.version = version;
      this.record = record;
      this.#possible = [];
      this.#proposal = undefined;
    } else if (this.#isRefused) this.#proposal = undefined;
    return this.#proposal;
  }
}

/**
 * The in-sync set that the leader should propose, or undefined for no change. Followers that have caught up join.
 * Failing members leave, unless `minInSync` needs them (docs/replication.md, rule 19).
 */
export function nextInSync(
  { inSync, minInSync }: PartitionRecord,
  self: Member,
  caughtUp: readonly Member[],
  isFailing: (member: Member) => boolean,
): readonly Member[] | undefined {
  const joining = caughtUp.filter((member) => !isMember(inSync, member));
  const isReplaced = ({ node }: Member) => joining.some((member) => member.node === node);
  const staying = inSync.filter((member) => !isReplaced(member));
  const isSelf = ({ node, storageId }: Member) => node === self.node && storageId === self.storageId;
  const failing = staying.filter((member) => !isSelf(member) && isFailing(member));
  const healthy = staying.filter((member) => !failing.includes(member));
  const joined = [...healthy, ...joining.map(({ node, storageId }) => ({ node, storageId }))];
  const needed = Math.max(0, minInSync - joined.length);
  const next = [...joined, ...failing.slice(0, needed)];
  const isSame = next.length === inSync.length && next.every((member) => isMember(inSync, member));
  return isSame ? undefined : next;
}
