import type { CatchUpStop, ReplicaCatchUp } from '../../../../proto/shared/replica-catch-up.ts';
import { FollowerCatchUp } from './follower-catch-up-state.ts';
import type { FollowerTracker } from './follower-tracker.ts';
import type { InSyncView } from './in-sync-set.ts';
import type { ReplicaContext } from './replica-context.ts';
import type { SnapshotProgress } from './replica-inputs-and-effects.ts';

/**
 * The leader's view of all followers outside the in-sync set (docs/internals/replication.md, rule
 * 52). These include the nodes that only observe the catalog.
 */
export class CatchUpTracker {
  readonly #context: ReplicaContext;
  readonly #view: InSyncView;
  readonly #followers: FollowerTracker;
  /** Returns the nodes to which the leader sends nothing, and the reason for each. */
  readonly #stopped: () => ReadonlyMap<string, CatchUpStop>;
  readonly #byNode = new Map<string, FollowerCatchUp>();

  constructor(
    context: ReplicaContext,
    view: InSyncView,
    followers: FollowerTracker,
    stopped: () => ReadonlyMap<string, CatchUpStop>,
  ) {
    this.#stopped = stopped;
    this.#context = context;
    this.#view = view;
    this.#followers = followers;
    this.update();
  }

  get isEmpty(): boolean {
    return this.#byNode.size === 0;
  }

  /** The progress of the replicas and of a move's targets, and of every stopped replica. */
  get progress(): ReplicaCatchUp[] {
    const assigned = this.#assigned;
    const stopped = this.#stopped();
    const copying = [...this.#byNode.keys()].filter((node) => assigned.includes(node));

    return Array.from(new Set([...copying, ...stopped.keys()]), (node) => ({
      node,
      ...(this.#byNode.get(node)?.progress ?? { stalledMs: 0 }),
      ...stopped.get(node),
    }));
  }

  /** The offset from which the leader must keep its log. Infinity if it may trim freely. */
  neededFrom(isConnected: (node: string) => boolean): number {
    const stopped = this.#stopped();
    let lowest = Number.POSITIVE_INFINITY;
    for (const [node, catchUp] of this.#byNode) {
      const offset = stopped.has(node) ? undefined : catchUp.neededFrom(isConnected(node));
      // A follower below the floor needs a snapshot anyway.
      if (offset !== undefined && offset >= this.#context.log.floor) {
        lowest = Math.min(lowest, offset);
      }
    }
    return lowest;
  }

  /** Whether a follower that needs a snapshot may fetch it now. */
  mayFetch(node: string): boolean {
    const isAnotherFetching = [...this.#byNode].some(
      ([other, { isFetching }]) => other !== node && isFetching,
    );
    return this.#byNode.get(node)?.mayFetch(isAnotherFetching) ?? true;
  }

  fetched(node: string, snapshot: SnapshotProgress): void {
    if (this.#isCatchingUp(node)) {
      this.#catchUpOf(node).fetched(snapshot);
    }
  }

  /** Reads the followers' positions, and forgets the followers that have joined or moved away. */
  update(): void {
    const streaming = this.#followers.all.map(({ node }) => node);

    for (const node of new Set([...this.#assigned, ...streaming, ...this.#byNode.keys()])) {
      if (this.#isCatchingUp(node)) {
        this.#updateFollower(node);
      } else {
        this.#byNode.delete(node);
      }
    }
  }

  #updateFollower(node: string): void {
    const peer = this.#followers.stateOf(node);
    if (peer?.acked === undefined || !this.#followers.isResponsive(peer)) {
      this.#catchUpOf(node).waits();
    } else if (this.#followers.isClose(peer)) {
      // This catch-up is over. An observer or a slow replica stays outside the set, and may need
      // another one.
      this.#byNode.delete(node);
      this.#catchUpOf(node).keepsUp(peer.acked);
    } else {
      this.#catchUpOf(node).streams(peer.acked);
    }
  }

  #isCatchingUp(node: string): boolean {
    const isFollower = this.#context.self.isObserver || this.#assigned.includes(node);
    return isFollower && !this.#isMember(node);
  }

  /** Whether a node is in the in-sync set with its current store. */
  #isMember(node: string): boolean {
    const storageId = this.#followers.storageIdOf(node);
    const member = this.#view.record.inSync.find((one) => one.node === node);
    return member !== undefined && member.storageId === (storageId ?? member.storageId);
  }

  get #assigned(): string[] {
    const { replicas, target = [] } = this.#view.record;
    return [...replicas, ...target];
  }

  #catchUpOf(node: string): FollowerCatchUp {
    return this.#byNode.getOrInsertComputed(node, () => new FollowerCatchUp(this.#context));
  }
}
