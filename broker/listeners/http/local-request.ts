import type { IncomingMessage } from 'node:http';
import { isLoopbackHost } from '../../../proto/shared/text/loopback.ts';

type Request = Pick<IncomingMessage, 'headers' | 'httpVersion'> & {
  readonly socket: { readonly remoteAddress?: string | undefined };
};

/** Matches the headers that proxies add. `-ip` covers `X-Real-IP` and those of CDNs. */
const proxyHeader = /^(forwarded|via|x-forwarded-.+|.+-ip)$/;

const isLoopbackUrl = (url: string): boolean => isLoopbackHost(URL.parse(url)?.hostname ?? '');

/**
 * Whether a request comes straight from a client on this machine. A proxy and a browser connect
 * from loopback too, but may act for a stranger. A tunnel that only copies bytes is not detected.
 */
export function isLocalRequest({ socket, headers, httpVersion }: Request): boolean {
  const { host = '', origin } = headers;
  // By default, nginx adds no header and rewrites `Host`. But many of its versions use HTTP/1.0.
  const isForwarded =
    httpVersion === '1.0' || Object.keys(headers).some((name) => proxyHeader.test(name));
  return (
    !isForwarded &&
    isLoopbackHost(socket.remoteAddress?.replace(/^::ffff:/, '') ?? '') &&
    isLoopbackUrl(`http://${host}`) &&
    (origin === undefined || isLoopbackUrl(origin))
  );
}
