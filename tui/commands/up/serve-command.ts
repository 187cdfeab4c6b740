import { secretVariable } from '../serve/cluster-options.ts';
import type { ServeSettings } from '../serve/node-options.ts';
import { noFile, variableName } from '../serve/node-variables.ts';

/** The options of `chasqui serve` that reproduce these settings, except the cluster secret. */
export function serveOptions({ cluster, tls, ...settings }: ServeSettings): Readonly<Record<string, unknown>> {
  const { data, store, node, partitions, registration, logLevel, insecure, listen, localAdmin } = settings;
  const {
    acceptWeakDurability,
    acceptStorage,
    adminPasswordFile,
    rateLimit,
    queueMetrics,
    trustedProxies,
    plugins: plugin,
  } = settings;
  return {
    data,
    store,
    plugin,
    node,
    partitions,
    registration,
    'log-level': logLevel,
    listen,
    insecure,
    'tls-cert': tls?.cert,
    'tls-key': tls?.key,
    'tls-ca': tls?.ca,
    'local-admin': localAdmin,
    'mqtt-anonymous-user': settings.mqttAnonymousUser,
    'mqtt-anonymous-origin': settings.mqttAnonymousOrigins,
    'mqtt-unknown-users': settings.mqttUnknownUsers,
    'mqtt-client-ca': settings.mqttClientCa,
    'mqtt-auto-topics': settings.mqttAutoTopics,
    'mqtt-in-flight-max': settings.mqttInFlightMax,
    'mqtt-session-expiry-max': settings.mqttSessionExpiryMax && `${settings.mqttSessionExpiryMax}ms`,
    'sqs-anonymous-user': settings.sqsAnonymousUser,
    'rate-limit': rateLimit,
    'max-feature-level': settings.maxFeatureLevel,
    'queue-metrics': queueMetrics,
    'allow-origin': settings.allowedOrigins,
    'trusted-proxies': trustedProxies,
    'http-keep-alive': settings.httpKeepAliveMs && `${settings.httpKeepAliveMs}ms`,
    'webhook-allow': settings.webhookAllow,
    'webhook-connections': settings.webhookConnections,
    'admin-password-file': adminPasswordFile,
    'accept-weak-durability': acceptWeakDurability,
    'accept-storage': acceptStorage,
    ...(cluster && {
      coordinator: cluster.coordinator,
      'peer-listen': cluster.peerListen,
      'peer-advertise': cluster.peerAdvertise,
      'expect-nodes': cluster.expectNodes,
      copies: cluster.copies,
      'min-in-sync': cluster.minInSync,
      'peer-ca': cluster.tls?.ca,
      'peer-cert': cluster.tls?.cert,
      'peer-key': cluster.tls?.key,
    }),
  };
}

/**
 * The arguments that run a node with these settings. Secrets are left out, because all users of a machine can see
 * arguments.
 */
export function serveArguments(settings: ServeSettings): string[] {
  const secret = hasPassword(settings) ? { store: undefined } : {};
  const words = Object.entries({ ...serveOptions(settings), ...secret }).flatMap(([name, value]) => {
    if (value === undefined || value === false) return [];
    if (value === true) return [`--${name}`];
    return [value].flat().map((one) => `--${name}=${one}`);
  });
  return ['serve', ...words];
}

/**
 * Builds the environment of a node's child process: `env` without node settings, plus the secrets, which must not
 * appear in its arguments.
 */
export function serveEnvironment(settings: ServeSettings, env: NodeJS.ProcessEnv = process.env): NodeJS.ProcessEnv {
  const { cluster, store } = settings;
  const others = Object.entries(env).filter(([name]) => !name.startsWith('CHASQUI_NODE_'));
  return {
    ...Object.fromEntries(others),
    [variableName('config')]: noFile,
    ...(cluster !== undefined && { [secretVariable]: cluster.secret }),
    ...(hasPassword(settings) && { [variableName('store')]: store }),
  };
}

/** Whether the store is a database URL, which may contain credentials. */
function hasPassword({ store }: ServeSettings): boolean {
  return store.includes('://');
}
