import { EpochStarts, type LeaderEpochStart } from '../../log/epoch-starts.ts';
import type { Hello } from './peer-message.ts';
import type { ReplicaContext } from './replica-context.ts';

/** The part of a replica's log that it knows to be committed. */
export interface CommittedLog {
  readonly starts: readonly LeaderEpochStart[];
  readonly committed: number;
}

/**
 * The leader's record of the replicas that have committed entries which it lacks. Some store has
 * then gone back (docs/internals/replication.md, rules 69 and 70).
 */
export class DivergedReplicas {
  readonly #context: ReplicaContext;
  readonly #logs = new Map<string, CommittedLog>();

  constructor(context: ReplicaContext) {
    this.#context = context;
  }

  get nodes(): readonly string[] {
    return [...this.#logs.keys()];
  }

  /**
   * Whether this leader has committed nothing since its log parted from a diverged one. A member
   * that has the lost entries may then still return.
   */
  get mayBeTakenOver(): boolean {
    return this.nodes.some((node) => this.divergedFrom(node) === undefined);
  }

  /**
   * The offset from which a diverged replica and this leader both have committed entries of their
   * own. Undefined while the leader has none.
   */
  divergedFrom(node: string): number | undefined {
    const parting = this.#partingOf(this.#logs.get(node)!);
    return parting < this.#context.log.knownCommitted ? parting : undefined;
  }

  /** Whether the leader has all committed entries of a node's replica. Remembers it if not. */
  compare(node: string, other: CommittedLog): boolean {
    const isContained = this.#partingOf(other) === other.committed;
    if (isContained) {
      this.#logs.delete(node);
    } else {
      this.#logs.set(node, other);
    }
    return isContained;
  }

  /** The offset up to which a follower's log is committed, by its own word or a diverged one's. */
  committedIn({ starts, end, committed }: Hello): number {
    const epochs = new EpochStarts(starts);
    const proven = [...this.#logs.values()].map((other) =>
      epochs.matchEnd(end, new EpochStarts(other.starts), other.committed),
    );
    return Math.max(committed, ...proven);
  }

  /** Forgets a node that is down. An operator may give up its replica before it returns. */
  disconnected(node: string): void {
    this.#logs.delete(node);
  }

  #partingOf({ starts, committed }: CommittedLog): number {
    const { epochs, writeEnd } = this.#context.log;
    return epochs.matchEnd(writeEnd, new EpochStarts(starts), committed);
  }
}
