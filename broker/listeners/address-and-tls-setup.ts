// Addresses and certificates, as all built-in listeners check them.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { ServerResponse } from 'node:http';
import type { AddressInfo, Server } from 'node:net';
import type { SecureContextOptions } from 'node:tls';
import { readSmallFile } from '../../proto/shared/read-small-file.ts';
import { isLoopbackHost } from '../../proto/shared/text/loopback.ts';
import { readPemSetting, withoutPemText } from '../../proto/shared/text/pem-text.ts';
import { withoutSecrets } from '../../proto/shared/text/redact-secrets.ts';
import { ListenError, type ListenerContext, type TlsFiles } from './listener.ts';

const defaultPorts: Readonly<Record<string, number>> = {
  http: 80,
  https: 443,
  ws: 80,
  wss: 443,
  mqtt: 1883,
  mqtts: 8883,
  sqs: 9324,
  sqss: 9324,
};

interface ListenAddress {
  /** A host name or IP address. An IPv6 address has no brackets. */
  readonly host: string;
  /** The TCP port to listen on, or 0 for any free port. */
  readonly port: number;
}

/**
 * Parses a `--listen` URL. Throws if it has more than a host and a port, or would expose passwords
 * to the network.
 */
export function toListenAddress(
  url: URL,
  { insecure }: { readonly insecure: boolean },
): ListenAddress {
  const bare =
    url.host !== '' &&
    url.pathname.length <= 1 &&
    url.search === '' &&
    url.hash === '' &&
    url.username === '' &&
    url.password === '';
  if (!bare) {
    throw new ListenError(
      'bad_url',
      `A listen address has a host and a port, nothing else: not ${withoutSecrets(url.href)}`,
    );
  }
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const scheme = url.protocol.slice(0, -1);
  const isClear = ['http', 'mqtt', 'ws', 'sqs'].includes(scheme);
  if (isClear && !insecure && !isLoopbackHost(host)) {
    throw new ListenError(
      'not_loopback',
      `${url.host} is not a loopback address, and Chasqui does not listen there in the clear: passwords and tokens would be readable on the way. Use ${scheme}s:// with --tls-cert and --tls-key, or 127.0.0.1, or --insecure to do it anyway.`,
    );
  }
  // The URL parser omits the scheme's default port.
  return { host, port: url.port === '' ? defaultPorts[scheme]! : Number(url.port) };
}

/**
 * Reads the certificate, its key, and the only CAs that may sign client certificates. Throws
 * `bad_certificate` if a file is unreadable or the key does not match.
 */
export function readServerTls(files: TlsFiles, clientCa?: string): SecureContextOptions {
  const ca = clientCa && readPem('--mqtt-client-ca', clientCa, trustingIntermediates).parsed;
  const cert = readPem('--tls-cert', files.cert, (pem) => new X509Certificate(pem));
  const key = readPem('--tls-key', files.key, createPrivateKey);
  if (cert.parsed.checkPrivateKey(key.parsed)) {
    return { ca, cert: cert.pem, key: key.pem, minVersion: 'TLSv1.2' };
  }
  throw new ListenError(
    'bad_certificate',
    `The key in ${files.key} is not that of the certificate in ${files.cert}.`,
  );
}

/** OpenSSL's addition to a certificate that says "trusted for TLS clients". */
const clientTrust = Buffer.from('300c300a06082b06010505070302', 'hex');

/**
 * Marks each intermediate CA whose issuer is not in the file as trusted. Without that, OpenSSL
 * trusts only roots.
 */
function trustingIntermediates(pem: string): string {
  new X509Certificate(pem);
  const plain = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
  const all = (pem.match(plain) ?? []).map((block) => new X509Certificate(block));
  return pem.replace(plain, (block) => {
    const certificate = new X509Certificate(block);
    if (!certificate.ca || all.some((issuer) => certificate.checkIssued(issuer))) {
      return block;
    }
    const lines = Buffer.concat([certificate.raw, clientTrust])
      .toString('base64')
      .replace(/.{1,64}/g, '$&\n');
    return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----`;
  });
}

function readPem<T>(option: string, file: string, parse: (pem: string) => T) {
  try {
    const pem = readPemSetting(file, readSmallFile);
    return { pem, parsed: parse(pem) };
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const isNoPem = code === 'ERR_OSSL_PEM_NO_START_LINE' || code === 'ERR_OSSL_UNSUPPORTED';
    const reason = `${option} ${withoutPemText(file)}: ${isNoPem ? 'it must be PEM text, which begins with -----BEGIN' : message}`;
    throw new ListenError('bad_certificate', `TLS needs a certificate and its key: ${reason}.`, {
      cause,
    });
  }
}

export function toListenError(
  cause: NodeJS.ErrnoException,
  { host, port }: ListenAddress,
): unknown {
  const where = `${host}:${port}`;
  switch (cause.code) {
    case 'EADDRINUSE':
      return new ListenError(
        'address_in_use',
        `Something else listens on ${where} already: stop it, or choose another --listen; port 0 is any free one.`,
        { cause },
      );
    case 'EACCES':
      return new ListenError('address_unavailable', `This user may not listen on ${where}.`, {
        cause,
      });
    case 'EADDRNOTAVAIL':
    case 'ENOTFOUND':
      return new ListenError('address_unavailable', `This machine has no address ${host}.`, {
        cause,
      });
    default:
      return cause;
  }
}

/** The URL of a listening server, with its actual port. */
export function serverUrlOf(server: Server, { protocol }: URL): string {
  const { address, family, port } = server.address() as AddressInfo;
  return `${protocol}//${family === 'IPv6' ? `[${address}]` : address}:${port}`;
}

/** Returns the node's certificate files, or throws if it has none. */
export function requireTls(
  { protocol, host }: URL,
  { tls }: Pick<ListenerContext, 'tls'>,
): TlsFiles {
  if (tls !== undefined) {
    return tls;
  }
  throw new ListenError(
    'bad_certificate',
    `${protocol}//${host} needs a certificate: add --tls-cert FILE and --tls-key FILE.`,
  );
}

/**
 * Returns a class of HTTP responses whose `Date` header has the node's time. Node would write the
 * machine's time, and clients such as AWS's SDK set their own clock by that header.
 */
export function datedResponses(now: () => number = Date.now): typeof ServerResponse {
  let second = 0;
  let text = '';
  const dateText = () => {
    const date = now();
    if (Math.floor(date / 1_000) !== second) {
      second = Math.floor(date / 1_000);
      text = new Date(date).toUTCString();
    }
    return text;
  };
  return class DatedResponse extends ServerResponse {
    override writeHead(status: number, ...rest: never[]): this {
      this.setHeader('Date', dateText());
      return super.writeHead(status, ...rest);
    }
  } as typeof ServerResponse;
}
