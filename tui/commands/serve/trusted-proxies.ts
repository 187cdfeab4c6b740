import { BlockList, isIP } from 'node:net';
import { usageError } from '../command-error.ts';

/** Parses the reverse proxies whose `X-Forwarded-For` header the node trusts. @throws CommandError `usage` */
export function trustedProxies(typed: readonly string[]): readonly string[] {
  const addresses = typed.flatMap((list) => list.split(',')).map((address) => address.trim());
  const wrong = addresses.find((address) => !isAddressOrRange(address));
  if (wrong === undefined) return addresses;
  throw usageError(`--trusted-proxies: "${wrong}" is not an IP address or range; write 10.0.0.7 or 10.0.0.0/8.`);
}

function isAddressOrRange(text: string): boolean {
  const [address = '', bits, ...more] = text.split('/');
  const family = isIP(address);
  if (family === 0 || more.length > 0) return false;
  if (bits === undefined) return true;
  if (!/^\d{1,3}$/.test(bits)) return false;
  try {
    new BlockList().addSubnet(address, Number(bits), family === 4 ? 'ipv4' : 'ipv6');
    return true;
  } catch {
    return false;
  }
}
