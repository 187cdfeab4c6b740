import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import {
  Server,
  type ServerDuplexStream,
  type ServerReadableStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  type sendUnaryData,
  status,
} from '@grpc/grpc-js';
import { BrokerError } from '../core/broker-error.ts';
import type { PeerHandlers } from '../runtime/membership/peer-network-types.ts';
import type { After } from '../runtime/time/clock.ts';
import { decodeCall } from './call-codec.ts';
import { CalleeStream } from './callee-stream.ts';
import { Malformed } from './decode-checks.ts';
import { partsOf } from './frame-codec.ts';
import { asBuffer, peerService, raiseWindow, serverOptions } from './grpc-service-definition.ts';
import { formatPeerAddress, type PeerAddress, PeerNetworkError } from './peer-address.ts';
import type { PeerCredentials } from './peer-credentials.ts';
import {
  identifyCaller,
  identityMetadata,
  type PeerCaller,
  type PeerIdentity,
  PeerRefusal,
  sameClusterPredicate,
  tooManyCalls,
  toStatus,
} from './peer-identity.ts';
import { Part, SnapshotRequest } from './peer-messages.ts';
import {
  type BeginStream,
  ReplicationStream,
  type StreamDependencies,
} from './replication-stream.ts';
import { encodeError, encodeResponse } from './response-codec.ts';
import { encodeChunk, encodeSnapshotError } from './snapshot-codec.ts';

export interface PeerServerOwner {
  readonly identity: PeerIdentity;
  readonly end: PeerHandlers;
  /** Whether the coordinator lists this node. */
  isRegistered(node: string): boolean;
  /** Accepts a peer's replication stream by calling `begin`, or throws `PeerRefusal`. */
  opened(from: string, address: string, begin: BeginStream): void;
  /** Called when this node has refused another node's call, for example for a wrong certificate. */
  refused(refusal: PeerRefusal): void;
  /**
   * Reports an unexpected error in handling a peer's call. The peer only gets the error code
   * `internal`.
   */
  failed(from: string, error: unknown): void;
}

export interface PeerServerDependencies extends StreamDependencies {
  readonly after: After;
}

/** The gRPC server for other nodes. It refuses every request until its `open` method is called. */
export class PeerServer {
  readonly #server: Server;
  readonly #tools: PeerServerDependencies;
  /** The pending incoming calls of each peer, kept to limit their number and to abort them. */
  readonly #calls = new Map<string, Set<AbortController>>();
  readonly #callStreams = new Set<CalleeStream>();
  /** The running snapshot transfers, each with the name of the node that receives it. */
  readonly #snapshots = new Map<SnapshotCall, string>();
  /**
   * Accepts TCP connections for the gRPC server, to limit their number and to close the ones that
   * make no call in time. gRPC does neither, so a client without a certificate could use up the
   * node's file descriptors.
   */
  readonly #tcp = createServer({ noDelay: true });
  /**
   * Accepted connections that have made no gRPC call yet, by remote address. A timer closes each.
   */
  readonly #unused = new Map<string, { readonly socket: Socket; readonly stopTimer: () => void }>();
  #owner: PeerServerOwner | undefined;
  #isClosed = false;

  constructor(tools: PeerServerDependencies, credentials: PeerCredentials) {
    this.#tools = tools;
    this.#server = new Server(serverOptions(tools.settings));
    raiseWindow(this.#server);

    this.#server.addService(peerService, {
      exchange: (call: ServerDuplexStream<Buffer, Buffer>) => this.#exchange(call),
      calls: (call: ServerDuplexStream<Buffer, Buffer>) => this.#serveCalls(call),
      ask: (call: ServerUnaryCall<Buffer, Buffer>, respond: sendUnaryData<Buffer>) =>
        this.#handleCall(call, call.request, respond, (abort) => call.on('cancelled', abort)),
      askWhileWanted: (
        call: ServerReadableStream<Buffer, Buffer>,
        respond: sendUnaryData<Buffer>,
      ) => {
        call.on('error', () => {});
        call.once('data', (bytes: Buffer) => {
          this.#handleCall(call, bytes, respond, (abort) =>
            call.on('cancelled', abort).on('end', abort),
          );
        });
      },
      snapshot: (call: SnapshotCall) => {
        void this.#snapshot(call);
      },
    });

    const connections = this.#server.createConnectionInjector(credentials.server);
    this.#tcp.maxConnections = tools.settings.connectionsMax;
    // Accepting fails when file descriptors run out. The peer retries.
    this.#tcp.on('error', () => {});
    this.#tcp.on('connection', (socket) => {
      const peer = `${socket.remoteAddress}:${socket.remotePort}`;
      this.#unused.set(peer, {
        socket,
        stopTimer: tools.after(tools.settings.introductionMs, () => socket.destroy()),
      });
      socket.once('close', () => this.#markUsed(peer));
      connections.injectConnection(socket);
    });
  }

  /**
   * Starts listening for other nodes, and resolves with the bound TCP port. Rejects with
   * `PeerNetworkError`.
   */
  async listen(address: PeerAddress): Promise<number> {
    try {
      await once(this.#tcp.listen(address), 'listening');
      return (this.#tcp.address() as AddressInfo).port;
    } catch (cause) {
      const isTaken = (cause as NodeJS.ErrnoException).code === 'EADDRINUSE';
      const why = isTaken ? 'another process listens there' : (cause as Error).message;
      const reason = isTaken ? 'address_in_use' : 'address_unavailable';
      const text = `This node cannot listen at ${formatPeerAddress(address)} for other nodes: ${why}.`;
      throw new PeerNetworkError(reason, text, { cause });
    }
  }

  open(owner: PeerServerOwner): void {
    this.#owner = owner;
  }

  /** Aborts the open calls of a peer whose connection is lost. */
  abandon(from: string): void {
    for (const controller of this.#calls.get(from) ?? []) {
      controller.abort();
    }
  }

  /**
   * Stops the gRPC server: refuses new calls, briefly lets finished responses go out, then closes
   * all connections.
   */
  async close(): Promise<void> {
    for (const from of this.#calls.keys()) {
      this.abandon(from);
    }

    this.#isClosed = true;
    for (const stream of this.#callStreams) {
      stream.finish();
    }

    this.#tcp.close();
    for (const { socket } of this.#unused.values()) {
      socket.destroy();
    }

    const { after, settings } = this.#tools;
    const { promise, resolve } = Promise.withResolvers<void>();
    const stopTimer = after(settings.partingMs, resolve);
    this.#server.tryShutdown(() => resolve());
    await promise.finally(stopTimer);
    this.#server.forceShutdown();
  }

  /**
   * Cancels the timer that closes a new connection unless a gRPC call arrives. `peer` is its remote
   * `address:port`.
   */
  #markUsed(peer: string): void {
    // With TLS, a call proves that the client has a certificate.
    this.#unused.get(peer)?.stopTimer();
    this.#unused.delete(peer);
  }

  /** Authenticates the calling node, and returns its name and address. Throws `PeerRefusal`. */
  #admit(caller: PeerCaller): ReturnType<typeof identifyCaller> {
    if (this.#unused.size > 0) {
      this.#markUsed(caller.getPeer());
    }

    if (this.#owner === undefined || this.#isClosed) {
      throw new PeerRefusal('not_ready', 'The node is not ready yet, or does not run any more.');
    }
    return identifyCaller(caller, this.#owner.identity);
  }

  /**
   * Returns the gRPC status that ends a failed call. A `PeerRefusal` is also reported for this
   * node's log.
   */
  #refuse(error: unknown) {
    if (!(error instanceof PeerRefusal)) {
      return { code: status.INTERNAL, details: (error as Error).message };
    }
    this.#owner?.refused(error);
    return toStatus(error);
  }

  #exchange(call: ServerDuplexStream<Buffer, Buffer>): void {
    // An `error` event without a listener would end the process.
    call.on('error', () => {});
    const close = () => {
      if (!call.cancelled) {
        call.emit('error', { code: status.ABORTED, details: 'The stream is over.' });
      }
    };

    try {
      const { from, address } = this.#admit(call);
      this.#owner!.opened(from, address, (owner) => {
        call.sendMetadata(identityMetadata(this.#owner!.identity, from));
        const stream = new ReplicationStream(
          { write: call.write.bind(call), close },
          owner,
          this.#tools,
        );
        call.on('data', (bytes: Buffer) => stream.take(bytes));
        call.on('end', () => stream.end('broken', 'The other node ended it.'));
        call.on('cancelled', () => stream.end('broken', 'The connection is lost.'));
        return stream;
      });
    } catch (error) {
      call.emit('error', this.#refuse(error));
    }
  }

  #serveCalls(call: ServerDuplexStream<Buffer, Buffer>): void {
    call.on('error', () => {});
    try {
      const { from } = this.#admit(call);
      const { identity } = this.#owner!;
      call.sendMetadata(identityMetadata(identity, from));

      const stream = new CalleeStream(
        call,
        {
          isAdmitted: sameClusterPredicate(identity),
          handle: (request, controller) => this.#handleStreamCall(from, request, controller),
        },
        this.#tools.settings,
      );
      this.#callStreams.add(stream);
      call.on('cancelled', () => this.#callStreams.delete(stream));
    } catch (error) {
      call.emit('error', this.#refuse(error));
    }
  }

  /** Runs a call of a call stream. A refusal is its response, because the other calls go on. */
  #handleStreamCall(
    from: string,
    bytes: Uint8Array,
    controller: AbortController,
  ): Promise<Uint8Array> {
    try {
      return this.#run(from, bytes, controller);
    } catch (refusal) {
      this.#refuse(refusal);
      const limit = `${this.#tools.settings.callsPerPeerMax} open calls`;
      return Promise.resolve(encodeError(tooManyCalls(this.#owner!.identity.node, limit)));
    }
  }

  /** Handles a call that has a gRPC call of its own. */
  #handleCall(
    caller: PeerCaller,
    bytes: Buffer,
    response: sendUnaryData<Buffer>,
    onEnd: (abort: () => void) => void,
  ): void {
    try {
      const { from } = this.#admit(caller);
      const controller = new AbortController();

      this.#run(from, bytes, controller).then((encoded) => response(null, asBuffer(encoded)));
      onEnd(() => {
        if (this.#calls.get(from)?.has(controller)) {
          controller.abort();
        }
      });
    } catch (error) {
      response(this.#refuse(error));
    }
  }

  /** Runs a call, and counts it as open meanwhile. Throws `PeerRefusal` if too many are open. */
  #run(from: string, bytes: Uint8Array, controller: AbortController): Promise<Uint8Array> {
    const open = this.#openCallsOf(from).add(controller);
    const response = this.#encodedResponse(from, bytes, controller.signal);
    return response.finally(() => open.delete(controller));
  }

  /**
   * Returns the abort controllers of the pending calls from node `from`. Throws `PeerRefusal` at
   * their limit.
   */
  #openCallsOf(from: string): Set<AbortController> {
    const { peersMax, callsPerPeerMax } = this.#tools.settings;
    const calls = this.#calls;
    if (!calls.has(from) && calls.size >= peersMax) {
      for (const [peer, { size }] of calls) {
        if (size === 0) {
          calls.delete(peer);
        }
      }
      if (calls.size >= peersMax && !this.#owner?.isRegistered(from)) {
        throw new PeerRefusal('too_many_calls', `More than ${peersMax} nodes ask at once.`);
      }
    }

    const open = calls.getOrInsertComputed(from, () => new Set());
    if (open.size < callsPerPeerMax) {
      return open;
    }
    throw new PeerRefusal(
      'too_many_calls',
      `Node ${from} has more than ${callsPerPeerMax} open calls.`,
    );
  }

  async #encodedResponse(
    from: string,
    bytes: Uint8Array,
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    try {
      const call = decodeCall(bytes);
      const response = await this.#owner!.end.answer(from, call, signal);

      const encoded = encodeResponse(response, call.type === 'request');
      if (encoded.length <= this.#tools.settings.callBytesMax) {
        return encoded;
      }
      const detail = `The response of the other node is too large: ${encoded.length} bytes.`;
      return encodeError(new BrokerError('limit_reached', { detail }));
    } catch (error) {
      return encodeError(this.#errorFor(from, error, 'The node that was asked failed.'));
    }
  }

  /**
   * Returns the error to send to node `from`. An unexpected error is logged here, and sent as
   * `internal`.
   */
  #errorFor(from: string, error: unknown, text: string): BrokerError {
    if (error instanceof BrokerError) {
      return error;
    }
    this.#owner!.failed(from, error);
    const detail = error instanceof Malformed ? `The call cannot be read: ${error.message}` : text;
    return new BrokerError('internal', { detail });
  }

  async #snapshot(call: SnapshotCall): Promise<void> {
    call.on('error', () => {});
    try {
      const { from } = this.#admit(call);

      const { snapshotsPerPeerMax } = this.#tools.settings;
      const running = [...this.#snapshots.values()].filter((node) => node === from).length;
      if (running >= snapshotsPerPeerMax) {
        throw new PeerRefusal(
          'too_many_calls',
          `Node ${from} reads ${snapshotsPerPeerMax} snapshots already.`,
        );
      }

      this.#snapshots.set(call, from);
      const { partition } = SnapshotRequest.decode(call.request);
      await this.#sendSnapshot(call, from, partition);
    } catch (error) {
      call.emit('error', this.#refuse(error));
    } finally {
      this.#snapshots.delete(call);
    }
  }

  /**
   * Streams a partition's snapshot to another node, with backpressure. Stops when that node
   * cancels.
   */
  async #sendSnapshot(call: SnapshotCall, from: string, partition: number): Promise<void> {
    const gone = new Promise<void>((resolve) => call.once('cancelled', () => resolve()));
    const drained = () => new Promise((resolve) => call.once('drain', resolve));
    const send = async (piece: Uint8Array) => {
      for (const part of partsOf(piece, this.#tools.settings.pieceBytesMax)) {
        if (call.cancelled) {
          return;
        }
        if (!call.write(asBuffer(Part.encode(part).finish()))) {
          await Promise.race([drained(), gone]);
        }
      }
    };

    const chunks = this.#owner!.end.snapshot(partition, from);
    try {
      for await (const chunk of chunks) {
        for (const piece of encodeChunk(chunk)) {
          await send(piece);
        }
        if (call.cancelled) {
          return;
        }
      }
    } catch (error) {
      const failure = this.#errorFor(from, error, 'The node that sends the snapshot failed.');
      await send(encodeSnapshotError(failure));
    }
    call.end();
  }
}

type SnapshotCall = ServerWritableStream<Buffer, Buffer>;
