import { addAbortListener } from 'node:events';
import {
  Client,
  type ClientReadableStream,
  connectivityState,
  type ServiceError,
  status,
} from '@grpc/grpc-js';
import { BrokerError } from '../core/broker-error.ts';
import {
  type PeerCall,
  type PeerResponse,
  PeerUnreachable,
} from '../runtime/membership/peer-network-types.ts';
import type { SnapshotChunk } from '../runtime/store/snapshot.ts';
import type { After } from '../runtime/time/clock.ts';
import type { NodeClock } from '../runtime/time/node-clock.ts';
import { encodeCall } from './call-codec.ts';
import { CallerStream, type PendingPeerCall } from './caller-stream.ts';
import { decodeOrThrow, Malformed } from './decode-checks.ts';
import { PartJoiner } from './frame-codec.ts';
import {
  asBuffer,
  clientOptions,
  passThrough,
  peerService,
  snapshotSettings,
} from './grpc-service-definition.ts';
import { parsePeerAddress } from './peer-address.ts';
import type { PeerCredentials } from './peer-credentials.ts';
import {
  identityMetadata,
  type PeerIdentity,
  type PeerRefusal,
  refusalIn,
  tooManyCalls,
} from './peer-identity.ts';
import { Part, SnapshotRequest } from './peer-messages.ts';
import type { PeerSettings } from './peer-settings.ts';
import type { StreamDependencies } from './replication-stream.ts';
import { decodeResponse } from './response-codec.ts';
import { ChunkDecoder } from './snapshot-codec.ts';

export interface PeerTarget {
  readonly node: string;
  readonly address: string;
}

export interface LinkDependencies extends StreamDependencies {
  readonly clock: NodeClock;
  readonly identity: PeerIdentity;
  readonly credentials: PeerCredentials;
  readonly after: After;
}

/** Minimum delay before connecting to another node again after a failed attempt. */
const againMs = 100;

/** The types of the calls that a node makes on behalf of a client. */
const callsForClients: ReadonlySet<PeerCall['type']> = new Set([
  'request',
  'query',
  'appendClientEntries',
  'takeOver',
  'clients',
  'watch',
  'emptyPartitions',
]);

/**
 * A gRPC connection to another node, opened on demand. Calls start only once it is established, so
 * a failure to connect proves that the node received nothing.
 */
class PeerChannel {
  readonly #target: PeerTarget;
  readonly #tools: LinkDependencies;
  #client: Client | undefined;
  #stream: CallerStream | undefined;
  #connecting: Promise<Client> | undefined;
  #failedAt = Number.NEGATIVE_INFINITY;
  #isClosed = false;

  constructor(target: PeerTarget, tools: LinkDependencies) {
    this.#target = target;
    this.#tools = tools;
  }

  /** The gRPC client for the peer; undefined unless its connection is established now. */
  get connected(): Client | undefined {
    const state = this.#client?.getChannel().getConnectivityState(false);
    return state === connectivityState.READY ? this.#client : undefined;
  }

  /** Connects to another node, or rejects with `PeerUnreachable`. */
  connect(): Promise<Client> {
    this.#connecting ??= this.#connect().finally(() => {
      this.#connecting = undefined;
    });
    return this.#connecting;
  }

  /**
   * Returns the connection's call stream if the peer has accepted it, and opens one if there is
   * none.
   */
  callStream(): CallerStream | undefined {
    const client = this.connected;
    if (client === undefined) {
      return undefined;
    }

    if (this.#stream === undefined || this.#stream.isOutdated) {
      this.#stream?.retire();
      this.#stream = new CallerStream(client, this.#target.node, this.#tools);
    }
    return this.#stream.isOpen ? this.#stream : undefined;
  }

  /** Closes the gRPC connection after its last response. The next remote call opens a new one. */
  discard(): void {
    this.#stream?.retire();
    this.#stream = undefined;
    this.#client?.close();
    this.#client = undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.discard();
  }

  async #connect(): Promise<Client> {
    const { settings, credentials, clock } = this.#tools;
    const { node, address } = this.#target;
    try {
      credentials.allow(parsePeerAddress(address).host);
    } catch (cause) {
      throw new PeerUnreachable(node, false, cause);
    }

    if (this.#isClosed || performance.now() - this.#failedAt < againMs) {
      throw new PeerUnreachable(node, false);
    }

    this.discard();
    const client = new Client(address, credentials.channelTo(node), {
      ...clientOptions(settings),
      // gRPC would accept a megabyte ahead of the connection, and no small call could overtake
      // that.
      'grpc.per_rpc_retry_buffer_size': 0,
    });
    this.#client = client;
    const isConnected = await isReady(client, clock.machineNow() + settings.connectMs);
    if (isConnected && this.#client === client) {
      return client;
    }

    this.#failedAt = performance.now();
    client.close();
    throw new PeerUnreachable(node, false);
  }
}

/**
 * Waits until the client is connected. Resolves with false at the first failure or at `deadline`
 * (machine's clock).
 */
function isReady(client: Client, deadline: number): Promise<boolean> {
  const channel = client.getChannel();
  return new Promise((resolve) => {
    const check = (late?: Error) => {
      if (late !== undefined) {
        return resolve(false);
      }
      const state = channel.getConnectivityState(true);
      if (state === connectivityState.READY) {
        return resolve(true);
      }
      if (state === connectivityState.TRANSIENT_FAILURE || state === connectivityState.SHUTDOWN) {
        return resolve(false);
      }
      channel.watchConnectivityState(state, deadline, check);
    };
    check();
  });
}

type Settle = (error: ServiceError | null, bytes?: Buffer) => void;

/** Sends gRPC requests to one other node, and tracks them until they get responses. */
export class OutgoingCalls {
  readonly #target: PeerTarget;
  readonly #tools: LinkDependencies;
  readonly #refused: (refusal: PeerRefusal) => void;
  readonly #channel: PeerChannel;
  readonly #underWay = new Set<PendingPeerCall>();
  #count = 0;
  /** The size of the pending requests. */
  #bytes = 0;
  /**
   * Whether the peer's heartbeats or responses have stopped, so calls must fail fast. A frozen node
   * still accepts connections, so each call would wait for its timeout.
   */
  #isSilent = false;

  constructor(
    target: PeerTarget,
    tools: LinkDependencies,
    refused: (refusal: PeerRefusal) => void,
  ) {
    this.#refused = refused;
    this.#target = target;
    this.#tools = tools;
    this.#channel = new PeerChannel(target, tools);
  }

  /** Calls the peer and returns its response. Rejects at once if too many calls to it are open. */
  async call(call: PeerCall, signal: AbortSignal | undefined): Promise<PeerResponse> {
    const request = asBuffer(encodeCall(call));
    const { length } = request;
    this.#checkLimits(length);

    // Calls for clients fail at once. The client retries, and another node may lead by then.
    if (this.#isSilent && callsForClients.has(call.type)) {
      throw new PeerUnreachable(this.#target.node, false);
    }

    this.#count += 1;
    this.#bytes += length;
    try {
      const client = this.#channel.connected ?? (await this.#channel.connect());
      const isCancellable = signal !== undefined;
      const timeoutMs = timeoutOf(call, this.#tools.settings, isCancellable);
      const open =
        this.#channel.callStream()?.call(request, timeoutMs) ??
        this.#askAlone(client, request, timeoutMs, isCancellable);
      return this.#valueOf(await this.#responseOf(open, signal));
    } finally {
      this.#count -= 1;
      this.#bytes -= length;
    }
  }

  /** Opens the connection and the stream for calls, if needed. Rejects with `PeerUnreachable`. */
  async connect(): Promise<void> {
    if (this.#channel.connected === undefined) {
      await this.#channel.connect();
    }
    this.#channel.callStream();
  }

  /**
   * Fails the pending calls to a disconnected peer, after a grace period. `isSilent`: its
   * heartbeats stopped, so client requests for it fail at once until it reconnects.
   */
  abandon(isSilent = false): void {
    // A stopping node sends its responses before it ends the stream, but on another connection, so
    // they may still come.
    this.#isSilent = isSilent;
    this.#channel.discard();

    const left = [...this.#underWay];
    if (left.length === 0) {
      return;
    }
    this.#tools.after(this.#tools.settings.partingMs, () => {
      for (const call of left) {
        call.cancel();
      }
    });
  }

  /** Allows calls again after the peer has reconnected. */
  resume(): void {
    this.#isSilent = false;
  }

  /** Closes the connection to the peer for good. Pending calls fail after a short grace period. */
  close(): void {
    this.#channel.close();
    this.abandon(this.#isSilent);
  }

  /** Throws `BrokerError` unless another request of this size may be sent. */
  #checkLimits(bytes: number): void {
    const { node } = this.#target;
    const { callsPerPeerMax, callBytesMax, openCallBytesMax, smallCallBytesMax } =
      this.#tools.settings;

    if (this.#count >= callsPerPeerMax) {
      throw tooManyCalls(node, `${callsPerPeerMax} open calls`);
    }
    if (bytes > callBytesMax) {
      throw new BrokerError('body_too_large', {
        detail: `A call between nodes has at most ${callBytesMax} bytes.`,
      });
    }
    if (bytes > smallCallBytesMax && this.#bytes >= openCallBytesMax) {
      throw tooManyCalls(node, `${openCallBytesMax} bytes of open calls`);
    }
  }

  /**
   * Sends a request as a gRPC call of its own, which costs several times as much CPU time. A peer
   * gets its calls in this way until it has accepted the call stream.
   */
  #askAlone(
    client: Client,
    request: Buffer,
    timeoutMs: number,
    isCancellable: boolean,
  ): PendingPeerCall {
    const { identity, clock } = this.#tools;
    const introduction = identityMetadata(identity, this.#target.node);
    const options = { deadline: clock.machineNow() + timeoutMs };
    const { promise: response, resolve, reject } = Promise.withResolvers<Buffer>();
    const settle: Settle = (error, bytes) =>
      error === null ? resolve(bytes!) : reject(this.#errorOf(error));

    if (!isCancellable) {
      const { path } = peerService.ask;
      const call = client.makeUnaryRequest(
        path,
        passThrough,
        passThrough,
        request,
        introduction,
        options,
        settle,
      );
      return { response, withdraw: () => {}, cancel: () => call.cancel() };
    }

    const { path } = peerService.askWhileWanted;
    const call = client.makeClientStreamRequest(
      path,
      passThrough,
      passThrough,
      introduction,
      options,
      settle,
    );
    // `settle` gets the same error.
    call.on('error', () => {});
    call.write(request);
    return { response, withdraw: () => call.end(), cancel: () => call.cancel() };
  }

  /** Waits for the response to a call. After `signal` has aborted, it waits only briefly. */
  async #responseOf(call: PendingPeerCall, signal: AbortSignal | undefined): Promise<Uint8Array> {
    const { after, settings } = this.#tools;
    let stopTimer = () => {};
    // Cancelling at once would lose the messages that the peer has leased meanwhile.
    const withdraw = () => {
      call.withdraw();
      stopTimer = after(settings.lateResponseMs, call.cancel);
    };

    if (signal?.aborted) {
      withdraw();
    } else {
      signal?.addEventListener('abort', withdraw, { once: true });
    }

    this.#underWay.add(call);
    try {
      return await call.response;
    } finally {
      this.#underWay.delete(call);
      stopTimer();
      signal?.removeEventListener('abort', withdraw);
    }
  }

  #valueOf(bytes: Uint8Array): PeerResponse {
    try {
      const response = decodeResponse(bytes);
      if ('error' in response) {
        throw response.error;
      }
      return response.value;
    } catch (error) {
      if (!(error instanceof Malformed)) {
        throw error;
      }
      throw new PeerUnreachable(this.#target.node, true, error);
    }
  }

  #errorOf(error: ServiceError): Error {
    const { node } = this.#target;
    const refusal = refusalIn(error);
    if (refusal === undefined) {
      return new PeerUnreachable(node, !isStreamRefused(error), error);
    }
    if (refusal.reason === 'too_many_calls') {
      return tooManyCalls(node, `${this.#tools.settings.callsPerPeerMax} open calls`);
    }
    this.#refused(refusal);
    return new PeerUnreachable(node, false, refusal);
  }
}

/**
 * Whether a stopping server refused the HTTP/2 stream. The call was then not processed (RFC 9113,
 * section 8.7).
 */
function isStreamRefused({ code, details }: ServiceError): boolean {
  return (
    code === status.UNAVAILABLE && /Stream refused by server|NGHTTP2_REFUSED_STREAM/.test(details)
  );
}

/**
 * Returns the timeout of a call to another node. A long-poll's includes its wait time. A read that
 * ends when its client leaves (`isCancellable`) gets as much time as that client may wait.
 */
function timeoutOf(
  call: PeerCall,
  { callMs, readMs, receiveMarginMs }: PeerSettings,
  isCancellable: boolean,
): number {
  if (call.type === 'query' && call.query.type === 'ends') {
    return call.query.waitMs + callMs;
  }
  if (call.type === 'query' && isCancellable) {
    return readMs;
  }
  if (call.type === 'request' && call.input.type === 'receive') {
    return call.input.waitMs + receiveMarginMs;
  }
  return callMs;
}

/**
 * Fetches a partition's snapshot from another node over its own connection, so no other traffic
 * waits behind it.
 */
export async function* fetchSnapshot(
  target: PeerTarget,
  partition: number,
  abandoned: AbortSignal,
  tools: LinkDependencies,
): AsyncGenerator<SnapshotChunk> {
  const { node } = target;
  const channel = new PeerChannel(target, { ...tools, settings: snapshotSettings(tools.settings) });
  using _closing = addAbortListener(abandoned, () => channel.close());

  try {
    if (abandoned.aborted) {
      throw new PeerUnreachable(node, false);
    }

    const client = await channel.connect();
    const request = asBuffer(SnapshotRequest.encode({ partition }).finish());
    const introduction = identityMetadata(tools.identity, node);
    const call = client.makeServerStreamRequest(
      peerService.snapshot.path,
      passThrough,
      passThrough,
      request,
      introduction,
    );
    yield* chunksOf(call, abandoned, tools);
  } catch (error) {
    if (error instanceof PeerUnreachable || error instanceof BrokerError) {
      throw error;
    }
    throw new PeerUnreachable(node, true, error);
  } finally {
    channel.close();
  }
}

type SnapshotStream = ClientReadableStream<Buffer>;

async function* chunksOf(
  call: SnapshotStream,
  abandoned: AbortSignal,
  tools: LinkDependencies,
): AsyncGenerator<SnapshotChunk> {
  const { after, settings } = tools;
  const cancel = () => call.cancel();
  using _cancelling = addAbortListener(abandoned, cancel);

  // The iterator misses an error that arrives together with the last buffered data.
  const { promise: over, resolve, reject } = Promise.withResolvers<void>();
  over.catch(() => {});
  call.on('error', (error: ServiceError) => reject(error));
  call.on('status', () => resolve());

  const joiner = new PartJoiner(settings.snapshotPieceBytesMax);
  const decoder = new ChunkDecoder();
  const parts: AsyncIterator<Buffer> = call[Symbol.asyncIterator]();
  try {
    for (;;) {
      const stopTimer = after(settings.snapshotIdleMs, cancel);
      const next = await parts.next().finally(stopTimer);
      if (next.done) {
        break;
      }

      const { bytes, isLast } = decodeOrThrow(() => Part.decode(next.value));
      const piece = joiner.add(bytes, isLast);
      const chunk = piece && decoder.decode(piece);
      if (chunk !== undefined) {
        yield chunk;
      }
    }
    await over;
  } finally {
    call.cancel();
  }
}
