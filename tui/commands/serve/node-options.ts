import { isIP } from 'node:net';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import type { NodeSettings } from '../../../broker/main.ts';
import { limits } from '../../../proto/limits.ts';
import { defined } from '../../operations/defined.ts';
import { type CommandError, usageError } from '../command-error.ts';
import { defaultUrl } from '../connection/default-url.ts';
import {
  choice,
  duration,
  flag,
  integer,
  type Option,
  type OptionSet,
  repeated,
  text,
  type ValuesOf,
} from '../option.ts';
import { parseOrigin } from './allowed-origin.ts';
import { clusterOptions, clusterSettings, secretVariable } from './cluster-options.ts';
import { refuseForgottenStore, type StorePlace } from './forgotten-store.ts';
import { type ConfigFile, type Env, fromHome, mergeVariables, readConfigFile, variableName } from './node-variables.ts';
import { unlessRefused } from './run-node.ts';

const registrations = ['open', 'closed'] as const;
const logLevels = ['debug', 'info', 'warn', 'error', 'silent'] as const;
const keepAliveRange = { min: 5_000, max: 3_600_000 };

/** Options that say where a node keeps its data. */
export const storeOptions = {
  data: text('folder', 'Data folder; default $XDG_DATA_HOME/chasqui or ~/.local/share/chasqui'),
  store: text('url', 'Where messages are kept; default sqlite: in the data folder'),
  config: text(
    'file',
    'Settings, one CHASQUI_NODE_…=value a line; default node.env in $XDG_CONFIG_HOME/chasqui or ~/.config/chasqui, if it is there; none: no file',
  ),
} satisfies OptionSet;

export const acceptWeakDurability = flag('Accept a database server whose settings may lose confirmed messages');

/** The command-line options of a node. Each has an environment variable, such as `CHASQUI_NODE_LOG_LEVEL`. */
export const nodeOptions = {
  ...storeOptions,
  plugin: repeated('file', 'A module with one more kind of --store or --listen, repeatable'),
  listen: repeated(
    'url',
    `Address to listen on, repeatable: http, https, for MQTT mqtt, mqtts, ws, wss, and for SQS sqs, sqss; default ${defaultUrl}`,
  ),
  node: text('name', 'Name of the node; default node1, and none in a cluster'),
  partitions: integer(
    `Number of partitions, fixed at the first start; default ${limits.partitionsDefault}`,
    1,
    limits.partitionsMax,
  ),
  registration: choice('who', registrations, 'Who may register; default open on loopback without a proxy, else closed'),
  trustedProxies: repeated(
    'address',
    'IP address or range of a reverse proxy whose X-Forwarded-For is trusted, repeatable',
  ),
  httpKeepAlive: duration('How long an HTTP connection stays open between requests; default 72s', keepAliveRange),
  allowOrigin: repeated('origin', 'A web site whose pages may call the REST API (CORS), repeatable; default none'),
  webhookAllow: repeated('address', 'IP address or range that webhooks may call although it is not public, repeatable'),
  webhookConnections: integer(
    `Most connections of all webhooks of this node; default a quarter of the limit on open files, up to ${limits.webhookConnectionsDefaultMax}`,
    1,
    limits.webhookRequestsMax,
  ),
  mqttAnonymousUser: text('user', 'The user that MQTT clients without a password act as; default: they are refused'),
  mqttAnonymousOrigin: repeated('origin', 'A web site whose pages may use MQTT without a password, repeatable'),
  mqttUnknownUsers: choice('action', ['refuse', 'anonymous'] as const, 'For unknown MQTT user names; default refuse'),
  mqttClientCa: text('file', 'CA of the certificates that log MQTT clients in; the common name is the user'),
  mqttAutoTopics: choice('state', ['on', 'off'] as const, 'Whether MQTT clients create missing topics; default on'),
  mqttInFlightMax: integer('Most unacknowledged messages to an MQTT client; default 256 to 1024', 1, 10_000),
  mqttSessionExpiryMax: duration('Ends MQTT sessions after this long an absence; default never', { min: 1_000 }),
  sqsAnonymousUser: text('user', 'For tests: SQS clients with any key act as this user; default: they are refused'),
  rateLimit: integer('Calls per second that one user may make; default no limit'),
  queueMetrics: integer(
    `How many of the busiest queues and subscriptions have metrics of their own; default ${limits.queueMetricsDefault}, 0: no queue has any`,
    0,
    limits.queueMetricsMax,
  ),
  maxFeatureLevel: integer('Do not raise the feature level above this, so that an upgrade can be undone'),
  adminPasswordFile: text('file', 'The password of the user admin, who is created at the first start'),
  logLevel: choice('level', logLevels, 'Log level; default info'),
  tlsCert: text('file', 'Certificate for https, mqtts and wss, with --tls-key; a renewed one is loaded automatically'),
  tlsKey: text('file', 'Private key for --tls-cert'),
  tlsCa: text('file', 'Private CA of --tls-cert, for commands on this machine'),
  acceptWeakDurability,
  acceptStorage: text(
    'code',
    'Start once on a store that failed, is empty or belongs to a cluster; the refusal prints the code',
  ),
  insecure: flag('Listen without TLS on an address that others can reach'),
  ...clusterOptions,
} satisfies OptionSet;
export type NodeOptions = ValuesOf<typeof nodeOptions>;

/** The options that locate a node's database for the `storage` commands, with --plugin for other database types. */
export const anyStoreOptions = { ...storeOptions, plugin: nodeOptions.plugin } satisfies OptionSet;

export type ServeSettings = NodeSettings;

const variables: ReadonlySet<string> = new Set([...Object.keys(nodeOptions).map(variableName), secretVariable]);

/** Reads the node's settings file, if it has one. @throws CommandError `usage` */
export const configFile = ({ config }: Pick<NodeOptions, 'config'>, env: Env): ConfigFile | undefined =>
  readConfigFile(config, env, variables);

type StoreOptions = ValuesOf<typeof storeOptions>;

/**
 * Merges a node's variables from the environment and the settings file.
 * @throws CommandError `usage`, also if they name no existing store but did as earlier versions parsed them
 */
export function nodeVariables(typed: Partial<StoreOptions>, env: Env): Env {
  const file = configFile({ config: typed.config }, env);
  const merged = mergeVariables(file, env, variables);
  const before = mergeVariables(file && { ...file, variables: file.before }, env, variables);
  const options = { data: typed.data, store: typed.store, config: typed.config };
  refuseForgottenStore(
    placeOf(options, merged, fromHome),
    placeOf(options, before, (path) => path),
  );
  return merged;
}

/**
 * Builds a node's settings. Options override variables, which override defaults. With `localAdmin`, the node keeps an
 * admin token in its data folder.
 * @throws CommandError `usage`
 */
export function nodeSettings(typed: NodeOptions, env: Env, localAdmin: boolean): NodeSettings {
  const given = withFilesFromHome({ ...typed, ...fromVariables(nodeOptions, typed, env) }, env);
  const { webhookConnections, rateLimit, queueMetrics, maxFeatureLevel, adminPasswordFile } = given;
  const listen = given.listen.length === 0 ? [defaultUrl] : given.listen;
  const loopback = listen.every((address) => isLoopback(listenUrl(address).hostname));
  return {
    node: nodeName(given.node),
    ...storePlace(typed, env),
    ...(given.plugin.length === 0 ? {} : { plugins: given.plugin }),
    acceptWeakDurability: given.acceptWeakDurability,
    ...(given.acceptStorage === undefined ? {} : { acceptStorage: given.acceptStorage }),
    listen,
    partitions: given.partitions,
    localAdmin,
    registration: given.registration ?? (loopback && given.trustedProxies.length === 0 ? 'open' : 'closed'),
    ...(given.allowOrigin.length === 0 ? {} : { allowedOrigins: given.allowOrigin.map(parseOrigin) }),
    ...(given.trustedProxies.length === 0 ? {} : { trustedProxies: ranges('trusted-proxies', given.trustedProxies) }),
    ...(given.webhookAllow.length === 0 ? {} : { webhookAllow: ranges('webhook-allow', given.webhookAllow) }),
    ...defined({ webhookConnections, rateLimit, queueMetrics, maxFeatureLevel, adminPasswordFile }),
    ...defined({ httpKeepAliveMs: given.httpKeepAlive, sqsAnonymousUser: given.sqsAnonymousUser }),
    logLevel: given.logLevel ?? 'info',
    insecure: given.insecure,
    ...tlsOf(given),
    ...mqttOf(given),
    ...defined({ mqttInFlightMax: given.mqttInFlightMax, mqttSessionExpiryMax: given.mqttSessionExpiryMax }),
    cluster: clusterSettings(given, env),
  };
}

function mqttOf(given: NodeOptions): Partial<NodeSettings> {
  const { mqttAnonymousUser, mqttAnonymousOrigin, mqttUnknownUsers, mqttClientCa, mqttAutoTopics } = given;
  if (mqttUnknownUsers === 'anonymous' && mqttAnonymousUser === undefined)
    throw usageError('--mqtt-unknown-users anonymous needs --mqtt-anonymous-user USER.');
  if (mqttClientCa === '') throw usageError('--mqtt-client-ca is empty: name a file, or leave it out.');
  if (mqttClientCa !== undefined && !given.listen.some((url) => /^(mqtts|wss):$/.test(listenUrl(url).protocol)))
    throw usageError('--mqtt-client-ca needs an address with TLS: add --listen mqtts://… or wss://…');
  const origins = mqttAnonymousOrigin.map((text) => {
    const origin = URL.parse(text)?.origin ?? 'null';
    if (origin !== 'null') return origin;
    throw usageError(`--mqtt-anonymous-origin: "${text}" is not a web site; write https://dashboard.example.com.`);
  });
  return defined({
    mqttAnonymousUser,
    mqttUnknownUsers,
    mqttClientCa,
    mqttAutoTopics,
    mqttAnonymousOrigins: origins.length === 0 ? undefined : origins,
  });
}

function tlsOf({ tlsCert: cert, tlsKey: key, tlsCa: ca }: NodeOptions): Pick<NodeSettings, 'tls'> {
  if (cert !== undefined && key !== undefined) return { tls: { cert, key, ca } };
  if (cert === undefined && key === undefined && ca === undefined) return {};
  throw usageError('--tls-cert and --tls-key belong together.');
}

/** The data folder and store that a node would use with these options. */
export const storePlace = (typed: StoreOptions, env: Env): StorePlace => placeOf(typed, env, fromHome);

/**
 * Locates the store for a `storage` command, as `serve` would.
 * @throws CommandError `usage` if the settings name no store, and the node of the data folder uses another one
 */
export async function locateStore(typed: StoreOptions, shellEnv: Env): Promise<StorePlace> {
  const env = nodeVariables(typed, shellEnv);
  const place = storePlace(typed, env);
  const { store: named = typed.store } = fromVariables(storeOptions, typed, env);
  if (named !== undefined) return place;
  const { requireDefaultStore } = await import('../../../broker/offline/stopped-store.ts');
  await unlessRefused(requireDefaultStore(place.store, place.data));
  return place;
}

/** Locates a node's database with `locateStore`. Loads the plugins that it or `otherStores` need. */
export async function prepareStore(typed: ValuesOf<typeof anyStoreOptions>, shellEnv: Env, ...otherStores: string[]) {
  const env = nodeVariables(typed, shellEnv);
  const place = await locateStore(typed, shellEnv);
  const { plugin = typed.plugin } = fromVariables(anyStoreOptions, typed, env);
  const files = plugin.map((file) => fromHome(file, env));
  const { loadStorePlugins } = await import('../../../broker/plugins/load-plugins.ts');
  await unlessRefused(loadStorePlugins(files, [place.store, ...otherStores]));
  return place;
}

function placeOf(typed: StoreOptions, env: Env, expand: (path: string, env: Env) => string): StorePlace {
  const given = { ...typed, ...fromVariables(storeOptions, typed, env) };
  // Usually an unset shell variable. An empty path would mean the current directory.
  if (given.data === '') throw usageError('--data is empty: name a folder, or leave it out.');
  const data = resolve(given.data === undefined ? defaultData(env) : expand(given.data, env));
  const [, file] = /^sqlite:(.+)$/s.exec(given.store ?? '') ?? [];
  const store = file === undefined ? given.store : `sqlite:${expand(file, env)}`;
  return { data, store: store ?? `sqlite:${join(data, 'chasqui.db')}` };
}

/** Replaces `~` in all options that name files. */
function withFilesFromHome(given: NodeOptions, env: Env): NodeOptions {
  const named = Object.entries<Option<unknown>>(nodeOptions).filter(([, { placeholder }]) => placeholder === 'file');
  const expanded = named.map(([key]) => {
    const value = given[key as keyof NodeOptions];
    if (Array.isArray(value)) return [key, value.map((path: string) => fromHome(path, env))];
    return [key, typeof value === 'string' ? fromHome(value, env) : value];
  });
  return { ...given, ...Object.fromEntries(expanded) };
}

function nodeName(given = 'node1'): string {
  if (/^[A-Za-z0-9._-]{1,64}$/.test(given)) return given;
  throw usageError(`A node cannot be called "${given}": 1 to 64 characters of A-Z a-z 0-9 . _ -`);
}

/** Reads from environment variables the options that were not given on the command line. */
export function fromVariables<S extends OptionSet>(options: S, typed: ValuesOf<S>, env: Env): Partial<ValuesOf<S>> {
  const found: Record<string, unknown> = {};
  for (const [key, option] of Object.entries<Option<unknown>>(options)) {
    const name = variableName(key);
    const value = env[name];
    const absent = JSON.stringify(typed[key]) === JSON.stringify(option.absent);
    if (absent && value !== undefined && value !== '') found[key] = parseVariable(name, option, value);
  }
  return found as Partial<ValuesOf<S>>;
}

function parseVariable(name: string, option: Option<unknown>, value: string): unknown {
  if (option.repeatable === true) return value.split(',');
  if (option.placeholder === undefined) {
    if (['1', 'true'].includes(value.toLowerCase())) return true;
    if (['0', 'false'].includes(value.toLowerCase())) return false;
    throw usageError(`${name}: "${value}" is neither true nor false.`);
  }
  try {
    return option.parse(option.choices === undefined ? value : value.toLowerCase());
  } catch (error) {
    throw usageError(`${name}: ${(error as CommandError).message}`);
  }
}

function defaultData(env: Env): string {
  const home = env.XDG_DATA_HOME ? env.XDG_DATA_HOME : join(env.HOME ?? homedir(), '.local', 'share');
  return join(home, 'chasqui');
}

function listenUrl(address: string): URL {
  if (URL.canParse(address)) return new URL(address);
  throw usageError(`"${address}" is not an address to listen on; write ${defaultUrl}.`);
}

function isLoopback(hostname: string): boolean {
  return hostname === 'localhost' || hostname === '[::1]' || /^127(\.\d+){3}$/.test(hostname);
}

/** Parses the IP addresses and ranges of an option. @throws CommandError `usage` */
function ranges(option: string, typed: readonly string[]): readonly string[] {
  const addresses = typed.flatMap((list) => list.split(',')).map((address) => address.trim());
  const wrong = addresses.find((address) => !isAddressOrRange(address));
  if (wrong === undefined) return addresses;
  throw usageError(`--${option}: "${wrong}" is not an IP address or range; write 10.0.0.7 or 10.0.0.0/8.`);
}

function isAddressOrRange(text: string): boolean {
  const [address = '', bits, ...more] = text.split('/');
  const family = isIP(address);
  if (family === 0 || more.length > 0) return false;
  if (bits === undefined) return true;
  return /^\d{1,3}$/.test(bits) && Number(bits) <= (family === 4 ? 32 : 128);
}
