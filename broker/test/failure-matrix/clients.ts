import type { Chasqui, QueueClient, SubscriptionClient } from '../../../tui/client/client.ts';

/** The clients of a row. They notify the cell of each message that arrives. */
export interface Clients {
  /**
   * Finds the queue or subscription from which the clients receive, for a row that builds on this
   * one.
   */
  group?(): Promise<QueueClient<Payload> | SubscriptionClient<Payload>>;
  /**
   * Sends messages, and resolves when they are confirmed. Returns their plain ids, such as `3-2`.
   */
  send(payloads: readonly Payload[]): Promise<readonly string[]>;
  /**
   * Resolves when the clients hold leases, handles, cursors or waits for the messages that were
   * sent before the mishap.
   */
  hold?(): Promise<unknown>;
  /** Settles the held messages after the mishap, and takes all further ones. */
  letGo?(): Promise<unknown>;
  /**
   * Starts the program once more with a new token, while the old one is still valid. It only
   * declares what it needs.
   */
  deploy?(client: Chasqui): Promise<unknown>;
  /** Repeats the steps that depend on the program's token, after it was replaced. */
  renew?(): Promise<unknown>;
  /** Checks the row's own promises, after all messages have arrived. */
  check?(): Promise<unknown> | unknown;
}

/** A message of the ledger. All have the same size. */
export interface Payload {
  readonly n: number;
  readonly text: string;
}

/** The number of messages that each row sends at a time. */
export const roundSize = 8;

/** A lease that no test outlasts. */
export const leaseMs = 3_600_000;

export const messagesOf = (payloads: readonly Payload[]) =>
  payloads.map((payload) => ({ payload }));

export const idsOf = (messages: readonly { readonly id: string }[]) => messages.map(({ id }) => id);
