import type { Coordinator } from '../../coordinator/coordinator.ts';
import { BrokerError } from '../../core/broker-error.ts';
import {
  type ReplicationSettings,
  withReplicationFactor,
} from '../../core/cluster/replica/raise-replication-factor.ts';
import type { ProposalOutcome } from '../../core/cluster/replica/replica-inputs-and-effects.ts';

/**
 * The cluster's replication factor as this node knows it, and the way to raise it
 * (docs/internals/replication.md, rule 46).
 */
export class ReplicationFactor {
  /** A single node keeps these values. */
  settings: ReplicationSettings = { copies: 1, minInSync: 1 };
  #hasUpdate = false;

  /** Takes the settings from an event of the coordinator. */
  update({ copies, minInSync }: ReplicationSettings): void {
    this.settings = { copies, minInSync };
    this.#hasUpdate = true;
  }

  /**
   * Takes the settings that the node read when it joined, unless an event has come. The event may
   * be newer.
   */
  joined(settings: ReplicationSettings): void {
    if (!this.#hasUpdate) {
      this.update(settings);
    }
  }

  /** Stores a higher replication factor at the coordinator. Rejects with `BrokerError`. */
  async raise(factor: number, coordinator: Coordinator): Promise<void> {
    const outcome = await new Promise<ProposalOutcome>((resolve) =>
      coordinator.raiseReplicationFactor!(factor, resolve),
    );
    if (outcome !== 'done') {
      const detail =
        'ZooKeeper did not confirm the new replication factor. It is safe to set it again.';
      throw new BrokerError('outcome_unknown', { detail });
    }
    this.settings = withReplicationFactor(this.settings, factor);
  }
}
