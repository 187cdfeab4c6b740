import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import { StorageError } from '../storage-adapter.ts';
import type { ServerAddress } from './server-address.ts';

/** The driver's TLS options, or undefined without TLS. Throws `invalid` if the CA file cannot be read. */
export function tlsOptions({ tls, authority }: ServerAddress): ConnectionOptions | undefined {
  if (tls === 'disable') return undefined;
  return {
    rejectUnauthorized: tls === 'verify-full',
    ...(authority !== undefined && { ca: readAuthority(authority) }),
  };
}

function readAuthority(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new StorageError('invalid', `sslrootcert cannot be read: ${(error as Error).message}`, error);
  }
}

/** Advice for a connection error caused by TLS settings. Undefined for other errors, which a retry may fix. */
export function tlsAdvice({ code = '', message }: { code?: string; message: string }): string | undefined {
  if (/certificate's altnames/.test(message)) return 'name the server in the URL as its certificate does';
  if (/CERT|SIGNATURE|^ERR_(?:TLS|SSL)_/.test(code) || /certificate/.test(message)) {
    return 'name the authority of its certificate with ?sslrootcert=FILE';
  }
  if (/(?:support|secure).* (?:SSL|secure) connection/i.test(message)) {
    return 'add ?sslmode=disable if nobody can listen on the way there';
  }
  return undefined;
}
