import { Client, type Metadata, type ServiceError } from '@grpc/grpc-js';
import { backoffMs } from '../core/backoff.ts';
import type { PeerMessage } from '../core/cluster/replica/peer-message.ts';
import type { PeerVitals } from '../runtime/membership/peer-network-types.ts';
import type { SnapshotChunk } from '../runtime/store/snapshot.ts';
import type { Vitals } from './frame-codec.ts';
import { clientOptions, passThrough, peerService } from './grpc-service-definition.ts';
import {
  fetchSnapshot,
  type LinkDependencies,
  OutgoingCalls,
  type PeerTarget,
} from './outgoing-calls.ts';
import { PeerNetworkError, parsePeerAddress } from './peer-address.ts';
import {
  checkHandshakeResponse,
  identityMetadata,
  PeerRefusal,
  refusalIn,
} from './peer-identity.ts';
import { ReachabilityProbe } from './reachability-probe.ts';
import { type BeginStream, ReplicationStream, type StreamEnd } from './replication-stream.ts';

export interface PeerLinkOwner {
  receive(partition: number, message: PeerMessage): void;
  connected(): void;
  busy(): void;
  disconnected(why: string): void;
  refused(refusal: PeerRefusal): void;
  unreachable(why: string): void;
}

/**
 * This node's connection to one peer at one address: the replication stream and the remote calls.
 */
export class PeerLink {
  readonly address: string;
  readonly calls: OutgoingCalls;
  /** Whether this node, rather than the peer, opens the replication stream between them. */
  readonly isOpener: boolean;
  /** The peer's last heartbeat on the current stream. */
  #lastVitals: Omit<PeerVitals, 'isCallable'> | undefined;
  #probe: ReachabilityProbe | undefined;
  readonly #target: PeerTarget;
  readonly #tools: LinkDependencies;
  readonly #owner: PeerLinkOwner;
  /**
   * Cancels the running attempt to open a replication stream, or the delay before the next attempt.
   */
  #cancel = () => {};
  #failures = 0;
  /** When the current replication stream to the peer was opened, by the monotonic clock. */
  #openedAt: number | undefined;
  #isClosed = false;
  #stream: ReplicationStream | undefined;
  #abandoned = new AbortController();

  constructor(target: PeerTarget, tools: LinkDependencies, owner: PeerLinkOwner) {
    this.#target = target;
    this.#tools = tools;
    this.#owner = owner;
    this.address = target.address;
    this.isOpener = tools.identity.node < target.node;
    this.calls = new OutgoingCalls(target, tools, owner.refused);
  }

  get vitals(): PeerVitals | undefined {
    return this.#lastVitals && { ...this.#lastVitals, isCallable: this.#probe?.isCallable ?? true };
  }

  /**
   * Fetches a partition's snapshot from the peer. The transfer fails if the replication stream to
   * that peer ends.
   */
  snapshot(partition: number): AsyncIterable<SnapshotChunk> {
    return fetchSnapshot(this.#target, partition, this.#abandoned.signal, this.#tools);
  }

  /**
   * Opens the replication stream, unless that is the peer's job. Reconnects with backoff until
   * closed.
   */
  begin(): void {
    if (!this.isOpener) {
      return;
    }

    const tools = this.#tools;
    try {
      if (tools.identity.clusterId() === undefined) {
        this.#retry(tools.settings.soonMsMax);
      } else {
        this.#cancel = openStream(
          this.#target,
          tools,
          (begin) => this.opened(begin),
          this.#attemptEnded,
        );
      }
    } catch (error) {
      if (!(error instanceof PeerNetworkError)) {
        throw error;
      }
      this.#attemptEnded(new PeerRefusal('cleartext', error.message));
    }
  }

  /** Starts using a new replication stream to the peer, and ends the previous one. */
  opened(begin: BeginStream): void {
    this.#stream?.end('replaced');
    this.#stream = begin({
      receive: (partition, message) => this.#owner.receive(partition, message),
      receivedHeartbeat: (vitals) => this.#takeHeartbeat(vitals),
      busy: () => this.#owner.busy(),
      over: (end, detail) => this.#over(end, detail),
    });

    this.#openedAt = this.#tools.clock.steady();
    this.calls.resume();
    this.#owner.connected();
  }

  send(partition: number, message: PeerMessage): void {
    this.#stream?.send(partition, message);
  }

  /** Ends the replication stream to the peer, and fails pending calls and snapshot transfers. */
  close(): void {
    this.#isClosed = true;
    this.#stream?.end('closed');
    this.#cancel();
    this.#abandoned.abort();
    this.calls.close();
  }

  #takeHeartbeat(vitals: Vitals): void {
    const { clock, machineClock, isConfirmed, isDisputed, freeBytes, reach, pace, health } = vitals;
    const clocks = { clock, machineClock, isConfirmed, isDisputed };
    const heardAt = this.#tools.clock.steady();
    this.#lastVitals = { ...clocks, freeBytes, reach, pace, health, heardAt };
    this.#probe ??= new ReachabilityProbe(this.#target, this.#tools, this.calls);
  }

  readonly #attemptEnded = (why: AttemptEnd): void => {
    if (this.#isClosed) {
      return;
    }

    if (why instanceof PeerRefusal) {
      this.#owner.refused(why);
    } else if (why !== undefined) {
      this.#owner.unreachable(why);
    }

    const { retryMsMin, retryMsMax, soonMsMax } = this.#tools.settings;
    // A stream that ends right after opening counts as a failure.
    const hasLasted =
      this.#openedAt !== undefined && this.#tools.clock.steady() - this.#openedAt > retryMsMax;
    this.#failures = hasLasted ? 0 : this.#failures + 1;
    this.#openedAt = undefined;

    const isTemporary = why instanceof PeerRefusal && why.isTemporary;
    const delayMsMax = isTemporary ? soonMsMax : retryMsMax;
    this.#retry(backoffMs(retryMsMin, this.#failures, delayMsMax));
  };

  #retry(delayMs: number): void {
    const jitteredMs = delayMs * (1 - Math.random() / 2);
    this.#cancel = this.#tools.after(jitteredMs, () => this.begin());
  }

  #over(end: StreamEnd, detail: string | undefined): void {
    this.#stream = undefined;
    this.#lastVitals = undefined;
    this.#probe?.close();
    this.#probe = undefined;

    this.#abandoned.abort();
    this.#abandoned = new AbortController();
    this.calls.abandon(end === 'silent');
    this.#owner.disconnected(detail === undefined ? end : `${end}: ${detail}`);
  }
}

/**
 * Why an attempt to open a replication stream failed; undefined if the stream opened and ended
 * later.
 */
type AttemptEnd = PeerRefusal | string | undefined;

/**
 * Tries once to open a replication stream to a peer, on its own connection. Returns a function that
 * cancels the attempt or ends the stream. Throws `PeerNetworkError` if the address needs TLS and no
 * certificates are configured.
 */
function openStream(
  { node, address }: PeerTarget,
  tools: LinkDependencies,
  opened: (begin: BeginStream) => void,
  ended: (why: AttemptEnd) => void,
): () => void {
  const { credentials, identity, settings, after } = tools;
  credentials.allow(parsePeerAddress(address).host);

  let wrongCertificate: PeerRefusal | undefined;
  let stream: ReplicationStream | undefined;
  let isOver = false;

  const channel = credentials.channelTo(node, () => {
    const text = `The peer at ${address} has no certificate of node ${node}.`;
    wrongCertificate = new PeerRefusal('wrong_certificate', text);
  });
  const client = new Client(address, channel, clientOptions(settings));
  const call = client.makeBidiStreamRequest(
    peerService.exchange.path,
    passThrough,
    passThrough,
    identityMetadata(identity, node),
  );

  const stopTimer = after(settings.connectMs, () => end('The handshake timed out.'));
  const end = (why?: AttemptEnd) => {
    if (isOver) {
      return;
    }

    isOver = true;
    stopTimer();
    call.cancel();
    client.close();

    if (stream === undefined) {
      ended(why ?? 'The other node ended the stream.');
      return;
    }
    stream.end('broken', why instanceof PeerRefusal ? why.message : why);
    ended(undefined);
  };

  call.on('metadata', (metadata: Metadata) => {
    if (isOver) {
      return;
    }
    stopTimer();

    try {
      checkHandshakeResponse(metadata, identity, node);
    } catch (error) {
      if (!(error instanceof PeerRefusal)) {
        throw error;
      }
      end(error);
      return;
    }

    opened((owner) => {
      stream = new ReplicationStream(
        { write: call.write.bind(call), close: () => end() },
        owner,
        tools,
      );
      return stream;
    });
  });
  call.on('data', (bytes: Buffer) => stream?.take(bytes));
  call.on('error', (error: ServiceError) =>
    end(refusalIn(error) ?? wrongCertificate ?? error.message),
  );
  call.on('end', () => end());
  return end;
}
