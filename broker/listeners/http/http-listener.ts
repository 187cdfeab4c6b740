import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { Server } from 'node:https';
import { type AddressInfo, isIPv4, isIPv6, type Socket } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import type { FastifyInstance } from 'fastify';
import { ListenError, type Listener, type ListenerContext, type OpenListener, type TlsFiles } from '../listener.ts';
import { buildApp } from './app.ts';

function toListenError(cause: NodeJS.ErrnoException, { host, port }: ListenAddress): unknown {
  const where = `${host}:${port}`;
  switch (cause.code) {
    case 'EADDRINUSE':
      return new ListenError(
        'address_in_use',
        `Something else listens on ${where} already: stop it, or choose another --listen; port 0 is any free one.`,
        { cause },
      );
    case 'EACCES':
      return new ListenError('address_unavailable', `This user may not listen on ${where}.`, { cause });
    case 'EADDRNOTAVAIL':
    case 'ENOTFOUND':
      return new ListenError('address_unavailable', `This machine has no address ${host}.`, { cause });
    default:
      return cause;
  }
}

function addressOf(app: FastifyInstance, { protocol }: URL): string {
  const { address, family, port } = app.server.address() as AddressInfo;
  return `${protocol}//${family === 'IPv6' ? `[${address}]` : address}:${port}`;
}

async function open(url: URL, context: ListenerContext, files?: TlsFiles): Promise<OpenListener> {
  const at = toListenAddress(url, context);
  const app = buildApp(context, files && readServerTls(files));
  const handshakes = files && new PendingHandshakes(app.server as Server);
  try {
    await app.listen({ ...at, listenTextResolver: () => '' });
  } catch (error) {
    await app.close();
    throw toListenError(error as NodeJS.ErrnoException, at);
  }
  const renewTls = files && (() => (app.server as Server).setSecureContext(readServerTls(files)));
  return {
    address: addressOf(app, url),
    close: (deadlineMs) => {
      handshakes?.close();
      // Fastify waits for every response, so connections still open at the deadline are cut.
      const timer = setTimeout(() => app.server.closeAllConnections(), deadlineMs);
      return app.close().finally(() => clearTimeout(timer));
    },
    ...(renewTls === undefined ? {} : { renewTls }),
  };
}

/** The REST API without encryption. */
export const httpListener: Listener = { scheme: 'http', open: (url, context) => open(url, context) };

/** The REST API over TLS. */
export const httpsListener: Listener = {
  scheme: 'https',
  async open(url, context) {
    if (context.tls !== undefined) return open(url, context, context.tls);
    throw new ListenError(
      'bad_certificate',
      `${url.origin} needs a certificate: add --tls-cert FILE and --tls-key FILE.`,
    );
  },
};

interface ListenAddress {
  /** A host name or IP address. An IPv6 address has no brackets. */
  readonly host: string;
  /** The TCP port to listen on, or 0 for any free port. */
  readonly port: number;
}

function isLoopback(host: string): boolean {
  if (isIPv4(host)) return host.startsWith('127.');
  return isIPv6(host) ? host === '::1' : host === 'localhost';
}

/** Parses a `--listen` URL. Throws if it has more than a host and a port, or would expose plain HTTP to the network. */
export function toListenAddress(url: URL, { insecure }: { readonly insecure: boolean }): ListenAddress {
  const bare =
    url.pathname === '/' && url.search === '' && url.hash === '' && url.username === '' && url.password === '';
  if (!bare) throw new ListenError('bad_url', `A listen address has a host and a port, nothing else: not ${url.href}`);
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const isClear = url.protocol === 'http:';
  if (isClear && !insecure && !isLoopback(host)) {
    throw new ListenError(
      'not_loopback',
      `${url.host} is not a loopback address, and Chasqui does not listen there in the clear: passwords and tokens would be readable on the way. Use https:// with --tls-cert and --tls-key, or 127.0.0.1, or --insecure to do it anyway.`,
    );
  }
  // The URL parser omits the scheme's default port.
  return { host, port: url.port === '' ? (isClear ? 80 : 443) : Number(url.port) };
}

/** Reads the certificate and its key. Throws `bad_certificate` if a file is unreadable or the two do not match. */
function readServerTls(files: TlsFiles): SecureContextOptions {
  const cert = readPem('--tls-cert', files.cert, (pem) => new X509Certificate(pem));
  const key = readPem('--tls-key', files.key, createPrivateKey);
  if (cert.parsed.checkPrivateKey(key.parsed)) return { cert: cert.pem, key: key.pem, minVersion: 'TLSv1.2' };
  throw new ListenError('bad_certificate', `The key in ${files.key} is not that of the certificate in ${files.cert}.`);
}

function readPem<T>(option: string, file: string, parse: (pem: string) => T) {
  try {
    const pem = readFileSync(file, 'utf8');
    return { pem, parsed: parse(pem) };
  } catch (cause) {
    const reason = `${option} ${file}: ${(cause as Error).message}`;
    throw new ListenError('bad_certificate', `TLS needs a certificate and its key: ${reason}.`, { cause });
  }
}

/** Tracks connections whose TLS handshake is unfinished. `closeAllConnections()` misses them, so `close()` would hang. */
class PendingHandshakes {
  readonly #sockets = new Map<string, Socket>();
  #isClosed = false;

  constructor(server: Server) {
    server.on('connection', (socket: Socket) => {
      if (this.#isClosed) socket.destroy();
      const name = nameOf(socket);
      this.#sockets.set(name, socket);
      socket.once('close', () => this.#sockets.delete(name));
    });
    server.on('secureConnection', (socket: Socket) => this.#sockets.delete(nameOf(socket)));
  }

  /** Drops connections still in the TLS handshake. They carried no request, so clients can safely use another node. */
  close(): void {
    this.#isClosed = true;
    for (const socket of this.#sockets.values()) socket.destroy();
  }
}

const nameOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress}:${remotePort}`;
