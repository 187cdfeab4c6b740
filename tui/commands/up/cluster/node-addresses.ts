// Derives the addresses of each node of a local cluster from `--listen` and `--advertise`.
import { isIP } from 'node:net';
import { withoutSecrets } from '../../../../proto/shared/text/redact-secrets.ts';
import { isWildcard } from '../../../client/internal.ts';
import { usageError } from '../../command-error.ts';
import { hostOf, lacksHost } from '../../serve/certificate-host-check.ts';
import type { ServeSettings } from '../../serve/node-options.ts';
import { localMqttAddress, localSqsAddresses } from '../plan-node.ts';

/** The options from which the addresses follow. They name the ports of the first node. */
interface AddressOptions extends Pick<ServeSettings, 'listen' | 'advertise' | 'tls'> {
  readonly mqttPort: number | undefined;
  readonly sqs: boolean;
}

interface NodeAddresses {
  /** The first address is the one that commands on this machine use. */
  readonly listen: readonly string[];
  readonly advertise: string | undefined;
}

export const anyLocalAddress = 'http://127.0.0.1:0';

const portMax = 65_535;
/** Matches the port in a URL's text. The URL parser would drop 80 and 443. */
const portPattern = /(?<=^[^/]*\/\/[^/?]*:)\d+(?=[/?]|$)/;
const portOf = (url: string): number => Number(portPattern.exec(url)?.[0]);
const isRest = (url: string): boolean => /^https?:/i.test(url);

/** The addresses of `count` nodes. Each node takes the next ports. @throws CommandError `usage` */
export function planAddresses(count: number, options: AddressOptions): NodeAddresses[] {
  const nodes = Array.from({ length: count }, (_, index) => addressesOf(index, options));

  const fixed = nodes
    .flatMap(({ listen }) => listen)
    .filter((url) => portOf(url) !== 0)
    .map((url) => `${new URL(url).hostname}:${portOf(url)}`);
  const shared = fixed.find((candidate, index) => fixed.indexOf(candidate) !== index);
  if (shared !== undefined) {
    throw usageError(
      `Two listeners would use ${shared}, because each node takes the next port. Choose ports that are at least ${count} apart.`,
    );
  }
  return nodes;
}

function addressesOf(index: number, options: AddressOptions): NodeAddresses {
  const { mqttPort, sqs, tls } = options;
  const typed = options.listen.map((url) => withNextPort('--listen', url, index));
  const hasLocalMqtt = typed.length === 0 || mqttPort !== undefined;
  const [rest = anyLocalAddress, ...moreRest] = typed.filter(isRest);
  const listen = [
    rest,
    ...moreRest,
    ...typed.filter((url) => !isRest(url)),
    ...(hasLocalMqtt ? [localMqttAddress(index, mqttPort)] : []),
    ...localSqsAddresses(index, sqs),
  ];

  const advertise = options.advertise && withNextPort('--advertise', options.advertise, index);
  if (advertise !== undefined && [rest, ...moreRest].every((url) => portOf(url) === 0)) {
    throw usageError('--advertise needs fixed ports, such as --listen https://0.0.0.0:7470.');
  }
  if (isUsableLocally(rest, tls)) {
    return { listen, advertise };
  }

  // Clients learn only a node's first address and its advertised one.
  const isReachable = !isWildcard(new URL(rest));
  return {
    listen: [anyLocalAddress, ...listen],
    advertise: advertise ?? (isReachable ? rest : undefined),
  };
}

/**
 * Whether commands on this machine can use a REST listener. They connect to the IP address that it
 * is bound to, so with TLS they need its CA, and a certificate for that address.
 */
function isUsableLocally(url: string, tls: ServeSettings['tls']): boolean {
  if (new URL(url).protocol === 'http:') {
    return true;
  }
  const host = hostOf(url);
  return tls?.ca !== undefined && isIP(host) !== 0 && !lacksHost(tls.cert, host);
}

/** The URL for the node with this index. Port 0 stays, because it means any free port. */
function withNextPort(option: string, url: string, index: number): string {
  const first = portOf(url);
  const rule = `${option} ${withoutSecrets(url)}: each node takes the next port`;
  if (Number.isNaN(first)) {
    throw usageError(`${rule}, so write the first node's port, as in https://HOST:7470.`);
  }
  if (first + index > portMax) {
    throw usageError(`${rule}, and ${portMax} is the last one. Choose a lower port.`);
  }
  return first === 0 ? url : url.replace(portPattern, String(first + index));
}

/** A warning for a node that other machines can reach, but whose address they cannot learn. */
export function failoverWarning({ listen, advertise }: ServeSettings): string | undefined {
  const open = listen.find((url) => isRest(url) && portOf(url) !== 0 && isWildcard(new URL(url)));
  if (open === undefined || advertise !== undefined) {
    return undefined;
  }
  const example = `${new URL(open).protocol}//HOST:${portOf(open)}`;
  return `To let clients on other machines fail over, add --advertise ${example} with this machine's name or address.`;
}
