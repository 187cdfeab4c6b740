// Explains the settings of `mosquitto.conf`. Definitions cannot change how nodes listen, so these
// become notes.
import type { SkippedItem } from './converter-base.ts';
import type { MosquittoSetting } from './mosquitto-files.ts';

/** The user who stands for clients without a user name. */
export const anonymous = 'mqtt-anonymous';

const plugin = 'Users and permissions that a plugin keeps are not imported.';
const reasons: Readonly<Record<string, string>> = {
  plugin,
  auth_plugin: plugin,
  global_plugin: plugin,
  plugin_load: plugin,
  connection: 'Chasqui opens no bridges. Let the other broker connect to Chasqui.',
  mount_point: 'Chasqui adds no prefix to topic names. These clients must write it themselves.',
  require_certificate: 'Chasqui also lets in a client with a password and no certificate.',
  use_identity_as_username:
    'Each common name needs a user. Only those in the password or ACL file are created.',
};
/** The settings that are converted, or that only concern Mosquitto's own process. */
const unlisted =
  /^(?:listener|port|bind_address|protocol|(?:ca|cert|key)file|(?:listener_)?allow_anonymous|per_listener_settings|(?:acl|password|pid)_file|user|(?:log|persistence|autosave).*)$/;
/**
 * The other settings that are known to leave permissions alone: limits, details of connections, and
 * bridges.
 */
const withoutPermissions = [
  /^(?:(?:global_)?max_|tls_|ciphers|websockets_|retain_|queue_|persistent_|upgrade_|store_|set_|sys_|socket_|packet_)/,
  /^(?:memory_limit|message_size_limit|retry_interval|connection_messages|capath|dhparamfile|bind_interface|http_dir)$/,
  /^(?:allow_duplicate_messages|allow_zero_length_clientid|(?:listener_)?auto_id_prefix|check_retain_source)$/,
  /^(?:bridge_|remote_|local_|notification)/,
  /^(?:connection|address(?:es)?|topic|cleansession|try_private|start_type|round_robin|threshold)$/,
  /^(?:restart_timeout|idle_timeout|keepalive_interval)$/,
];

const lastValue = (settings: readonly MosquittoSetting[], key: string) =>
  settings.findLast((one) => one.key === key)?.value;
const isListener = ({ key }: MosquittoSetting) => key === 'listener' || key === 'port';

/** The first setting that may limit permissions in a way that the import does not understand. */
export const unknownAccessSetting = (settings: readonly MosquittoSetting[]) =>
  settings.find(
    ({ key, value }) =>
      value !== 'false' && ![unlisted, ...withoutPermissions].some((known) => known.test(key)),
  );

/**
 * Whether any listener lets anonymous clients in. Mosquitto does so by default only without a
 * listener.
 */
export function allowsAnonymous(settings: readonly MosquittoSetting[]): boolean {
  const listeners = listenersOf(settings);
  if (listeners.length === 0) {
    return (lastValue(settings, 'allow_anonymous') ?? 'true') === 'true';
  }
  const isPerListener = lastValue(settings, 'per_listener_settings') === 'true';
  const valueFor = (own: readonly MosquittoSetting[]) =>
    lastValue(own, 'listener_allow_anonymous') ??
    lastValue(isPerListener ? own : settings, 'allow_anonymous');
  return listeners.some(({ own }) => valueFor(own) === 'true');
}

/**
 * Lists the listeners, and the settings without an equivalent. It repeats no value that may be a
 * password.
 */
export function skippedSettings(settings: readonly MosquittoSetting[]): SkippedItem[] {
  const skip = ({ key, at }: MosquittoSetting, name: string, reason: string): SkippedItem => ({
    action: 'skip',
    kind: key,
    name,
    reason,
    path: at,
  });
  const explained = settings.filter(
    ({ key, value }) => Object.hasOwn(reasons, key) && value !== 'false',
  );
  const others = settings.filter(({ key }) => !Object.hasOwn(reasons, key) && !unlisted.test(key));
  const otherKeys = [...new Set(others.map(({ key }) => key))].join(', ');
  return [
    ...listenersOf(settings).map(({ start, own }) =>
      skip(start, start.value, listenAdvice(start, own)),
    ),
    ...explained.map((setting) => skip(setting, setting.value, reasons[setting.key]!)),
    ...others
      .slice(0, 1)
      .map((first) => skip({ ...first, key: 'settings' }, otherKeys, 'These are not imported.')),
  ];
}

/** Groups the settings by listener. Settings before the first `listener` line belong to `port`. */
function listenersOf(
  settings: readonly MosquittoSetting[],
): { start: MosquittoSetting; own: MosquittoSetting[] }[] {
  const groups: MosquittoSetting[][] = [[]];
  for (const setting of settings) {
    if (setting.key === 'listener') {
      groups.push([]);
    }
    groups.at(-1)!.push(setting);
  }
  return groups.flatMap((own) => own.filter(isListener).map((start) => ({ start, own })));
}

function listenAdvice({ value }: MosquittoSetting, own: readonly MosquittoSetting[]): string {
  const [port, host = lastValue(own, 'bind_address') ?? '0.0.0.0'] = value.split(/\s+/);
  if (port === '0') {
    return 'Chasqui does not listen on Unix sockets.';
  }
  const cert = lastValue(own, 'certfile');
  const scheme = `${lastValue(own, 'protocol') === 'websockets' ? 'ws' : 'mqtt'}${cert ? 's' : ''}`;
  const options = [
    `--listen ${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}`,
    cert && `--tls-cert ${cert} --tls-key ${lastValue(own, 'keyfile') ?? 'FILE'}`,
    lastValue(own, 'use_identity_as_username') === 'true' &&
      `--mqtt-client-ca ${lastValue(own, 'cafile') ?? 'FILE'}`,
    !cert && !/^(?:127\.|::1$|localhost$)/.test(host) && '--insecure',
  ];
  return `Add \`${options.filter(Boolean).join(' ')}\` to \`chasqui serve\`.`;
}
