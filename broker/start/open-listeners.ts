import type { CertificateRenewal } from '../config/certificate-renewal.ts';
import { httpListener, httpsListener } from '../listeners/http/http-listener.ts';
import { ListenError, type OpenListener } from '../listeners/listener.ts';
import type { MqttContext } from '../listeners/mqtt/mqtt-context.ts';
import { openMqttListener } from '../listeners/mqtt/mqtt-listener.ts';
import { MqttService } from '../listeners/mqtt/mqtt-service.ts';
import type { PluginListener } from '../plugins/load-plugins.ts';
import type { NodeContext } from '../plugins/session.ts';

/** Opens the listener for one address. */
export type ListenerOpener = (context: NodeContext, mqtt: () => MqttService) => Promise<OpenListener>;

const mqttSchemes = ['mqtt', 'mqtts', 'ws', 'wss'];
const otherSchemes = [...mqttSchemes, 'sqs', 'sqss'];

/** Finds the listener for the scheme of an address. @throws ListenError */
export function findListener(address: string, plugins: readonly PluginListener[]): ListenerOpener {
  const all = [httpListener, httpsListener, ...plugins];
  const url = URL.parse(address);
  const listener = all.find(({ scheme }) => url?.protocol === `${scheme}:`);
  if (url !== null && listener !== undefined) return (context) => listener.open(url, context);
  // Plugins come first, so a plugin for one of these schemes replaces the built-in listener.
  if (url !== null && mqttSchemes.includes(url.protocol.slice(0, -1)))
    return (context, mqtt) => openMqttListener(url, context, mqtt());
  if (url !== null && /^sqss?:$/.test(url.protocol))
    return async (context) => (await import('../listeners/sqs/sqs-listener.ts')).openSqsListener(url, context);
  const known = [...all.map(({ scheme }) => scheme), ...otherSchemes].map((scheme) => `${scheme}://`).join(', ');
  throw new ListenError('bad_url', `No listener speaks "${address}"; an address begins with one of ${known}`);
}

/** Opens all listeners. If one fails, closes the others again. */
export async function openListeners(
  openers: readonly ListenerOpener[],
  context: NodeContext,
  mqttContext: MqttContext,
  certificates: CertificateRenewal,
): Promise<readonly OpenListener[]> {
  const { tls } = context;
  const listeners: OpenListener[] = [];
  let service: MqttService | undefined;
  const mqtt = () => {
    service ??= new MqttService(mqttContext);
    return service;
  };
  try {
    for (const open of openers) {
      const listener = await open(context, mqtt);
      listeners.push(listener);
      const reload = listener.renewTls?.bind(listener);
      const others = [tls?.key, mqttContext.clientCa].filter((file) => file !== undefined);
      if (reload !== undefined && tls !== undefined) certificates.add({ cert: tls.cert, others, reload });
    }
  } catch (error) {
    await Promise.all([...listeners, service].map((listener) => listener?.close(0)));
    throw error;
  }
  // Commands and other nodes take the first address for the REST API.
  const isOther = ({ address }: OpenListener) => Number(otherSchemes.includes(address.split(':')[0]!));
  return listeners.sort((a, b) => isOther(a) - isOther(b));
}
