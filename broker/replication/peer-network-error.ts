type Reason = 'bad_address' | 'cleartext' | 'bad_certificate' | 'address_in_use' | 'address_unavailable';

/** Why a node cannot take part in the network of a cluster, as one sentence for the operator. */
export class PeerNetworkError extends Error {
  override readonly name = 'PeerNetworkError';
  readonly reason: Reason;

  constructor(reason: Reason, message: string, options: { readonly cause?: unknown } = {}) {
    super(message, options);
    this.reason = reason;
  }
}
