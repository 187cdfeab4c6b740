import type { CredentialExpiry } from '../../proto/shared/diagnosis/cluster/node-problems.ts';
import type { Symptoms } from '../../proto/shared/diagnosis/groups/health-facts.ts';
import type { ClientsQuery, NewMqttConnection, PeerCall } from './membership/peer-network-types.ts';
import type { QueueRunner } from './partition/partition-runner.ts';

/**
 * All calls that the runtime makes into the router and the webhooks, which it may not import. They
 * start after the runtime, so a hook is undefined until its owner calls `NodeRuntime.addHooks`.
 */
export interface NodeHooks {
  /** Handles another node's read of a live feed, after checking the reader's permissions. */
  handleFeed?(call: Extract<PeerCall, { type: 'feed' }>, signal: AbortSignal): Promise<object>;
  /** Handles another node's query about this node's MQTT connections. */
  handleClients?(question: ClientsQuery): object;
  /** Closes the MQTT connections that these new connections on another node replace. */
  takeOver?(connections: readonly NewMqttConnection[]): Promise<readonly number[]>;
  /** Runs the timers of MQTT sessions. It is called at each tick while the node serves. */
  tickSessions?(): void;
  /** Counts the stored bytes for quotas. It is called at each tick while the node serves. */
  tickQuotas?(): void;
  /** Forgets the former filters of subscriptions. It is called at each tick while the node serves. */
  tickFormerFilters?(): void;
  /** Finds and examines incidents. It is called at each tick while the node serves. */
  tickIncidents?(): void;
  /**
   * Moves dead letters to the queues that `deadTo` names. It is called at each tick for each
   * partition led here.
   */
  moveDeadLetters?(runner: QueueRunner): void;
  /**
   * Called when a replica has loaded a checkpoint or snapshot, before it applies further entries.
   */
  partitionLoaded?(partition: number): void;
  /** Returns the certificates and tokens in use that end soon. */
  expiries?(): readonly CredentialExpiry[];
  /** Returns the problems of a group's webhook, if this node pushes it. */
  webhookSymptoms?(group: number): Symptoms | undefined;
}
