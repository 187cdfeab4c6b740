import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import { textOf } from '../../proto/text/text-file.ts';
import { invalid } from '../partition-rules.ts';
import { StorageError } from '../storage-adapter.ts';

/**
 * Values of `sslmode`: no encryption, encryption only, encryption with a check of the server's
 * certificate.
 */
const tlsModes = ['disable', 'require', 'verify-full'] as const;

/** The parts of `SCHEME://USER:PASSWORD@HOST:PORT/DATABASE?OPTION=VALUE`. */
export interface ServerAddress {
  readonly host: string;
  readonly port: number;
  /** A Unix socket to use instead of host and port. For PostgreSQL: the folder that contains it. */
  readonly socket: string | undefined;
  readonly user: string;
  readonly password: string;
  readonly database: string;
  readonly tls: (typeof tlsModes)[number];
  /** PEM file of the certificate authority. Undefined: the authorities that Node trusts. */
  readonly authority: string | undefined;
  /** The database URL without user, password and options, for error messages. */
  readonly place: string;
}

const options = ['socket', 'sslmode', 'sslrootcert'];

/**
 * Parses the URL of a database. @throws StorageError `invalid`, whose message never contains the
 * password
 */
export function parseServerAddress(
  scheme: string,
  rest: string,
  defaultPort: number,
): ServerAddress {
  const example = `write ${scheme}//USER:PASSWORD@HOST:PORT/DATABASE, and in the password %40 for @, %2F for /, %23 for #, %3F for ?, %25 for %`;
  if (!rest.startsWith('//') || !URL.canParse(scheme + rest)) {
    throw invalid(`the store URL is not valid: ${example}`);
  }
  const url = new URL(scheme + rest);
  const unknown = [...url.searchParams.keys()].find((name) => !options.includes(name));
  // An unescaped character in the password ends the host part too early. The parsed host or option
  // would then be a piece of the password.
  if (
    rest.includes('#') ||
    url.pathname.includes('@') ||
    (unknown !== undefined && url.search.includes('@'))
  ) {
    throw invalid(`the URL of the store has an unescaped "@", "/", "?" or "#": ${example}`);
  }
  const database = decode(url.pathname.slice(1), example);
  const user = decode(url.username, example);
  if (url.hostname === '' || user === '' || database === '' || database.includes('/')) {
    throw invalid(`the URL of the store lacks a user, a host or a database: ${example}`);
  }
  if (unknown !== undefined) {
    throw invalid(
      `the URL of the store has an unknown option "${unknown}"; there are ${options.join(', ')}`,
    );
  }
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = Number(url.port || defaultPort);
  const socket = url.searchParams.get('socket') ?? undefined;
  const authority = url.searchParams.get('sslrootcert') ?? undefined;
  return {
    host,
    port,
    socket,
    user,
    database,
    authority,
    password: decode(url.password, example),
    tls: tlsMode(url.searchParams.get('sslmode'), socket !== undefined || isLoopback(host)),
    place: `${scheme}//${socket ?? `${url.hostname}:${port}`}/${database}`,
  };
}

/**
 * Returns the `given` TLS mode, or the default: none for a local database (`staysHere`), and
 * verified TLS for a remote one, because the connection carries passwords and messages.
 */
function tlsMode(given: string | null, staysHere: boolean): ServerAddress['tls'] {
  if (given === null) {
    return staysHere ? 'disable' : 'verify-full';
  }
  const mode = tlsModes.find((known) => known === given);
  if (mode === undefined) {
    throw invalid(`sslmode is one of ${tlsModes.join(', ')}, not "${given}"`);
  }
  return mode;
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127(\.\d+){3}$/.test(host);
}

function decode(text: string, example: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw invalid(`the URL of the store has an unescaped "%" (write %25 for it): ${example}`);
  }
}

/**
 * The driver's TLS options, or undefined without TLS. Throws `invalid` if the CA file cannot be
 * read.
 */
export function tlsOptions({ tls, authority }: ServerAddress): ConnectionOptions | undefined {
  if (tls === 'disable') {
    return undefined;
  }
  return {
    rejectUnauthorized: tls === 'verify-full',
    ...(authority !== undefined && { ca: readAuthority(authority) }),
  };
}

function readAuthority(file: string): string {
  try {
    return textOf(readFileSync(file));
  } catch (error) {
    throw new StorageError(
      'invalid',
      `sslrootcert cannot be read: ${(error as Error).message}`,
      error,
    );
  }
}
