import type { ClientSymptom } from '../../../proto/shared/diagnosis/client-causes.ts';
import type { Actor } from '../../core/catalog/access/authorize.ts';
import type { ListNames, ListPage } from '../lists/list-types.ts';

/** The state of one MQTT connection. It is plain data, because it travels between nodes. */
export interface ConnectionFacts {
  readonly client: string;
  readonly user: string;
  /** The client's network address. */
  readonly from: string;
  readonly protocol: string;
  readonly transport: string;
  readonly connectedAt: number;
  readonly keepAliveSeconds: number;
  /** Whether the client's MQTT session outlives the connection. */
  readonly persistent: boolean;
  /** The topic of the client's MQTT last will, if it has one. */
  readonly will: string | undefined;
  readonly filters: readonly { readonly filter: string; readonly qos: number }[];
  /** The number of messages from the client. */
  readonly received: number;
  /** The number of messages to the client. */
  readonly sent: number;
  readonly inFlight: number;
  readonly waiting: number;
  /**
   * The number of messages from the client that wait for capacity in a quota. Absent if there are
   * none.
   */
  readonly waitingForQuota?: number;
  readonly dropped: number;
  /**
   * The MQTT client's recent problems, for diagnosis: refused packets, dropped messages and session
   * takeovers.
   */
  readonly problems: readonly {
    readonly at: number;
    readonly count: number;
    readonly text: string;
  }[];
}

/** The MQTT connections of this node. */
export interface LocalConnections {
  list(): Iterable<ConnectionFacts>;
  get(user: string, client: string): ConnectionFacts | undefined;
  /** Lists the subscribers whose acks are overdue. */
  notAcking(): ClientSymptom[];
  /** Closes a connection. Returns false if there is none. */
  disconnect(user: string, client: string): boolean;
}

type OfConnection =
  'protocol' | 'transport' | 'connectedAt' | 'keepAliveSeconds' | 'received' | 'sent';

/** An MQTT client that is connected or has a stored session. */
export interface ClientView
  extends Omit<ConnectionFacts, OfConnection>,
    Partial<Pick<ConnectionFacts, OfConnection>> {
  /** The client's key: `user/client`. */
  readonly name: string;
  readonly connected: boolean;
  /** The broker node that the MQTT client is connected to, or was last connected to. */
  readonly node: string;
  readonly disconnectedAt?: number;
  /** When the session of a disconnected client ends. Undefined if it never does. */
  readonly expiresAt?: number;
  /** Sentences that explain why the client may get no messages. */
  readonly why: readonly string[];
}

export interface ListClients extends Pick<ListNames, 'limit' | 'cursor' | 'part'> {
  /** Lists only the clients of this user. */
  readonly owner?: string;
  /** Lists only the clients with exactly this id. */
  readonly client?: string | undefined;
  readonly connected?: boolean | undefined;
  /**
   * Lists only the clients that get the messages of this address, or with `TOPIC/#` some of that
   * topic.
   */
  readonly receives?: string | undefined;
  /** Words that `user/client` must all contain, ignoring case. `!word` must be absent. */
  readonly search?: string | undefined;
}

export interface ClientPage extends ListPage<ClientView> {
  /**
   * The nodes that did not respond. The MQTT clients connected to them are listed only if they have
   * a stored session.
   */
  readonly downNodes: readonly string[];
}

/**
 * The calls on the MQTT clients of all nodes. A user manages their own clients, and an admin all.
 */
export interface ClientCalls {
  list(actor: Actor, query: ListClients): Promise<ClientPage>;
  /**
   * Counts the clients that the actor may not list. Undefined if the actor may not learn their
   * number.
   */
  countHidden(actor: Actor, query: HiddenClients): Promise<number | undefined>;
  /**
   * Describes one MQTT client, and why it may get no messages, such as a filter that matches no
   * recent message.
   */
  get(actor: Actor, user: string, client: string): Promise<ClientView>;
  /** Closes the connection and keeps the session. Returns false if the client was not connected. */
  disconnect(actor: Actor, user: string, client: string): Promise<boolean>;
  /** Closes the connection, and deletes the session with its filters and messages. */
  remove(actor: Actor, user: string, client: string): Promise<void>;
}

/** The conditions for a count of hidden clients. None of them names a client or a user. */
export type HiddenClients = Pick<ListClients, 'connected' | 'receives'>;
