import {
  Metadata,
  Server,
  type ServerDuplexStream,
  type ServerReadableStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  type sendUnaryData,
  status,
} from '@grpc/grpc-js';
import { Part, SnapshotRequest } from '../../proto/peer-messages.ts';
import type { PeerEnd } from '../cluster/peer-network.ts';
import { BrokerError } from '../core/broker-error.ts';
import type { SnapshotChunk } from '../runtime/store/snapshot.ts';
import type { After } from '../runtime/time/clock.ts';
import { decodeCall, encodeAnswer, encodeError } from './call-codec.ts';
import { ConnectionGate } from './connection-gate.ts';
import { decoded, Malformed } from './malformed.ts';
import { formatPeerAddress, type PeerAddress, PeerNetworkError } from './peer-address.ts';
import type { PeerCredentials } from './peer-credentials.ts';
import { type Caller, identify, introduce, type PeerIdentity, PeerRefusal, toStatus } from './peer-identity.ts';
import { asBuffer, peerService, raiseWindow, serverOptions } from './peer-service.ts';
import { type BeginStream, PeerStream, type StreamOwner, type StreamTools } from './peer-stream.ts';
import { encodeChunk, encodeGivenUp } from './snapshot-codec.ts';

export interface PeerServerOwner {
  /** Accepts a peer's replication stream by calling `begin`, or throws `PeerRefusal`. */
  opened(from: string, address: string, begin: BeginStream): void;
  /** Called when this node has refused another node's call, for example for a wrong certificate. */
  refused(refusal: PeerRefusal): void;
  /** Reports an unexpected error in answering a peer. The peer only gets the error code `internal`. */
  failed(from: string, error: unknown): void;
}

export interface PeerServerTools extends StreamTools {
  readonly after: After;
}

/** The gRPC server for other nodes. It refuses every request until its `open` method is called. */
export class PeerServer {
  readonly #server: Server;
  readonly #tools: PeerServerTools;
  /** The unanswered incoming calls of each peer, kept to limit their number and to abort them. */
  readonly #calls = new Map<string, Set<AbortController>>();
  readonly #snapshots = new Map<string, number>();
  #identity: PeerIdentity | undefined;
  #owner: PeerServerOwner | undefined;
  #end: PeerEnd | undefined;
  #gate: ConnectionGate | undefined;

  constructor(tools: PeerServerTools) {
    this.#tools = tools;
    this.#server = new Server(serverOptions(tools.settings));
    raiseWindow(this.#server);
    this.#server.addService(peerService, {
      exchange: (call: ServerDuplexStream<Buffer, Buffer>) => this.#exchange(call),
      ask: (call: ServerUnaryCall<Buffer, Buffer>, answer: sendUnaryData<Buffer>) =>
        this.#answer(call, call.request, answer, (abort) => call.on('cancelled', abort)),
      askWhileWanted: (call: ServerReadableStream<Buffer, Buffer>, answer: sendUnaryData<Buffer>) =>
        this.#askWhileWanted(call, answer),
      snapshot: (call: SnapshotCall) => void this.#snapshot(call),
    });
  }

  /** Starts listening for other nodes, and resolves with the bound TCP port. Rejects with `PeerNetworkError`. */
  async listen(address: PeerAddress, credentials: PeerCredentials): Promise<number> {
    const { settings, after } = this.#tools;
    const connections = this.#server.createConnectionInjector(credentials.server);
    this.#gate = new ConnectionGate(settings, after, (socket) => connections.injectConnection(socket));
    try {
      return await this.#gate.listen(address);
    } catch (cause) {
      const isTaken = (cause as NodeJS.ErrnoException).code === 'EADDRINUSE';
      const why = isTaken ? 'another process listens there' : (cause as Error).message;
      const reason = isTaken ? 'address_in_use' : 'address_unavailable';
      const text = `This node cannot listen at ${formatPeerAddress(address)} for other nodes: ${why}.`;
      throw new PeerNetworkError(reason, text, { cause });
    }
  }

  open(identity: PeerIdentity, end: PeerEnd, owner: PeerServerOwner): void {
    this.#identity = identity;
    this.#owner = owner;
    this.#end = end;
  }

  /** Aborts the open calls of a peer whose connection is lost. */
  abandon(from: string): void {
    for (const controller of this.#calls.get(from) ?? []) controller.abort();
  }

  /** Stops the gRPC server: refuses new calls, briefly lets finished answers go out, then closes all connections. */
  async close(): Promise<void> {
    for (const from of this.#calls.keys()) this.abandon(from);
    this.#end = undefined;
    this.#gate?.close();
    const { after, settings } = this.#tools;
    const { promise, resolve } = Promise.withResolvers<void>();
    const stopTimer = after(settings.partingMs, resolve);
    this.#server.tryShutdown(() => resolve());
    await promise.finally(stopTimer);
    this.#server.forceShutdown();
  }

  /** Authenticates the calling node and runs `work`. A `PeerRefusal` is reported and rethrown. */
  #admit<T>(caller: Caller, work: (from: string, address: string) => T): T {
    if (this.#gate?.hasUnused) this.#gate.markUsed(caller.getPeer());
    const identity = this.#identity;
    if (identity === undefined || this.#end === undefined) {
      throw new PeerRefusal('not_ready', 'The node is not ready yet, or does not run any more.');
    }
    try {
      const { from, address } = identify(caller, identity);
      return work(from, address);
    } catch (error) {
      if (error instanceof PeerRefusal) this.#owner!.refused(error);
      throw error;
    }
  }

  #exchange(call: ServerDuplexStream<Buffer, Buffer>): void {
    // An `error` event without a listener would end the process.
    call.on('error', () => {});
    try {
      this.#admit(call, (from, address) => {
        this.#owner!.opened(from, address, (owner) => {
          call.sendMetadata(introduce(this.#identity!, from));
          return this.#streamOn(call, owner);
        });
      });
    } catch (error) {
      call.emit('error', statusOf(error));
    }
  }

  #streamOn(call: ServerDuplexStream<Buffer, Buffer>, owner: StreamOwner): PeerStream {
    const wire = {
      write: (bytes: Uint8Array, taken: () => void) => void call.write(asBuffer(bytes), taken),
      close: () => {
        if (!call.cancelled) call.emit('error', { code: status.ABORTED, details: 'The stream is over.' });
      },
    };
    const stream = new PeerStream(wire, owner, this.#tools);
    call.on('data', (bytes: Buffer) => stream.take(bytes));
    call.on('end', () => stream.end('broken', 'The other node ended it.'));
    call.on('cancelled', () => stream.end('broken', 'The connection is lost.'));
    return stream;
  }

  #askWhileWanted(call: ServerReadableStream<Buffer, Buffer>, answer: sendUnaryData<Buffer>): void {
    call.on('error', () => {});
    call.once('data', (bytes: Buffer) => {
      this.#answer(call, bytes, answer, (abort) => call.on('cancelled', abort).on('end', abort));
    });
  }

  #answer(caller: Caller, bytes: Buffer, answer: sendUnaryData<Buffer>, onEnd: (abort: () => void) => void): void {
    try {
      this.#admit(caller, (from) => {
        const controller = new AbortController();
        const open = this.#openCallsOf(from).add(controller);
        this.#encodedAnswer(from, bytes, controller.signal)
          .finally(() => open.delete(controller))
          .then((encoded) => answer(null, asBuffer(encoded)));
        onEnd(() => {
          if (open.has(controller)) controller.abort();
        });
      });
    } catch (error) {
      answer(statusOf(error));
    }
  }

  /** Returns the abort controllers of the unanswered calls from node `from`. Throws `PeerRefusal` at their limit. */
  #openCallsOf(from: string): Set<AbortController> {
    const { peersMax, callsPerPeerMax } = this.#tools.settings;
    const calls = this.#calls;
    if (!calls.has(from) && calls.size >= peersMax) {
      for (const [peer, { size }] of calls) if (size === 0) calls.delete(peer);
      if (calls.size >= peersMax) throw new PeerRefusal('too_many_calls', `More than ${peersMax} nodes ask at once.`);
    }
    if (!calls.has(from)) calls.set(from, new Set());
    const open = calls.get(from)!;
    if (open.size < callsPerPeerMax) return open;
    throw new PeerRefusal('too_many_calls', `Node ${from} has more than ${callsPerPeerMax} open calls.`);
  }

  async #encodedAnswer(from: string, bytes: Uint8Array, signal: AbortSignal): Promise<Uint8Array> {
    try {
      const call = decodeCall(bytes);
      const encoded = encodeAnswer(await this.#end!.answer(from, call, signal), call.type === 'request');
      return encoded.length <= this.#tools.settings.callBytesMax ? encoded : encodeError(tooLarge(encoded.length));
    } catch (error) {
      if (error instanceof BrokerError) return encodeError(error);
      this.#owner!.failed(from, error);
      const detail =
        error instanceof Malformed ? `The call cannot be read: ${error.message}` : 'The node that was asked failed.';
      return encodeError(new BrokerError('internal', { detail }));
    }
  }

  async #snapshot(call: SnapshotCall): Promise<void> {
    call.on('error', () => {});
    try {
      await this.#admit(call, (from) => this.#sendSnapshot(call, from));
    } catch (error) {
      call.emit('error', statusOf(error));
    }
  }

  async #sendSnapshot(call: SnapshotCall, from: string): Promise<void> {
    const { snapshotsPerPeerMax, pieceBytesMax } = this.#tools.settings;
    const underWay = this.#snapshots.get(from) ?? 0;
    if (underWay >= snapshotsPerPeerMax) {
      throw new PeerRefusal('too_many_calls', `Node ${from} reads ${snapshotsPerPeerMax} snapshots already.`);
    }
    this.#snapshots.set(from, underWay + 1);
    try {
      const { partition } = decoded(() => SnapshotRequest.decode(call.request));
      await sendSnapshot(call, this.#end!.snapshot(partition), pieceBytesMax, (error) => {
        this.#owner!.failed(from, error);
        return new BrokerError('internal', { detail: 'The node that sends the snapshot failed.' });
      });
    } finally {
      const left = this.#snapshots.get(from)! - 1;
      if (left === 0) this.#snapshots.delete(from);
      else this.#snapshots.set(from, left);
    }
  }
}

function statusOf(error: unknown): ReturnType<typeof toStatus> {
  if (error instanceof PeerRefusal) return toStatus(error);
  const details = error instanceof Error ? error.message : String(error);
  return { code: status.INTERNAL, details, metadata: new Metadata() };
}

type SnapshotCall = ServerWritableStream<Buffer, Buffer>;

/** Streams a partition's snapshot to another node, with backpressure. Stops when that node cancels. */
async function sendSnapshot(
  call: SnapshotCall,
  chunks: AsyncIterable<SnapshotChunk>,
  partBytesMax: number,
  failed: (error: unknown) => BrokerError,
): Promise<void> {
  const gone = new Promise<void>((resolve) => call.once('cancelled', () => resolve()));
  const send = async (piece: Uint8Array) => {
    for (let from = 0; from < piece.length && !call.cancelled; from += partBytesMax) {
      const bytes = piece.subarray(from, from + partBytesMax);
      const part = Part.encode({ bytes, isLast: from + partBytesMax >= piece.length }).finish();
      if (!call.write(asBuffer(part))) await Promise.race([drained(call), gone]);
    }
  };
  try {
    for await (const chunk of chunks) {
      for (const piece of encodeChunk(chunk)) await send(piece);
      if (call.cancelled) return;
    }
  } catch (error) {
    await send(encodeGivenUp(error instanceof BrokerError ? error : failed(error)));
  }
  call.end();
}

function drained(call: SnapshotCall): Promise<void> {
  return new Promise((resolve) => call.once('drain', resolve));
}

function tooLarge(bytes: number): BrokerError {
  return new BrokerError('limit_reached', { detail: `The answer of the other node is too large: ${bytes} bytes.` });
}
