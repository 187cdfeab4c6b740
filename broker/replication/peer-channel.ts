import { Client, connectivityState } from '@grpc/grpc-js';
import type { NodeClock } from '../runtime/time/node-clock.ts';
import type { After } from '../runtime/time/within-time.ts';
import { parsePeerAddress } from './peer-address.ts';
import type { PeerCredentials } from './peer-credentials.ts';
import type { PeerIdentity } from './peer-identity.ts';
import { clientOptions } from './peer-service.ts';
import type { StreamTools } from './peer-stream.ts';

/** Whom to call, and under which address. */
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

/** Where a connection could not be made, another one is not tried before. */
const againMs = 100;

/**
 * A connection to another node, made when it is needed. It is known to stand when it is handed out: who is not given one can
 * be sure that the other node hears nothing.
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

  /** One that stands now. */
  get connected(): Client | undefined {
    const client = this.#client;
    return client?.getChannel().getConnectivityState(false) === connectivityState.READY ? client : undefined;
  }

  /** Undefined when none can be made. Throws `PeerNetworkError` where it may not be made. */
  connect(): Promise<Client | undefined> {
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = undefined;
    });
    return this.#connecting;
  }

  /** The next call gets a new one. */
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

/** False as soon as it is known that it cannot be. `deadline`: a date of the machine's clock, of which gRPC makes a span at once. */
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
