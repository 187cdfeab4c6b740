import type { Client, ClientDuplexStream, Metadata } from '@grpc/grpc-js';
import { HighChurnMap } from '../../proto/shared/high-churn-map.ts';
import { PeerUnreachable } from '../runtime/membership/peer-network-types.ts';
import type { After } from '../runtime/time/clock.ts';
import { CallMultiplexer } from './call-multiplexer.ts';
import { passThrough, peerService } from './grpc-service-definition.ts';
import {
  checkHandshakeResponse,
  identityMetadata,
  type PeerIdentity,
  sameClusterPredicate,
} from './peer-identity.ts';
import type { PeerSettings } from './peer-settings.ts';

/** A call to another node that waits for its response. */
export interface PendingPeerCall {
  readonly response: Promise<Uint8Array>;
  /** Asks the peer to respond now. The response may hold messages that it has leased meanwhile. */
  withdraw(): void;
  /** Gives up the response, which then rejects with `PeerUnreachable`. */
  cancel(): void;
}

interface CallerTools {
  readonly identity: PeerIdentity;
  readonly settings: PeerSettings;
  readonly after: After;
}

interface Waiter {
  resolve(response: Uint8Array): void;
  reject(error: PeerUnreachable): void;
  stopTimer(): void;
}

/** The caller's side of a call stream (docs/internals/replication.md, rule 63). */
export class CallerStream {
  readonly #node: string;
  readonly #after: After;
  readonly #stream: ClientDuplexStream<Buffer, Buffer>;
  readonly #wire: CallMultiplexer;
  readonly #waiters = new HighChurnMap<number, Waiter>();
  readonly #isSameCluster: () => boolean;
  /** `retired`: only responses still come. */
  #state: 'opening' | 'open' | 'retired' = 'opening';
  #lastId = 0;

  constructor(client: Client, node: string, { identity, settings, after }: CallerTools) {
    this.#node = node;
    this.#after = after;
    this.#isSameCluster = sameClusterPredicate(identity);

    const introduction = identityMetadata(identity, node);
    this.#stream = client.makeBidiStreamRequest(
      peerService.calls.path,
      passThrough,
      passThrough,
      introduction,
    );
    this.#wire = new CallMultiplexer(
      this.#stream,
      {
        received: (id, response) => this.#remove(id)?.resolve(response),
        finishing: (ids) => this.#keepOnly(new Set(ids)),
        malformed: (error) => this.#end(error),
      },
      settings,
    );

    this.#stream.on('metadata', (welcome: Metadata) => this.#open(welcome, identity));
    this.#stream.on('data', (bytes: Buffer) => this.#wire.take(bytes));
    this.#stream.on('end', () => this.#end());
    this.#stream.on('error', (error) => this.#end(error));
  }

  /** Whether the peer has accepted the stream, and still takes calls on it. */
  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** Whether a new stream must take this one's place. */
  get isOutdated(): boolean {
    return this.#state === 'retired' || !this.#isSameCluster();
  }

  /** Sends an encoded request. The stream must be open. */
  call(request: Uint8Array, timeoutMs: number): PendingPeerCall {
    const id = ++this.#lastId;
    const cancel = () => this.#fail(id, !this.#wire.isUnsent(id));
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();

    this.#waiters.set(id, { resolve, reject, stopTimer: this.#after(timeoutMs, cancel) });
    this.#wire.send(id, request);
    return { response: promise, withdraw: () => this.#wire.withdraw(id), cancel };
  }

  /** Takes no more calls, and closes the stream after its last response. */
  retire(): void {
    this.#state = 'retired';
    if (this.#waiters.size === 0) {
      this.#wire.close();
      this.#stream.cancel();
    }
  }

  #open(welcome: Metadata, identity: PeerIdentity): void {
    if (this.#state !== 'opening') {
      return;
    }

    try {
      checkHandshakeResponse(welcome, identity, this.#node);
      this.#state = 'open';
    } catch (refusal) {
      this.#end(refusal);
    }
  }

  /** Fails all calls that the peer has not started, because it never will. */
  #keepOnly(started: ReadonlySet<number>): void {
    for (const id of this.#waiters.keys()) {
      if (!started.has(id)) {
        this.#fail(id, false);
      }
    }
    this.retire();
  }

  #end(cause?: unknown): void {
    for (const id of this.#waiters.keys()) {
      this.#fail(id, !this.#wire.isUnsent(id), cause);
    }
    this.retire();
  }

  #fail(id: number, mayHaveArrived: boolean, cause?: unknown): void {
    if (this.#waiters.has(id)) {
      this.#wire.drop(id);
      this.#remove(id)!.reject(new PeerUnreachable(this.#node, mayHaveArrived, cause));
    }
  }

  #remove(id: number): Waiter | undefined {
    const waiter = this.#waiters.get(id);
    waiter?.stopTimer();
    this.#waiters.delete(id);

    if (this.#state === 'retired') {
      this.retire();
    }
    return waiter;
  }
}
