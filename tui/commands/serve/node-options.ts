import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import type { NodeSettings } from '../../../broker/main.ts';
import {
  adminPasswordVariable,
  defaultUrl,
  settingTable,
  storeSettingTable,
} from '../../../proto/node-settings.ts';
import { isLoopbackHost } from '../../../proto/shared/text/loopback.ts';
import { isPemText } from '../../../proto/shared/text/pem-text.ts';
import { withoutSecrets } from '../../../proto/shared/text/redact-secrets.ts';
import { isWildcard, parseNodeAddress } from '../../client/internal.ts';
import { formatCommand } from '../../text/suggested-commands.ts';
import { CommandError, usageError } from '../command-error.ts';
import type { Option, OptionSet, ValuesOf } from '../option.ts';
import { parsePemOption, storeCaVariable, withStoreCa } from './ca-settings.ts';
import { clusterSettings, secretVariable } from './cluster-options.ts';
import { checkDefaultStoreForCommand, lastStoreUnless } from './default-store-check.ts';
import {
  type ConfigFile,
  type Env,
  expandHome,
  mergeVariables,
  readConfigFile,
  variableName,
} from './env-and-config-file.ts';
import { refuseIfLegacyStore, type StoreLocation } from './legacy-store-check.ts';
import { withStartErrors } from './run-node.ts';
import { settingFlags, toFields } from './setting-flags.ts';

/** Options that say where a node keeps its data. */
export const storeOptions = settingFlags(storeSettingTable);

/**
 * The command-line options of a node. Each has an environment variable, such as
 * `CHASQUI_NODE_LOG_LEVEL`.
 */
export const nodeOptions = settingFlags(settingTable);
export type NodeOptions = ValuesOf<typeof nodeOptions>;

/**
 * The options that locate a node's database for the `storage` commands, with --plugin for other
 * database types.
 */
export const anyStoreOptions = { ...storeOptions, plugin: nodeOptions.plugin } satisfies OptionSet;

export type ServeSettings = NodeSettings;

const variables: ReadonlySet<string> = new Set([
  ...Object.keys(nodeOptions).map(variableName),
  secretVariable,
  adminPasswordVariable,
  storeCaVariable,
]);

/** Reads the node's settings file, if it has one. @throws CommandError `usage` */
export const configFile = (
  { config }: Pick<NodeOptions, 'config'>,
  env: Env,
): ConfigFile | undefined => readConfigFile(config, env, variables);

type StoreOptions = ValuesOf<typeof storeOptions>;

/**
 * Merges a node's variables from the environment and the settings file.
 * @throws CommandError `usage`, also if they name no existing store but did as earlier versions
 * parsed them
 */
export function nodeVariables(typed: Partial<StoreOptions>, env: Env): Env {
  const file = configFile({ config: typed.config }, env);
  const merged = mergeVariables(file, env, variables);
  refuseEmptyVariables(typed, file, env);
  const before = mergeVariables(file && { ...file, variables: file.before }, env, variables);
  const options = { data: typed.data, store: typed.store, config: typed.config };
  refuseIfLegacyStore(
    locationOf(options, merged, expandHome),
    locationOf(options, before, (path) => path),
  );
  return merged;
}

/**
 * Refuses an empty variable that would decide where the data is. Its value usually came from an
 * unset variable, and the default would be another store.
 */
function refuseEmptyVariables(
  typed: Partial<StoreOptions>,
  file: ConfigFile | undefined,
  env: Env,
): void {
  for (const key of Object.keys(storeOptions) as (keyof StoreOptions)[]) {
    const name = variableName(key);
    if (typed[key] === undefined && (env[name] ?? file?.variables[name]) === '') {
      const source = env[name] === undefined ? file!.path : 'the environment';
      throw usageError(`${name} in ${source} is empty: give it a value, or remove it.`);
    }
  }
}

/** Whether an option, a variable or the settings file names the store. @throws CommandError */
export const namesStore = (typed: Partial<StoreOptions>, shellEnv: Env): boolean =>
  (typed.store ?? nodeVariables(typed, shellEnv)[variableName('store')]) !== undefined;

/**
 * Builds a node's settings. Options override variables, which override defaults. With `localAdmin`,
 * the node keeps an admin token in its data directory.
 * @throws CommandError `usage`
 */
export function nodeSettings(typed: NodeOptions, env: Env, localAdmin: boolean): NodeSettings {
  const given = withFilesFromHome({ ...typed, ...fromVariables(nodeOptions, typed, env) }, env);
  const listen = given.listen.length === 0 ? [defaultUrl] : given.listen;
  const advertise = given.advertise === undefined ? undefined : advertisedUrl(given.advertise);
  listen.forEach(listenUrl);
  checkMqtt(given);
  return {
    ...toFields(given),
    ...storeLocationOf(typed, env),
    ...tlsOf(given),
    node: nodeName(given.node),
    listen,
    ...(advertise !== undefined && { advertise }),
    partitions: given.partitions,
    localAdmin,
    ...(env[adminPasswordVariable] && { adminPassword: env[adminPasswordVariable] }),
    registration: given.registration ?? 'closed',
    logLevel: given.logLevel ?? 'info',
    insecure: given.insecure,
    cluster: clusterSettings(given, env),
  };
}

/**
 * Builds the settings of a node that `up` starts. Its owner logs in as admin without a password.
 * Clients on its machine may register, unless the settings show that others can reach the node.
 * @throws CommandError `usage`
 */
export function localNodeSettings(typed: NodeOptions, env: Env): NodeSettings {
  const settings = nodeSettings(typed, env, true);
  const { listen, advertise = [], trustedProxies } = settings;
  const isPrivate =
    trustedProxies === undefined &&
    listen.concat(advertise).every((address) => isLoopbackHost(listenUrl(address).hostname));
  const { registration = typed.registration } = fromVariables(nodeOptions, typed, env);
  return { ...settings, registration: registration ?? (isPrivate ? 'local' : 'closed') };
}

/**
 * A warning for a node that uses SQLite only by default, although its environment speaks of a
 * database. On a hosting platform, that file vanishes with the next deploy.
 */
export function defaultStoreWarning(typed: StoreOptions, shellEnv: Env): string | undefined {
  return namesStore(typed, shellEnv) || shellEnv.DATABASE_URL === undefined
    ? undefined
    : 'A node does not read DATABASE_URL, so messages are kept in SQLite in the data directory. To use that database, add --store "$DATABASE_URL".';
}

/** Refuses MQTT settings that lack another setting. */
function checkMqtt({
  mqttAnonymousUser,
  mqttUnknownUsers,
  mqttClientCa,
  listen,
}: NodeOptions): void {
  if (mqttUnknownUsers === 'anonymous' && mqttAnonymousUser === undefined) {
    throw usageError('--mqtt-unknown-users anonymous needs --mqtt-anonymous-user USER.');
  }
  if (mqttClientCa === '') {
    throw usageError('--mqtt-client-ca is empty: name a file, or leave it out.');
  }
  if (
    mqttClientCa !== undefined &&
    !listen.some((url) => /^(mqtts|wss):$/.test(listenUrl(url).protocol))
  ) {
    throw usageError(
      '--mqtt-client-ca needs an address with TLS: add --listen mqtts://… or wss://…',
    );
  }
}

function tlsOf({ tlsCert: cert, tlsKey: key, tlsCa: ca }: NodeOptions): Pick<NodeSettings, 'tls'> {
  if (cert !== undefined && key !== undefined) {
    return { tls: { cert, key, ca } };
  }
  if (cert === undefined && key === undefined && ca === undefined) {
    return {};
  }
  throw usageError('--tls-cert and --tls-key belong together.');
}

/** The data directory and store that a node would use with these options. */
export function storeLocationOf(typed: StoreOptions, env: Env): StoreLocation {
  const { data, store } = locationOf(typed, env, expandHome);
  return { data, store: withStoreCa(store, env) };
}

/**
 * Locates the store for a `storage` command, as `serve` would.
 * @throws CommandError `usage` if the settings name no store, and the data is in another one
 */
export async function locateStore(typed: StoreOptions, shellEnv: Env): Promise<StoreLocation> {
  const location = storeLocationOf(typed, nodeVariables(typed, shellEnv));
  if (!namesStore(typed, shellEnv)) {
    await checkDefaultStoreForCommand(location);
  }
  return location;
}

/**
 * Refuses a store that the running node of the data directory does not use.
 * @throws CommandError `data_in_use`
 */
export async function refuseOtherStore({ store, data }: StoreLocation): Promise<void> {
  const other = await lastStoreUnless({ store, data });
  if (other !== undefined) {
    throw new CommandError(
      'data_in_use',
      `A node already runs on this data directory, with the store ${other}. Stop it first: ${formatCommand({ data }, 'down')}`,
    );
  }
}

/**
 * Locates a node's database with `locateStore`. Loads the plugins that it or `otherStores` need.
 */
export async function prepareStore(
  typed: ValuesOf<typeof anyStoreOptions>,
  shellEnv: Env,
  ...otherStores: string[]
) {
  const env = nodeVariables(typed, shellEnv);
  const location = await locateStore(typed, shellEnv);
  const { plugin = typed.plugin } = fromVariables(anyStoreOptions, typed, env);
  const files = plugin.map((file) => expandHome(file, env));
  const { loadStorePlugins } = await import('../../../broker/plugins/load-plugins.ts');
  await withStartErrors(loadStorePlugins(files, [location.store, ...otherStores]));
  return location;
}

function locationOf(
  typed: StoreOptions,
  env: Env,
  expand: (path: string, env: Env) => string,
): StoreLocation {
  const given = { ...typed, ...fromVariables(storeOptions, typed, env) };
  // Usually an unset shell variable. An empty path would mean the current directory.
  if (given.data === '') {
    throw usageError('--data is empty: name a directory, or leave it out.');
  }
  if (given.store === '') {
    throw usageError('--store is empty: name a database, or leave it out to use SQLite.');
  }
  const data = resolve(given.data === undefined ? defaultData(env) : expand(given.data, env));
  const [, file] = /^sqlite:(.+)$/s.exec(given.store ?? '') ?? [];
  const store = file === undefined ? given.store : `sqlite:${expand(file, env)}`;
  return { data, store: store ?? `sqlite:${join(data, 'chasqui.db')}` };
}

/** Replaces `~` in all options that name files, and checks PEM text in place of a file. */
function withFilesFromHome(given: NodeOptions, env: Env): NodeOptions {
  const named = Object.entries<Option<unknown>>(nodeOptions).filter(
    ([, { placeholder }]) => placeholder === 'file',
  );
  const expanded = named.map(([key]) => {
    const value = given[key as keyof NodeOptions];
    if (Array.isArray(value)) {
      return [key, value.map((path: string) => expandHome(path, env))];
    }
    if (typeof value !== 'string') {
      return [key, value];
    }
    return [key, isPemText(value) ? parsePemOption(key, value) : expandHome(value, env)];
  });
  return { ...given, ...Object.fromEntries(expanded) };
}

function nodeName(given = 'node1'): string {
  if (/^[A-Za-z0-9._-]{1,64}$/.test(given)) {
    return given;
  }
  throw usageError(`A node cannot be called "${given}": 1 to 64 characters of A-Z a-z 0-9 . _ -`);
}

/** Reads from environment variables the options that were not given on the command line. */
export function fromVariables<S extends OptionSet>(
  options: S,
  typed: ValuesOf<S>,
  env: Env,
): Partial<ValuesOf<S>> {
  const found: Record<string, unknown> = {};
  for (const [key, option] of Object.entries<Option<unknown>>(options)) {
    const name = variableName(key);
    const value = env[name];
    const absent = JSON.stringify(typed[key]) === JSON.stringify(option.absent);
    if (absent && value !== undefined && value !== '') {
      found[key] = parseVariable(name, option, value);
    }
  }
  return found as Partial<ValuesOf<S>>;
}

function parseVariable(name: string, option: Option<unknown>, value: string): unknown {
  if (option.repeatable === true) {
    return value.split(',');
  }
  if (option.placeholder === undefined) {
    if (['1', 'true'].includes(value.toLowerCase())) {
      return true;
    }
    if (['0', 'false'].includes(value.toLowerCase())) {
      return false;
    }
    throw usageError(`${name}: "${value}" is neither true nor false.`);
  }
  try {
    return option.parse(option.choices === undefined ? value : value.toLowerCase());
  } catch (error) {
    throw usageError(`${name}: ${(error as CommandError).message}`);
  }
}

function defaultData(env: Env): string {
  const home = env.XDG_DATA_HOME
    ? env.XDG_DATA_HOME
    : join(env.HOME ?? homedir(), '.local', 'share');
  return join(home, 'chasqui');
}

function listenUrl(address: string): URL {
  if (URL.canParse(address)) {
    return new URL(address);
  }
  throw usageError(
    `"${withoutSecrets(address)}" is not an address to listen on; write ${defaultUrl}.`,
  );
}

function advertisedUrl(text: string): string {
  const address = parseNodeAddress(text);
  if (address !== undefined && !isWildcard(address) && !text.includes(',')) {
    return address.url;
  }
  throw usageError(
    `--advertise: clients cannot connect to "${withoutSecrets(text)}". Write one URL with this node's public name or address, such as https://n1.example.com:7470.`,
  );
}
