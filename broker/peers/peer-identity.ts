import {
  Metadata,
  type ServerUnaryCall,
  type ServiceError,
  type StatusObject,
  status,
} from '@grpc/grpc-js';
import { BrokerError } from '../core/broker-error.ts';
import { isCertificateOf } from './peer-credentials.ts';

/**
 * Version of the protocol between nodes. Raising it breaks rolling upgrades, because different
 * versions refuse each other. Gate new features on the cluster's feature level instead.
 */
const protocolVersion = '1';

const keys = {
  protocol: 'chasqui-protocol',
  cluster: 'chasqui-cluster',
  history: 'chasqui-history',
  from: 'chasqui-from',
  to: 'chasqui-to',
  address: 'chasqui-address',
  refused: 'chasqui-refused',
} as const;

/** The facts with which a node introduces itself to its peers. */
export interface PeerIdentity {
  readonly node: string;
  /** The address at which other nodes reach this node. */
  readonly address: string;
  /** Returns the cluster id. No peer is contacted or accepted while it is undefined. */
  readonly clusterId: () => string | undefined;
  /** Returns the id of the cluster's timeline, which a recovery changes. */
  readonly timelineId?: (() => string) | undefined;
  readonly isSecure: boolean;
}

export type PeerCaller = Pick<
  ServerUnaryCall<Buffer, Buffer>,
  'metadata' | 'getAuthContext' | 'getPeer'
>;

/**
 * Builds the metadata of each call, stream and handshake response: protocol version, cluster,
 * sender and recipient.
 */
export function identityMetadata(
  { node, address, clusterId, timelineId }: PeerIdentity,
  to: string,
): Metadata {
  const metadata = new Metadata();
  metadata.set(keys.protocol, protocolVersion);
  metadata.set(keys.cluster, encodeURIComponent(clusterId() ?? ''));
  metadata.set(keys.history, encodeURIComponent(timelineId?.() ?? ''));
  metadata.set(keys.from, encodeURIComponent(node));
  metadata.set(keys.to, encodeURIComponent(to));
  metadata.set(keys.address, encodeURIComponent(address));
  return metadata;
}

/**
 * Checks a caller's metadata and certificate, and returns its name and address. Throws
 * `PeerRefusal`.
 */
export function identifyCaller(
  caller: PeerCaller,
  me: PeerIdentity,
): { readonly from: string; readonly address: string } {
  const { metadata } = caller;
  const from = textOf(metadata, keys.from);
  checkTerms(metadata, me, from);
  if (
    me.isSecure &&
    !isCertificateOf(from, caller.getAuthContext().sslPeerCertificate?.subjectaltname)
  ) {
    throw new PeerRefusal(
      'wrong_certificate',
      `A peer claims to be node ${from} but has no certificate for that name.`,
    );
  }
  return { from, address: textOf(metadata, keys.address) };
}

/**
 * Checks that a stream's handshake got its response from the expected node. Throws `PeerRefusal`.
 */
export function checkHandshakeResponse(
  metadata: Metadata,
  me: PeerIdentity,
  expected: string,
): void {
  const from = textOf(metadata, keys.from);
  checkTerms(metadata, me, from);
  if (from !== expected) {
    throw new PeerRefusal(
      'wrong_node',
      `Node ${from} responds at the address of node ${expected}.`,
    );
  }
}

/**
 * Returns a predicate for whether this node still has its present cluster and timeline. An
 * introduction holds only so long.
 */
export function sameClusterPredicate({ clusterId, timelineId }: PeerIdentity): () => boolean {
  const cluster = clusterId();
  const timeline = timelineId?.();
  return () => clusterId() === cluster && timelineId?.() === timeline;
}

function checkTerms(
  metadata: Metadata,
  { node, clusterId, timelineId }: PeerIdentity,
  from: string,
): void {
  const protocol = textOf(metadata, keys.protocol);
  if (protocol !== protocolVersion) {
    const theirs = protocol === '' ? 'none' : protocol;
    const sentence = `Node ${from} speaks protocol version ${theirs}, and node ${node} speaks ${protocolVersion}.`;
    throw new PeerRefusal('unknown_protocol', sentence);
  }
  const mine = clusterId();
  const theirs = textOf(metadata, keys.cluster);
  if (mine === undefined || theirs === '') {
    throw new PeerRefusal(
      'not_ready',
      `Node ${mine === undefined ? node : from} does not know yet which cluster it is in.`,
    );
  }
  if (theirs !== mine) {
    throw new PeerRefusal(
      'wrong_cluster',
      `Node ${from} belongs to cluster ${theirs}, and node ${node} to ${mine}.`,
    );
  }
  // A starting node must reach a peer that is too old to name a timeline, to learn its release.
  if (
    metadata.get(keys.history).length > 0 &&
    textOf(metadata, keys.history) !== (timelineId?.() ?? '')
  ) {
    throw new PeerRefusal(
      'wrong_cluster',
      `Nodes ${from} and ${node} differ by a recovery of their cluster.`,
    );
  }
  const to = textOf(metadata, keys.to);
  if (to !== node) {
    throw new PeerRefusal('wrong_node', `Node ${from} looks for node ${to}, and this is ${node}.`);
  }
}

function textOf(metadata: Metadata, key: string): string {
  const [value = ''] = metadata.get(key);
  try {
    return decodeURIComponent(value.toString());
  } catch {
    return '';
  }
}

/**
 * Reasons for which a node refuses a peer: first the configuration errors, then the temporary
 * conditions.
 */
const reasons = [
  'unknown_protocol',
  'wrong_cluster',
  'wrong_node',
  'wrong_certificate',
  'cleartext',
  'not_ready',
  'unknown_peer',
  'too_many_calls',
] as const;
type PeerRefusalReason = (typeof reasons)[number];

/**
 * The error when a node refuses another node's call or stream. Nothing of the call was executed.
 */
export class PeerRefusal extends Error {
  override readonly name = 'PeerRefusal';
  readonly reason: PeerRefusalReason;

  constructor(reason: PeerRefusalReason, message: string) {
    super(message);
    this.reason = reason;
  }

  /**
   * Whether the refusal ends by itself: a node does not know its cluster yet, or has not seen the
   * peer's registration.
   */
  get isTemporary(): boolean {
    return this.reason === 'not_ready' || this.reason === 'unknown_peer';
  }
}

/** The error for a client whose request would exceed a limit of the open calls to `node`. */
export function tooManyCalls(node: string, limit: string): BrokerError {
  const detail = `Node ${node} already has ${limit} from this node.`;
  return new BrokerError('too_many_requests', { detail, retryAfterMs: 1_000 });
}

export function toStatus({ reason, message }: PeerRefusal): StatusObject {
  const metadata = new Metadata();
  metadata.set(keys.refused, reason);
  return { code: status.FAILED_PRECONDITION, details: encodeURIComponent(message), metadata };
}

/** Extracts the peer's refusal from a gRPC error; undefined for other errors. */
export function refusalIn({ metadata, details }: ServiceError): PeerRefusal | undefined {
  const reason = reasons.find((known) => known === metadata.get(keys.refused)[0]);
  return reason && new PeerRefusal(reason, decodeURIComponent(details));
}
