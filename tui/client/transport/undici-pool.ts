import { rootCertificates } from 'node:tls';
// Imported by file name, because Bun replaces plain `undici` with its own incomplete version.
import { Pool } from 'undici/index.js';
import type { OpenPool } from './pool.ts';

const connectTimeoutMs = 3_000;

/** Opens connections with undici. `ca` is a PEM certificate to trust in addition to the public CAs. */
export function undiciPools(ca?: string): OpenPool {
  const connect = { timeout: connectTimeoutMs, ...(ca === undefined ? {} : { ca: [...rootCertificates, ca] }) };
  // undici's timeouts are off because long-polls are silent for up to a minute. The transport sets its own deadlines.
  return (origin) => new Pool(origin, { connect, headersTimeout: 0, bodyTimeout: 0 });
}
