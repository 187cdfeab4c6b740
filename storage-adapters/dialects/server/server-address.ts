import { type ConnectionOptions, getCACertificates } from 'node:tls';
import { readSmallFile } from '../../../proto/shared/read-small-file.ts';
import { isLoopbackHost } from '../../../proto/shared/text/loopback.ts';
import { readPemSetting } from '../../../proto/shared/text/pem-text.ts';
import { invalid } from '../../partition-rules.ts';
import { StorageError } from '../../storage-adapter.ts';
import { parseUrlOptions, systemAuthorities, takesPath, type UrlOptions } from './url-options.ts';

/** The parts of `SCHEME://USER:PASSWORD@HOST:PORT/DATABASE?OPTION=VALUE`. */
export interface DatabaseAddress extends UrlOptions {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
  /** The database URL without user, password and options, for error messages. */
  readonly location: string;
}

/** Matches the position of the host in a URL that has only a socket, as Cloud SQL writes it. */
const missingHost = /@(?=\/[^@]*[?&](?:host|socket|unix_socket)=[^@]*$)/;

/**
 * Parses the URL of a database. @throws StorageError `invalid`, whose message never contains the
 * password
 */
export function parseDatabaseAddress(
  scheme: string,
  rest: string,
  defaultPort: number,
): DatabaseAddress {
  const example = `write ${scheme}//USER:PASSWORD@HOST:PORT/DATABASE, and in the password %40 for @, %2F for /, %23 for #, %3F for ?, %25 for %`;
  const url = URL.parse(scheme + rest.replace(missingHost, '@localhost'));
  if (!rest.startsWith('//') || url === null) {
    throw invalid(`the store URL is not valid: ${example}`);
  }

  // An unescaped character in the password ends the host part too early. The parsed host or option
  // would then be a piece of the password.
  if (
    rest.includes('#') ||
    url.pathname.includes('@') ||
    [...url.searchParams].some((option) => !takesPath(option[0]) && option.join().includes('@'))
  ) {
    throw invalid(`the URL of the store has an unescaped "@", "/", "?" or "#": ${example}`);
  }
  const database = decode(url.pathname.slice(1), example);
  const user = decode(url.username, example);
  if (url.hostname === '' || user === '' || database === '' || database.includes('/')) {
    throw invalid(`the URL of the store lacks a user, a host or a database: ${example}`);
  }

  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = Number(url.port || defaultPort);
  const options = parseUrlOptions(url.searchParams, isLoopbackHost(host));
  return {
    ...options,
    host,
    port,
    user,
    database,
    password: decode(url.password, example),
    location: `${scheme}//${options.socket ?? `${url.hostname}:${port}`}/${database}`,
  };
}

function decode(text: string, example: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw invalid(`the URL of the store has an unescaped "%" (write %25 for it): ${example}`);
  }
}

/** The driver's TLS options, or undefined without TLS. Throws `invalid` if the CA is unreadable. */
export function tlsOptions({ tls, authority }: DatabaseAddress): ConnectionOptions | undefined {
  if (tls === 'disable') {
    return undefined;
  }
  return {
    rejectUnauthorized: tls === 'verify-ca' || tls === 'verify-full',
    ...(tls === 'verify-ca' && { checkServerIdentity: () => undefined }),
    ...(authority !== undefined && { ca: readAuthority(authority) }),
  };
}

function readAuthority(authority: string): string | string[] {
  if (authority === systemAuthorities) {
    return [...getCACertificates('default'), ...getCACertificates('system')];
  }
  try {
    return readPemSetting(authority, readSmallFile);
  } catch (error) {
    throw new StorageError(
      'invalid',
      `sslrootcert cannot be read: ${(error as Error).message}`,
      error,
    );
  }
}
