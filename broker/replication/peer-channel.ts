import { Client, connectivityState } from '@grpc/grpc-js';
import type { After } from '../runtime/time/clock.ts';
import type { NodeClock } from '../runtime/time/node-clock.ts';
import { parsePeerAddress } from './peer-address.ts';
import type { PeerCredentials } from './peer-credentials.ts';
import type { PeerIdentity } from './peer-identity.ts';
import { clientOptions } from './peer-service.ts';
import type { StreamTools } from './peer-stream.ts';

export interface PeerTarget {
  readonly node: string;
  readonly address: string;
}

export interface LinkTools extends StreamTools {
  readonly clock: NodeClock;
  readonly identity: PeerIdentity;
  readonly credentials: PeerCredentials;
  readonly after: After;
  readonly random: () => number;
}

/** Minimum pause after a failed connection attempt. */
const againMs = 100;

/**
 * A connection to a peer, opened on demand. It returns a client only when the connection is established. So a caller
 * that gets none knows that the peer received nothing.
 */
export class PeerChannel {
  readonly #target: PeerTarget;
  readonly #tools: LinkTools;
  #client: Client | undefined;
  #connecting: Promise<Client | undefined> | undefined;
  #failedAt = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(target: PeerTarget, tools: LinkTools) {
    this.#target = target;
    this.#tools = tools;
  }

  /** The client, if its connection is established now. */
  get connected(): Client | undefined {
    const client = this.#client;
    return client?.getChannel().getConnectivityState(false) === connectivityState.READY ? client : undefined;
  }

  /**
   * Connects, and resolves with undefined on failure. Rejects with `PeerNetworkError` if the address needs TLS and
   * there is none.
   */
  connect(): Promise<Client | undefined> {
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = undefined;
    });
    return this.#connecting;
  }

  /** Closes the connection. The next call opens a new one. */
  discard(): void {
    this.#client?.close();
    this.#client = undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.discard();
  }

  async #connect(): Promise<Client | undefined> {
    const { settings, credentials, clock } = this.#tools;
    const { node, address } = this.#target;
    credentials.allow(parsePeerAddress(address).host);
    if (this.#isClosed || performance.now() - this.#failedAt < againMs) return undefined;
    this.discard();
    const client = new Client(
      address,
      credentials.channelTo(node, () => {}),
      clientOptions(settings),
    );
    this.#client = client;
    if ((await isReady(client, clock.machineNow() + settings.connectMs)) && this.#client === client) return client;
    this.#failedAt = performance.now();
    client.close();
    return undefined;
  }
}

/** Waits until the client is connected. Resolves with false at the first failure or at `deadline` (machine's clock). */
function isReady(client: Client, deadline: number): Promise<boolean> {
  const channel = client.getChannel();
  return new Promise((resolve) => {
    const look = (late?: Error) => {
      if (late !== undefined) return resolve(false);
      const state = channel.getConnectivityState(true);
      if (state === connectivityState.READY) return resolve(true);
      if (state === connectivityState.TRANSIENT_FAILURE || state === connectivityState.SHUTDOWN) return resolve(false);
      channel.watchConnectivityState(state, deadline, look);
    };
    look();
  });
}
