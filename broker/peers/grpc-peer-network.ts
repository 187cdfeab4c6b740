import type { Logger } from 'pino';
import type { PeerConnectivity } from '../core/cluster/connectivity/connectivity-view.ts';
import type { PeerHealth } from '../core/cluster/node-health/stall-and-flap-detector.ts';
import type { PeerMessage } from '../core/cluster/replica/peer-message.ts';
import type { StoreLatency } from '../core/cluster/replica/slow-store-detector.ts';
import {
  type PeerCall,
  type PeerHandlers,
  type PeerNetwork,
  type PeerResponse,
  PeerUnreachable,
  type PeerVitals,
} from '../runtime/membership/peer-network-types.ts';
import type { SnapshotChunk } from '../runtime/store/snapshot.ts';
import { type After, withinTime } from '../runtime/time/clock.ts';
import type { NodeClock } from '../runtime/time/node-clock.ts';
import { FrameCache } from './frame-cache.ts';
import { type LinkDependencies, OutgoingCalls } from './outgoing-calls.ts';
import { formatPeerAddress, PeerNetworkError, parsePeerAddress } from './peer-address.ts';
import { PeerCredentials, type PeerTls } from './peer-credentials.ts';
import { PeerRefusal } from './peer-identity.ts';
import { PeerLink } from './peer-link.ts';
import { PeerServer } from './peer-server.ts';
import { type PeerSettings, peerSettings, withLongerPeerTimers } from './peer-settings.ts';
import type { BeginStream } from './replication-stream.ts';

export interface GrpcPeerOptions {
  readonly node: string;
  /** `HOST:PORT` to listen on. Port 0 picks a free port. */
  readonly listen: string;
  /** The address at which other nodes reach this node, if it differs from the listen address. */
  readonly advertise?: string | undefined;
  /**
   * Certificates for mutual TLS. Without them only loopback addresses are allowed, unless
   * `insecure` is set.
   */
  readonly tls?: PeerTls | undefined;
  readonly insecure?: boolean;
  /** Returns the cluster id. No peer is contacted or accepted while it is undefined. */
  readonly clusterId: () => string | undefined;
  /** Returns the id of the cluster's timeline. Peers of another timeline are refused. */
  readonly timelineId?: () => string;
  /** Free space in this node's store, sent with each heartbeat. */
  readonly freeBytes?: () => number | undefined;
  /** This node's reach, sent with each heartbeat. */
  readonly reach: () => PeerConnectivity;
  /** The speed of this node's store, sent with each heartbeat. */
  readonly pace?: () => StoreLatency | undefined;
  /** This node's problems, sent with each heartbeat. */
  readonly health: () => PeerHealth;
  readonly clock: NodeClock;
  readonly after: After;
  readonly log: Pick<Logger, 'info' | 'warn' | 'error'>;
  readonly settings?: Partial<PeerSettings>;
}

/**
 * How long a starting node waits for a response of the process that is still registered under its
 * name.
 */
const twinMs = 5_000;

/**
 * The network between cluster nodes, over gRPC. Two nodes share one two-way replication stream,
 * opened by the node whose name sorts first, so both directions are up or down together. Remote
 * calls use one more connection in each direction, and so do the pings that test them. Each
 * snapshot transfer has its own connection.
 */
export class GrpcPeerNetwork implements PeerNetwork {
  /** The address at which other nodes reach this node. */
  readonly address: string;
  /**
   * The `HOST:PORT` on which this node listens for other nodes, with the actual port if port 0 was
   * requested.
   */
  readonly listening: string;
  readonly #tools: LinkDependencies;
  readonly #usualSettings: PeerSettings;
  readonly #log: GrpcPeerOptions['log'];
  readonly #server: PeerServer;
  readonly #links = new Map<string, PeerLink>();
  /** Connection problems that have been logged already. */
  readonly #refusals = new Set<string>();
  #known: ReadonlyMap<string, string> = new Map();
  #end: PeerHandlers | undefined;

  /**
   * Starts the gRPC server for other nodes, and resolves when they can connect. Rejects with
   * `PeerNetworkError`.
   */
  static async listen(options: GrpcPeerOptions): Promise<GrpcPeerNetwork> {
    const { node, listen, advertise, tls, insecure = false, clock, freeBytes, reach } = options;
    const settings = { ...peerSettings, ...options.settings };
    const wanted = parsePeerAddress(listen);
    const credentials = new PeerCredentials(node, tls, insecure);
    credentials.allow(wanted.host);
    if (advertise !== undefined) {
      credentials.allow(parsePeerAddress(advertise).host);
    } else if (wanted.host === '0.0.0.0' || wanted.host === '::') {
      // A wildcard host cannot be advertised. Port 0 is fine: the real port is advertised.
      const text = `Other nodes cannot connect to ${wanted.host}: give this node's address with --peer-advertise.`;
      throw new PeerNetworkError('bad_address', text);
    }
    const vitals = () => ({
      ...clock.told,
      freeBytes: freeBytes?.(),
      reach: reach(),
      pace: options.pace?.(),
      health: options.health(),
    });
    const tools = { settings, clock, vitals, after: options.after, frames: new FrameCache() };
    const server = new PeerServer(tools, credentials);
    const port = await server.listen(wanted);
    const listening = formatPeerAddress({ ...wanted, port });
    const address = advertise ?? listening;
    const { clusterId, timelineId } = options;
    const identity = { node, address, clusterId, timelineId, isSecure: credentials.isSecure };
    return new GrpcPeerNetwork(listening, { ...tools, identity, credentials }, server, options.log);
  }

  private constructor(
    listening: string,
    tools: LinkDependencies,
    server: PeerServer,
    log: GrpcPeerOptions['log'],
  ) {
    this.listening = listening;
    this.#tools = tools;
    this.#usualSettings = { ...tools.settings };
    this.address = tools.identity.address;
    this.#server = server;
    this.#log = log;
  }

  get vitals(): ReadonlyMap<string, PeerVitals> {
    const said = [...this.#links].flatMap(([node, { vitals }]) =>
      vitals ? [[node, vitals] as const] : [],
    );
    return new Map(said);
  }

  open(end: PeerHandlers): void {
    this.#end = end;
    this.#server.open({
      identity: this.#tools.identity,
      end,
      isRegistered: (node) => this.#known.has(node),
      opened: (from, address, begin) => this.#accept(from, address, begin),
      refused: (refusal) => this.#refused(refusal),
      failed: (from, error) =>
        this.#log.error(
          { err: error, peer: from },
          'failed to respond to a call from another node',
        ),
    });
    this.know(this.#known);
  }

  /**
   * Uses new certificates for future connections. Throws `PeerNetworkError` and keeps the old ones
   * if they are invalid.
   */
  renewTls(tls: PeerTls): void {
    this.#tools.credentials.renew(tls);
  }

  async close(): Promise<void> {
    this.#end = undefined;
    for (const link of this.#links.values()) {
      link.close();
    }
    this.#links.clear();
    await this.#server.close();
  }

  setTimerFactor(factor: number): void {
    // The server and all links share this object.
    Object.assign(this.#tools.settings, withLongerPeerTimers(this.#usualSettings, factor));

    const text =
      factor > 1
        ? 'this node is short of CPU, and waits longer for its peers'
        : 'this node has enough CPU again';
    this.#log.info({ factor }, text);
  }

  know(nodes: ReadonlyMap<string, string>): void {
    this.#known = nodes;
    if (this.#end === undefined) {
      return;
    }
    for (const [node, link] of this.#links) {
      if (nodes.get(node) === link.address) {
        continue;
      }
      this.#links.delete(node);
      link.close();
    }
    for (const [node, address] of nodes) {
      if (node !== this.#tools.identity.node && !this.#links.has(node)) {
        this.#begin(node, address);
      }
    }
  }

  send(to: string, partition: number, message: PeerMessage): void {
    this.#links.get(to)?.send(partition, message);
  }

  call(to: string, call: PeerCall, signal?: AbortSignal): Promise<PeerResponse> {
    return (
      this.#links.get(to)?.calls.call(call, signal) ??
      Promise.reject(new PeerUnreachable(to, false))
    );
  }

  snapshot(from: string, partition: number): AsyncIterable<SnapshotChunk> {
    return this.#links.get(from)?.snapshot(partition) ?? unreachable(from);
  }

  async hasTwinAt(address: string, clusterId: string, timelineId: string): Promise<boolean> {
    const identity = {
      ...this.#tools.identity,
      clusterId: () => clusterId,
      timelineId: () => timelineId,
    };
    // A dead process refuses the connection at once. A busy one gets the whole time.
    const settings = { ...this.#tools.settings, connectMs: twinMs };
    const calls = new OutgoingCalls(
      { node: identity.node, address },
      { ...this.#tools, identity, settings },
      () => {},
    );
    const asked = calls.call({ type: 'describe' }, undefined).then(Boolean, () => false);
    const isThere = await withinTime(this.#tools.after, twinMs, asked);
    calls.close();
    return isThere ?? false;
  }

  #begin(node: string, address: string): void {
    const link = new PeerLink({ node, address }, this.#tools, {
      receive: (partition, message) => this.#end?.receive(node, partition, message),
      connected: () => {
        // The next outage of this peer is logged again.
        for (const key of this.#refusals) {
          if (key.startsWith(`unreachable ${node} `)) {
            this.#refusals.delete(key);
          }
        }
        this.#log.info({ peer: node }, 'connected to node');
        this.#end?.connected(node);
      },
      disconnected: (why) => {
        this.#log.warn({ peer: node, why }, 'connection to node is lost');
        this.#server.abandon(node);
        this.#end?.disconnected(node);
      },
      busy: () => this.#end?.busy?.(node),
      refused: (refusal) => this.#refused(refusal),
      unreachable: (why) =>
        this.#logOnce('unreachable', node, `Node ${node} cannot be reached at ${address}: ${why}`),
    });
    this.#links.set(node, link);
    link.begin();
  }

  #accept(from: string, address: string, begin: BeginStream): void {
    const link = this.#links.get(from);
    const { node } = this.#tools.identity;
    if (link === undefined || link.address !== address || link.isOpener) {
      throw new PeerRefusal(
        'unknown_peer',
        `Node ${from} at ${address} is not known to node ${node}.`,
      );
    }
    link.opened(begin);
  }

  #refused(refusal: PeerRefusal): void {
    if (!refusal.isTemporary) {
      this.#logOnce(refusal.reason, '', refusal.message);
    }
  }

  /** Logs a problem in connecting with another node only once, because nodes retry constantly. */
  #logOnce(reason: string, peer: string, message: string): void {
    const key = `${reason} ${peer} ${message.slice(0, 200)}`;
    if (this.#refusals.has(key)) {
      return;
    }
    if (this.#refusals.size >= 1_000) {
      this.#refusals.clear();
    }
    this.#refusals.add(key);
    this.#log.error({ reason }, message);
  }
}

// biome-ignore lint/correctness/useYield: it breaks off at once.
async function* unreachable(node: string): AsyncGenerator<SnapshotChunk> {
  throw new PeerUnreachable(node, false);
}
