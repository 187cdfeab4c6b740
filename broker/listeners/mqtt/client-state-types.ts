import type { Identity } from '../../auth/auth-interface.ts';
import type { LoggedInConnection as Login } from '../../auth/create-auth.ts';
import type { BudgetReservation } from '../../core/memory/memory-budget.ts';
import type { ClientSession } from '../../router/mqtt/client-session.ts';
import type { ClientStats } from './client-stats.ts';
import type { MqttConnection } from './connection.ts';
import type { MqttContext } from './mqtt-context.ts';
import type { Outbox } from './outbox.ts';
import type { OutgoingMemory } from './outgoing-memory.ts';

/** The objects that all parts of a connected client share. */
export interface ClientState {
  /** The MQTT client identifier. */
  readonly id: string;
  readonly context: MqttContext;
  readonly connection: MqttConnection;
  readonly login: Login;
  readonly actor: Identity;
  readonly session: ClientSession;
  readonly outbox: Outbox;
  /**
   * The client's parts of the budgets `connections` and `queued`. They are given back when the
   * connection has ended.
   */
  readonly memory: BudgetReservation;
  readonly queued: BudgetReservation;
  readonly outgoing: OutgoingMemory;
  readonly counts: ClientStats;
  /** Aborts when the node begins to shut down. */
  readonly stopping: AbortSignal;
  /** Whether the client accepts reason strings in acks (§3.1.2.11.7). */
  readonly wantsReasons: boolean;
}
