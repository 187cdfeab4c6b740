import type { CertificateRenewal } from '../config/certificate-renewal.ts';
import { httpListener, httpsListener } from '../listeners/http/http-listener.ts';
import { ListenError, type OpenListener } from '../listeners/listener.ts';
import type { PluginListener } from '../plugins/load-plugins.ts';
import type { NodeContext } from '../plugins/session.ts';

/** Opens the listener for one address. */
export type ListenerOpener = (context: NodeContext) => Promise<OpenListener>;

/** Finds the listener for the scheme of an address. @throws ListenError */
export function findListener(address: string, plugins: readonly PluginListener[]): ListenerOpener {
  const all = [httpListener, httpsListener, ...plugins];
  const url = URL.parse(address);
  const listener = all.find(({ scheme }) => url?.protocol === `${scheme}:`);
  if (url !== null && listener !== undefined) return (context) => listener.open(url, context);
  const known = all.map(({ scheme }) => `${scheme}://`).join(', ');
  throw new ListenError('bad_url', `No listener speaks "${address}"; an address begins with one of ${known}`);
}

/** Opens all listeners. If one fails, closes the others again. */
export async function openListeners(
  openers: readonly ListenerOpener[],
  context: NodeContext,
  certificates: CertificateRenewal,
): Promise<readonly OpenListener[]> {
  const { tls } = context;
  const listeners: OpenListener[] = [];
  try {
    for (const open of openers) {
      const listener = await open(context);
      listeners.push(listener);
      const reload = listener.renewTls?.bind(listener);
      if (reload !== undefined && tls !== undefined) certificates.add({ cert: tls.cert, others: [tls.key], reload });
    }
  } catch (error) {
    await Promise.all(listeners.map((listener) => listener.close(0)));
    throw error;
  }
  return listeners;
}
