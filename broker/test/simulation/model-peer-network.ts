import { sumOf } from '../../../proto/shared/sum.ts';
import { BrokerError } from '../../core/broker-error.ts';
import type { PeerMessage } from '../../core/cluster/replica/peer-message.ts';
import { batchBytesOf } from '../../core/log/columnar-entry-batch.ts';
import type { Vitals } from '../../peers/frame-codec.ts';
import { peerSettings, withLongerPeerTimers } from '../../peers/peer-settings.ts';
import {
  type PeerCall,
  type PeerHandlers,
  type PeerNetwork,
  type PeerResponse,
  PeerUnreachable,
  type PeerVitals,
} from '../../runtime/membership/peer-network-types.ts';
import type { SnapshotChunk } from '../../runtime/store/snapshot.ts';
import type { ModelNetwork } from '../replication/model-network.ts';
import { copyOf } from '../rig/copy-of.ts';
import { LinkSpeeds } from './failures/link-speeds.ts';
import type { ProcessTime } from './process-time.ts';
import type { Random } from './random.ts';

export interface StreamMessage {
  readonly partition: number;
  readonly message: PeerMessage;
  /** The id of the sender's history. The real network compares it in the handshake. */
  readonly history?: string;
}

export interface CallFaults {
  /** Longest time until a caller notices an unreachable peer. */
  readonly unreachableMs: number;
  /** Probability that a snapshot breaks off at a chunk. */
  readonly brokenSnapshot: number;
}

/** Returns a process's clocks and free disk space. Only a whole node has a `reach`. */
type SayVitals = () => Omit<Vitals, 'reach' | 'health'> & { reach?: Vitals['reach'] | undefined };

/** One process on the network. */
interface Socket {
  readonly node: string;
  readonly process: ProcessTime;
  readonly end: PeerHandlers;
  readonly say: SayVitals;
  readonly history: () => string;
  /** The peers that the process knows. */
  known: ReadonlySet<string>;
  timerFactor?: number;
  /** Pending incoming calls: the caller, and a function that fails the call. */
  readonly asked: Map<AbortController, { readonly from: string; readonly gone: () => void }>;
}

type Caller = Pick<Socket, 'node' | 'process' | 'history'>;

/** Simulates all traffic between nodes: replication streams, calls and snapshots. */
export class ModelPeerNetwork {
  readonly streams: ModelNetwork<StreamMessage>;
  readonly #random: Random;
  readonly #faults: CallFaults;
  readonly #count: (fault: string) => void;
  readonly #sockets = new Map<string, Socket>();
  /** The function that ends a running snapshot at its sender → the receiving node. */
  readonly #snapshots = new Map<() => void, string>();
  /** The nodes that refuse calls, while their replication streams go on. */
  readonly closedPorts = new Set<string>();
  readonly speeds = new LinkSpeeds();
  isHealed = false;

  constructor(
    streams: ModelNetwork<StreamMessage>,
    random: Random,
    faults: CallFaults,
    count: (fault: string) => void = () => {},
  ) {
    this.streams = streams;
    this.#random = random;
    this.#faults = faults;
    this.#count = count;
  }

  /** Returns the network interface for one process. */
  connect(
    node: string,
    process: ProcessTime,
    say: SayVitals = () => ({
      clock: process.now,
      machineClock: process.now,
      freeBytes: undefined,
    }),
    history = () => '',
  ): PeerNetwork {
    const caller = { node, process, history };
    const mine = () => {
      const socket = this.#sockets.get(node);
      return socket?.process === process ? socket : undefined;
    };
    const vitals = () => this.#vitalsFor(mine());
    return {
      get vitals() {
        return vitals();
      },
      open: (end) => this.#open({ ...caller, end, say, known: new Set(), asked: new Map() }),
      close: async () => {
        if (mine() !== undefined) {
          this.leave(node, true);
        }
      },
      setTimerFactor: (factor) => {
        const socket = mine();
        if (socket !== undefined) {
          socket.timerFactor = factor;
        }
      },
      know: (nodes) => {
        const socket = mine();
        if (socket !== undefined) {
          this.#know(socket, new Set(nodes.keys()));
        }
      },
      send: (to, partition, message) => {
        if (mine()?.known.has(to)) {
          this.#send(caller, to, { partition, message: copyOf(message), history: history() });
        }
      },
      call: (to, call, signal) => this.#call(caller, to, copyOf(call), signal),
      snapshot: (from, partition) => this.#snapshot(caller, from, partition),
    };
  }

  /** Removes a dead process. Its peers notice after a delay, or never. */
  leave(node: string, isNoticed: boolean): void {
    const socket = this.#sockets.get(node);
    this.#sockets.delete(node);
    this.streams.leave(node, isNoticed);
    for (const { gone } of socket?.asked.values() ?? []) {
      gone();
    }
    for (const { asked } of this.#sockets.values()) {
      for (const [controller, { from }] of asked) {
        if (from === node) {
          controller.abort();
        }
      }
    }
    for (const [end, receiver] of this.#snapshots) {
      if (receiver === node) {
        end();
      }
    }
  }

  #send({ node, process }: Caller, to: string, sent: StreamMessage): void {
    const { message } = sent;
    const bytes = message.type === 'append' ? sumOf(message.append.batches, batchBytesOf) : 0;
    const delayMs = this.speeds.delayMs(to, bytes, process.now);

    if (delayMs === 0) {
      this.streams.send(node, to, sent);
    } else {
      process.plan(delayMs, () => this.streams.send(node, to, sent));
    }
  }

  #open(socket: Socket): void {
    const { node, process, end } = socket;
    this.#sockets.set(node, socket);
    this.streams.join(node, {
      receive: (from, { partition, message, history = '' }) =>
        process.when(
          () => history === socket.history() && end.receive(from, partition, copyOf(message)),
        ),
      connected: (other) => process.when(() => socket.known.has(other) && end.connected(other)),
      disconnected: (other) =>
        process.when(() => socket.known.has(other) && end.disconnected(other)),
    });
    // Only whole nodes need heartbeats. A test of the network alone runs until no event is left.
    if (socket.say().reach !== undefined) {
      this.#missHeartbeats(socket, new Map());
    }
  }

  /**
   * Ends the stream to each peer that has been silent for a while, and opens it again when the peer
   * is back.
   */
  #missHeartbeats(socket: Socket, missed: Map<string, number>): void {
    const { heartbeatMs, missedHeartbeatsMax } = withLongerPeerTimers(
      peerSettings,
      socket.timerFactor ?? 1,
    );
    if (this.#sockets.get(socket.node) !== socket) {
      return;
    }
    for (const other of new Set([...socket.known, ...missed.keys()])) {
      if (other === socket.node) {
        continue;
      }
      const before = missed.get(other) ?? 0;
      const isNoticed = this.#receivesFrom(socket, other);
      missed.set(other, isNoticed ? 0 : before + 1);
      if (isNoticed && before > missedHeartbeatsMax) {
        socket.end.connected(other);
      }
      if (!isNoticed && before === missedHeartbeatsMax) {
        socket.end.disconnected(other);
      }
    }
    socket.process.plan(heartbeatMs, () => this.#missHeartbeats(socket, missed));
  }

  /**
   * Whether the heartbeats of `other` arrive. A stream needs both directions, and two nodes that
   * know each other.
   */
  #receivesFrom({ node, known }: Socket, other: string): boolean {
    const peer = this.#sockets.get(other);
    if (peer === undefined || other === node || peer.process.isSilent) {
      return false;
    }
    return known.has(other) && peer.known.has(node) && this.streams.isReachable(other, node);
  }

  /**
   * Returns the peers' current vitals directly. Simulating each heartbeat would cost too many
   * events.
   */
  #vitalsFor(socket: Socket | undefined): ReadonlyMap<string, PeerVitals> {
    const vitals = new Map<string, PeerVitals>();
    for (const other of socket?.known ?? []) {
      if (!this.#receivesFrom(socket!, other)) {
        continue;
      }
      const { clock, machineClock, isConfirmed, isDisputed, freeBytes, reach, pace } = this.#sockets
        .get(other)!
        .say();
      const received = {
        heardAt: socket!.process.now,
        isCallable: !this.closedPorts.has(other),
        reach: reach ?? { catalogEnd: 0, heard: [], uncallable: [] },
        health: { runningMs: 0, problems: [] },
        pace,
      };
      vitals.set(other, { clock, machineClock, isConfirmed, isDisputed, freeBytes, ...received });
    }
    return vitals;
  }

  /** Updates the known peers and connects to new ones. */
  #know(socket: Socket, known: ReadonlySet<string>): void {
    const added = [...known].filter((node) => node !== socket.node && !socket.known.has(node));
    socket.known = known;
    for (const other of added) {
      const arrived = () => {
        if (this.#sockets.has(other)) {
          socket.process.when(() => socket.end.connected(other));
        }
      };
      this.streams.carry(other, socket.node, arrived, () => {});
    }
  }

  #call(caller: Caller, to: string, call: PeerCall, signal?: AbortSignal): Promise<PeerResponse> {
    const atCallee = new AbortController();
    signal?.addEventListener('abort', () => {
      this.streams.carry(
        caller.node,
        to,
        () => atCallee.abort(),
        () => {},
      );
    });
    return this.#exchange(
      caller,
      to,
      (end) => end.answer(caller.node, call, atCallee.signal),
      atCallee,
    );
  }

  async *#snapshot(caller: Caller, from: string, partition: number): AsyncGenerator<SnapshotChunk> {
    const sender = this.#sockets.get(from);
    let chunks: AsyncIterator<SnapshotChunk> | undefined;
    const next = (end: PeerHandlers) => {
      chunks ??= end.snapshot(partition, caller.node)[Symbol.asyncIterator]();
      return chunks.next();
    };
    // Ending the iterator lets the sender release the snapshot.
    const giveUp = () => {
      this.#snapshots.delete(giveUp);
      chunks?.return?.().catch(() => undefined);
    };
    this.#snapshots.set(giveUp, caller.node);

    try {
      for (;;) {
        if (!this.isHealed && this.#random.chance(this.#faults.brokenSnapshot)) {
          this.#count('snapshot broken off');
          throw new PeerUnreachable(from, true);
        }
        // A restarted sender does not know this snapshot.
        if (this.#sockets.get(from) !== sender) {
          throw new PeerUnreachable(from, true);
        }
        const result = await this.#exchange(caller, from, next);
        if (result.done) {
          return;
        }

        const rows = result.value.type === 'rows' ? result.value.rows : [];
        const bytes = sumOf(rows, (row) => row.bytes.length);
        const delayMs = this.speeds.delayMs(caller.node, bytes, caller.process.now);
        if (delayMs > 0) {
          await new Promise<void>((resolve) => caller.process.plan(delayMs, resolve));
        }
        yield result.value;
      }
    } finally {
      this.streams.carry(caller.node, from, giveUp, giveUp);
    }
  }

  /** Runs `work` on the other node. The request or the result may be lost. */
  #exchange<T>(
    { node, process, history }: Caller,
    to: string,
    work: (end: PeerHandlers) => Promise<T>,
    controller = new AbortController(),
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      let isOver = false;
      const settle = (settlement: () => void) => {
        if (!isOver) {
          process.when(settlement);
        }
        isOver = true;
      };
      const fail = (mayHaveArrived: boolean) => {
        this.#count(mayHaveArrived ? 'call without an answer' : 'call to nobody');
        process.plan(this.#unreachableMs(), () =>
          settle(() => reject(new PeerUnreachable(to, mayHaveArrived))),
        );
      };
      const gone = () => fail(true);
      const socket = this.#sockets.get(to);
      if (this.closedPorts.has(to)) {
        return fail(false);
      }
      if (
        socket === undefined ||
        socket.history() !== history() ||
        !this.streams.isReachable(node, to)
      ) {
        return fail(false);
      }
      const respond = (settlement: () => void) => {
        if (!socket.asked.delete(controller) || socket.process.isDead) {
          return;
        }
        this.streams.carry(to, node, () => settle(settlement), gone);
      };
      const asked = () => {
        socket.asked.set(controller, { from: node, gone });
        socket.process.when(() => {
          work(socket.end).then(
            (value) => respond(() => resolve(copyOf(value))),
            (error) => respond(() => reject(copyOfError(error))),
          );
        });
      };
      this.streams.carry(node, to, asked, gone);
    });
  }

  #unreachableMs(): number {
    return this.isHealed ? 1 : this.#random.next() * this.#faults.unreachableMs;
  }
}

/** Returns a remote error as the caller sees it. */
function copyOfError(error: unknown): Error {
  if (error instanceof BrokerError) {
    const { code, detail, retryAfterMs } = error;
    return new BrokerError(code, {
      ...(detail === undefined ? {} : { detail }),
      ...(retryAfterMs === undefined ? {} : { retryAfterMs }),
    });
  }
  return new BrokerError('internal', {
    detail: String(error instanceof Error ? (error.stack ?? error) : error),
  });
}
