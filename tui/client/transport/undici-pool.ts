import { readFileSync } from 'node:fs';
import * as tls from 'node:tls';
// Imported by file name, because Bun replaces plain `undici` with its own incomplete version.
import { Pool } from 'undici/index.js';
import type { Pool as ClientPool, OpenPool } from './pool.ts';
import { SocketPool } from './socket-pool.ts';

const connectTimeoutMs = 3_000;

/** Whether Jest, Vitest or Sinon has replaced the timers. undici then cannot reuse a connection, or finish closing. */
const hasFakeTimers = (): boolean => 'clock' in (globalThis.setImmediate ?? {});

/** Opens connections with undici. `ca` is a PEM certificate to trust in addition to the CAs that Node trusts. */
export function undiciPools(ca?: string, transport: 'auto' | 'rest' = 'auto'): OpenPool {
  const connect = { timeout: connectTimeoutMs, ...(ca === undefined ? {} : { ca: [...defaultAuthorities(), ca] }) };
  // undici's timeouts are off because long-polls are silent for up to a minute. The transport sets its own deadlines.
  const options = { connect, headersTimeout: 0, bodyTimeout: 0 };
  return (origin) => {
    const [reusing, singleUse] = [new Pool(origin, options), new Pool(origin, { ...options, pipelining: 0 })];
    const end = async (how: 'close' | 'destroy') => {
      const ended = Promise.allSettled([reusing[how](), singleUse[how]()]);
      if (!hasFakeTimers()) await ended;
    };
    const rest: ClientPool = {
      dispatch: (request, handler) => reusing.dispatch(request, handler),
      close: () => end('close'),
      destroy: () => end('destroy'),
    };
    const usual = transport === 'rest' ? rest : new SocketPool(rest, (request) => reusing.upgrade(request));
    return {
      dispatch: (request, handler) => (hasFakeTimers() ? singleUse : usual).dispatch(request, handler),
      close: () => usual.close(),
      destroy: () => usual.destroy(),
    };
  };
}

/** The CAs that Node trusts without the option `ca`. Node 20 cannot list those of `NODE_EXTRA_CA_CERTS`. */
function defaultAuthorities(): readonly string[] {
  if (tls.getCACertificates !== undefined) return tls.getCACertificates();
  try {
    return [...tls.rootCertificates, readFileSync(process.env.NODE_EXTRA_CA_CERTS ?? '', 'utf8')];
  } catch {
    return tls.rootCertificates;
  }
}
