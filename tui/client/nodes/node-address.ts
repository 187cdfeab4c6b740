import { isLoopbackHost } from '../../../proto/shared/text/loopback.ts';
export interface NodeAddress {
  /** The normalised URL. Equal addresses have equal text. */
  readonly url: string;
  readonly origin: string;
  /** Path before `/v1`, for nodes behind a proxy. Usually empty. */
  readonly prefix: string;
}

/**
 * Parses an http(s) URL without query, fragment or credentials. Returns `undefined` for anything
 * else.
 */
export function parseNodeAddress(text: string): NodeAddress | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol)) {
    return undefined;
  }
  if (url.search !== '' || url.hash !== '' || url.username !== '' || url.password !== '') {
    return undefined;
  }
  const prefix = url.pathname.replace(/\/+$/, '');
  return { url: url.origin + prefix, origin: url.origin, prefix };
}

/**
 * Whether the client may send its token to an address learned from the node at `reporter`. It must
 * be as safe from eavesdropping as the configured addresses (`given`), and must not be a wildcard
 * or a remote node's loopback.
 */
export function isSafeLearnedAddress(
  learned: NodeAddress,
  reporter: NodeAddress,
  given: readonly NodeAddress[],
): boolean {
  if (isWildcard(learned)) {
    return false;
  }
  if (isLoopback(learned) && !isLoopback(reporter)) {
    return false;
  }
  return protectionOf(learned) >= requiredProtection(given);
}

/** Protection from eavesdropping: 0 for plain HTTP over a network, 1 for loopback, 2 for TLS. */
function protectionOf(address: NodeAddress): number {
  if (address.origin.startsWith('https:')) {
    return 2;
  }
  return isLoopback(address) ? 1 : 0;
}

/**
 * The protection level (0 plain HTTP, 1 loopback, 2 TLS) that a discovered node address needs: TLS
 * if any configured address has it, otherwise the weakest configured level.
 */
function requiredProtection(given: readonly NodeAddress[]): number {
  const levels = given.map(protectionOf);
  return levels.includes(2) ? 2 : Math.min(...levels);
}

/** Whether the address is one of this machine. */
export function isLoopback({ origin }: Pick<NodeAddress, 'origin'>): boolean {
  return isLoopbackHost(new URL(origin).hostname);
}

/** Whether the address stands for any host or any port, and so does not say how to reach a node. */
export function isWildcard({ origin }: Pick<NodeAddress, 'origin'>): boolean {
  const { hostname, port } = new URL(origin);
  return hostname === '0.0.0.0' || hostname === '[::]' || port === '0';
}
