import type { NodeReport } from '../../core/cluster/controller/controller-view.ts';
import type { PeerMessage } from '../../core/cluster/replica/peer-message.ts';
import type { ReplicaMachine } from '../../core/cluster/replica/replica-machine.ts';

/** The messages between simulated nodes. */
export type NodeMessage =
  | PeerMessage
  /** A heartbeat. */
  | { readonly type: 'ping' }
  /** A report to the controller. */
  | { readonly type: 'report'; readonly report: NodeReport };

/** The silence after which a peer is reported as unreachable. */
const unreachableMs = 1_500;

/** Tracks which peers a node can reach. */
export class PeerWatch {
  readonly #others: readonly string[];
  readonly #lastSeenAt = new Map<string, number>();
  /** The node that gets the reports. */
  controller: string | undefined;

  constructor(others: readonly string[]) {
    this.#others = others;
  }

  recordSeen(node: string, now: number): void {
    this.#lastSeenAt.set(node, now);
  }

  /** Builds the report for the controller. */
  report(partition: number, { log, leading }: ReplicaMachine, now: number): NodeReport {
    const isSilent = (other: string) => now - (this.#lastSeenAt.get(other) ?? 0) > unreachableMs;
    return {
      at: now,
      unreachable: new Set(this.#others.filter(isSilent)),
      logs: new Map([[partition, log.tail]]),
      cannotCommit: new Set(leading?.isStuck ? [partition] : []),
    };
  }
}
