import { withoutSecrets } from '../../proto/shared/text/redact-secrets.ts';
import { ListenError, type OpenListener } from '../listeners/listener.ts';
import type { MqttContext } from '../listeners/mqtt/mqtt-context.ts';
import type { MqttService } from '../listeners/mqtt/mqtt-service.ts';
import type { NodeContext } from '../listeners/plugin-session.ts';
import type { PluginListener } from '../plugins/load-plugins.ts';
import type { CertificateRenewal } from './certificate-renewal.ts';

/** Opens the listener for one address. `mqtt` returns the service that all MQTT listeners share. */
type OpenAddress = (
  context: NodeContext,
  mqtt: (Service: typeof MqttService) => MqttService,
) => Promise<OpenListener>;
/** Loads the code of a listener. A node loads only the protocols that it serves. */
export type ListenerLoader = () => Promise<OpenAddress>;

const httpSchemes = ['http', 'https'];
const mqttSchemes = ['mqtt', 'mqtts', 'ws', 'wss'];
const sqsSchemes = ['sqs', 'sqss'];
const otherSchemes = [...mqttSchemes, ...sqsSchemes];

/** Finds the listener for the scheme of an address. @throws ListenError */
export function findListener(address: string, plugins: readonly PluginListener[]): ListenerLoader {
  const url = URL.parse(address);
  if (url !== null) {
    const scheme = url.protocol.slice(0, -1);
    if (httpSchemes.includes(scheme)) {
      return () => loadHttp(url);
    }
    // A plugin for a scheme of MQTT or SQS replaces the built-in listener.
    const plugin = plugins.find((plugin) => plugin.scheme === scheme);
    if (plugin !== undefined) {
      return async () => (context) => plugin.open(url, context);
    }
    if (mqttSchemes.includes(scheme)) {
      return () => loadMqtt(url);
    }
    if (sqsSchemes.includes(scheme)) {
      return () => loadSqs(url);
    }
  }
  const schemes = [...httpSchemes, ...plugins.map(({ scheme }) => scheme), ...otherSchemes];
  const known = schemes.map((scheme) => `${scheme}://`).join(', ');
  throw new ListenError(
    'bad_url',
    `No listener speaks "${withoutSecrets(address)}"; an address begins with one of ${known}`,
  );
}

async function loadHttp(url: URL): Promise<OpenAddress> {
  const { httpListener, httpsListener } = await import('../listeners/http/http-listener.ts');
  return (context) => (url.protocol === 'http:' ? httpListener : httpsListener).open(url, context);
}

async function loadMqtt(url: URL): Promise<OpenAddress> {
  const { openMqttListener } = await import('../listeners/mqtt/mqtt-listener.ts');
  const { MqttService } = await import('../listeners/mqtt/mqtt-service.ts');
  return (context, mqtt) => openMqttListener(url, context, mqtt(MqttService));
}

async function loadSqs(url: URL): Promise<OpenAddress> {
  const { openSqsListener } = await import('../listeners/sqs/sqs-listener.ts');
  return (context) => openSqsListener(url, context);
}

/** Opens all listeners. If one fails, closes the others again. */
export async function openListeners(
  openers: readonly OpenAddress[],
  context: NodeContext,
  mqttContext: MqttContext,
  certificates: CertificateRenewal,
): Promise<readonly OpenListener[]> {
  const { tls } = context;
  const listeners: OpenListener[] = [];
  let service: MqttService | undefined;
  const mqtt = (Service: typeof MqttService) => {
    service ??= new Service(mqttContext);
    return service;
  };
  try {
    for (const open of openers) {
      const listener = await open(context, mqtt);
      listeners.push(listener);
      const reload = listener.renewTls?.bind(listener);
      if (reload === undefined || tls === undefined) {
        continue;
      }
      const files = {
        'tls-cert': tls.cert,
        'tls-ca': tls.ca,
        'mqtt-client-ca': mqttContext.clientCa,
      };
      certificates.add({ key: tls.key, certificates: files, reload });
    }
  } catch (error) {
    await Promise.all([...listeners, service].map((listener) => listener?.close(0)));
    throw error;
  }
  // Commands and other nodes take the first address for the REST API.
  const isOther = ({ address }: OpenListener) =>
    Number(otherSchemes.includes(address.split(':')[0]!));
  return listeners.sort((a, b) => isOther(a) - isOther(b));
}
