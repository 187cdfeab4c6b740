import { Metadata, type ServiceError, type StatusObject, status } from '@grpc/grpc-js';

/** Reasons for which a node refuses a peer. The first five last until an operator changes the configuration. */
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

const key = 'chasqui-refused';

/** A node refused a call or a stream before it did anything. */
export class PeerRefusal extends Error {
  override readonly name = 'PeerRefusal';
  readonly reason: PeerRefusalReason;

  constructor(reason: PeerRefusalReason, message: string) {
    super(message);
    this.reason = reason;
  }

  /**
   * Whether the refusal ends by itself: a node does not know its cluster yet, or has not seen the peer's registration.
   */
  get isTemporary(): boolean {
    return this.reason === 'not_ready' || this.reason === 'unknown_peer';
  }
}

export function toStatus({ reason, message }: PeerRefusal): StatusObject {
  const metadata = new Metadata();
  metadata.set(key, reason);
  return { code: status.FAILED_PRECONDITION, details: encodeURIComponent(message), metadata };
}

/** Extracts the peer's refusal from a gRPC error; undefined for other errors. */
export function refusalIn({ metadata, details }: ServiceError): PeerRefusal | undefined {
  const reason = reasons.find((known) => known === metadata.get(key)[0]);
  return reason && new PeerRefusal(reason, decodeURIComponent(details));
}
