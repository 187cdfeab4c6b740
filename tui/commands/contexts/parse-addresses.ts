// Reads the addresses of nodes as people type or paste them.
import { isIPv6 } from 'node:net';
import { defaultUrl } from '../../../proto/node-settings.ts';
import { withoutSecrets } from '../../../proto/shared/text/redact-secrets.ts';
import { usageError } from '../command-error.ts';

const defaultPort = new URL(defaultUrl).port;
const addressesMax = 16;
const example = `such as broker.example.com:${defaultPort}`;

/** The pages of a node that people copy from a browser. Any other path is a proxy's prefix. */
const pageOfNode =
  /(?:\/(?:docs|openapi\.json|healthz|readyz|metrics|v1(?:\/(?:cluster|queues|topics)(?:\/.*)?)?))?\/*$/;

/**
 * Converts typed addresses to URLs. An address without a scheme gets TLS and the default port.
 * @throws CommandError `usage`
 */
export function parseTypedAddresses(typed: string): string[] {
  const withPorts = typed.replace(/(?:\s+:\s*|:?\s+)(\d{1,5})(?=$|[\s,;/])/g, ':$1');
  const words = withPorts.match(/[^\s,;"'`<>“”‘’]+/g) ?? [];
  if (words.length === 0) {
    throw usageError(`Type the address of a node, ${example}.`);
  }
  if (words.length > addressesMax) {
    throw usageError(`Give at most ${addressesMax} addresses. One is enough.`);
  }
  if (/^[^/]*@|\/\/[^/]*@/.test(typed)) {
    throw usageError('Leave out the user and the @: the login comes next.');
  }

  return [...new Set(words.map(urlOf))];
}

function urlOf(word: string): string {
  const text = word.includes('://') ? word : withDefaults(word);
  // The URL parser would read a port alone as an IP address, and a mistyped scheme as a host.
  if (!URL.canParse(text) || /^(?:\d+$|https?[:/](?!\/\/))/i.test(word)) {
    throw usageError(`"${withoutSecrets(word)}" is not an address. Write HOST:PORT, ${example}.`);
  }

  const { protocol, hostname, origin, pathname } = new URL(text);
  if (!/^https?:$/.test(protocol)) {
    throw usageError(`Give the node's REST address, such as ${hostname}:${defaultPort}.`);
  }
  return origin + pathname.replace(pageOfNode, '');
}

function withDefaults(word: string): string {
  const [typedHost = '', ...path] = word.split('/');
  const host = isIPv6(typedHost) ? `[${typedHost}]` : typedHost;
  const port = /:\d+$/.test(host) ? '' : `:${defaultPort}`;
  return `https://${host}${port}/${path.join('/')}`;
}
