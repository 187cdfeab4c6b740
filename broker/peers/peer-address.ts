import { isIPv6 } from 'node:net';
import { withoutSecrets } from '../../proto/shared/text/redact-secrets.ts';

export interface PeerAddress {
  /** Host name or IP address, without the brackets of IPv6. */
  readonly host: string;
  readonly port: number;
}

/** Parses `HOST:PORT` or `[IPv6]:PORT`. Throws `PeerNetworkError`. */
export function parsePeerAddress(text: string): PeerAddress {
  const [, bracketed, plain, digits] =
    /^(?:\[([^\]]+)\]|([^:[\]/\s]+)):(\d{1,5})$/.exec(text) ?? [];
  const host = bracketed ?? plain;
  const port = Number(digits);
  if (host === undefined || port > 65_535 || (bracketed !== undefined && !isIPv6(bracketed))) {
    throw new PeerNetworkError(
      'bad_address',
      `The address of a node is HOST:PORT, as in 10.0.0.1:7471: not ${withoutSecrets(text)}`,
    );
  }
  return { host, port };
}

export function formatPeerAddress({ host, port }: PeerAddress): string {
  return isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
}

type Reason =
  'bad_address' | 'cleartext' | 'bad_certificate' | 'address_in_use' | 'address_unavailable';

/** Why a node cannot take part in the network of a cluster, as one sentence for the operator. */
export class PeerNetworkError extends Error {
  override readonly name = 'PeerNetworkError';
  readonly reason: Reason;

  constructor(reason: Reason, message: string, options: { readonly cause?: unknown } = {}) {
    super(message, options);
    this.reason = reason;
  }
}
