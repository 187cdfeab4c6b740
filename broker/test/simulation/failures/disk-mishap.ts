import type { ModelCoordinator } from '../../replication/model-coordinator.ts';
import type { AuditedCluster } from '../checks/audited.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import type { Participant } from '../world.ts';

/** A mishap of disks that begins amid the other faults, and outlasts them. */
export interface DiskMishap extends Participant {
  /** Ends the mishap after all other faults and clients, and checks that the cluster heals. */
  finish(): Promise<void>;
}

export interface StruckCluster extends AuditedCluster {
  readonly coordinator: ModelCoordinator;
  readonly keptDown: Set<SimulatedNode>;
  isServing(): boolean;
  trace(line: string): void;
}
