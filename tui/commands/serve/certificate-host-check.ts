import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { readSmallFile } from '../../../proto/shared/read-small-file.ts';
import { fileTextOf } from '../../../proto/shared/text/text-file.ts';
import type { ServeSettings } from './node-options.ts';

/** The host of a URL as a certificate names it: an IPv6 address has no brackets. */
export const hostOf = (url: string): string => new URL(url).hostname.replace(/^\[|\]$/g, '');

/** Whether a certificate file lacks this host. An unreadable file is left to the node's error. */
export function lacksHost(file: string, host: string): boolean {
  try {
    const certificate = new X509Certificate(fileTextOf(readSmallFile(file)));
    const match = isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host);
    return match === undefined;
  } catch {
    return false;
  }
}

/**
 * A warning for a node whose certificate lacks its advertised host. The node still starts, because
 * a proxy with another certificate may respond there.
 */
export function advertiseWarning({ advertise, tls }: ServeSettings): string | undefined {
  if (tls === undefined || !advertise?.startsWith('https:')) {
    return undefined;
  }

  const host = hostOf(advertise);
  return lacksHost(tls.cert, host)
    ? `${tls.cert} does not cover ${host}, so clients will refuse it at ${advertise}. If chasqui cert dev created it, run that again with --host ${host}.`
    : undefined;
}
