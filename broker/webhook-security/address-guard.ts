// Decides which addresses a webhook may connect to. Without it, any user could make the node call
// internal services.
import { BlockList, isIP } from 'node:net';

const familyOf = (address: string) => (isIP(address) === 6 ? 'ipv6' : 'ipv4');

/**
 * Builds a test for membership in IP addresses and ranges. An IPv6 range, even `::/0`, has no IPv4
 * address.
 */
function isAmong(ranges: readonly string[]): (address: string) => boolean {
  const lists = { ipv4: new BlockList(), ipv6: new BlockList() };
  for (const [address = '', bits] of ranges.map((range) => range.split('/'))) {
    const family = familyOf(address);
    if (bits === undefined) {
      lists[family].addAddress(address, family);
    } else {
      lists[family].addSubnet(address, Number(bits), family);
    }
  }
  return (address) => lists[familyOf(address)].check(address, familyOf(address));
}

const isUnicast = isAmong(['0.0.0.0/1', '128.0.0.0/2', '192.0.0.0/3', '2000::/3']);

/** Whether a unicast address is outside the public internet. */
const isSpecial = isAmong([
  // this machine
  '0.0.0.0/8',
  '127.0.0.0/8',
  // private networks
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  // link-local, and the metadata services of clouds
  '169.254.0.0/16',
  '168.63.129.16',
  // protocols and tunnels
  '192.0.0.0/24',
  '192.88.99.0/24',
  '2001::/23',
  '2002::/16',
  // tests
  '192.0.2.0/24',
  '198.18.0.0/15',
  '198.51.100.0/24',
  '203.0.113.0/24',
  '2001:db8::/32',
  '3fff::/20',
]);

/**
 * Returns the IPv4 address inside a mapped or NAT64 address, or else the address itself. Undefined
 * if it is invalid.
 */
function destinationOf(address: string): string | undefined {
  if (isIP(address) !== 6) {
    return isIP(address) === 4 ? address : undefined;
  }
  // The URL parser writes every IPv6 address in one form.
  const canonical = URL.parse(`http://[${address}]`)?.hostname.slice(1, -1);
  const [, high, low] = /^(?:::ffff:|64:ff9b::)(\w+):(\w+)$/.exec(canonical ?? '') ?? [];
  if (high === undefined || low === undefined) {
    return canonical;
  }
  return Buffer.from(high.padStart(4, '0') + low.padStart(4, '0'), 'hex').join('.');
}

/**
 * The IP address in a URL, or undefined if its host is a name. The parser has converted forms such
 * as `0x7f.1`.
 */
export function addressIn({ hostname }: URL): string | undefined {
  const host = hostname.replace(/^\[|\]$/g, '');
  return isIP(host) === 0 ? undefined : host;
}

export class AddressGuard {
  readonly #isAllowed: (address: string) => boolean;

  /**
   * `allowed` lists the IP addresses and ranges that webhooks may use although they are not public.
   */
  constructor(allowed: readonly string[] = []) {
    this.#isAllowed = isAmong(allowed);
  }

  allows(address: string): boolean {
    const destination = destinationOf(address);
    if (destination === undefined) {
      return false;
    }
    return this.#isAllowed(destination) || (isUnicast(destination) && !isSpecial(destination));
  }

  /**
   * Whether a URL's host is a forbidden IP address or `localhost`. Other hosts are checked at each
   * connection.
   */
  refuses(url: URL): boolean {
    if (/(^|\.)localhost\.?$/.test(url.hostname)) {
      return !this.allows('127.0.0.1') && !this.allows('::1');
    }
    const address = addressIn(url);
    return address !== undefined && !this.allows(address);
  }
}
