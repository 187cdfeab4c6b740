import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { defaultUrl } from '../../../proto/node-settings.ts';
import type { CommandContext } from '../command.ts';
import { checkDefaultStoreForStart } from '../serve/default-store-check.ts';
import { variableName } from '../serve/env-and-config-file.ts';
import {
  localNodeSettings,
  type NodeOptions,
  namesStore,
  nodeVariables,
  type ServeSettings,
} from '../serve/node-options.ts';

/** The settings of the local node that `chasqui up` starts if none is running. */
export interface NodePlan {
  readonly settings: ServeSettings;
  /**
   * Whether the node may listen on any free TCP port, because the user gave no address for REST.
   */
  readonly anyPort: boolean;
  /** Whether the user has chosen the store. */
  readonly isStoreNamed: boolean;
}

/**
 * Builds the settings of a local node whose owner can log in as admin without a password.
 * @throws CommandError `usage`
 */
export function planNode(
  options: NodeOptions,
  shellEnv: CommandContext['shell']['env'],
  mqttPort?: number,
  sqs = false,
): NodePlan {
  const env = nodeVariables(options, shellEnv);
  const settings = localNodeSettings(options, env);
  const isDefault = options.listen.length === 0 && (env[variableName('listen')] ?? '') === '';
  const mqtt = isDefault || mqttPort !== undefined ? [localMqttAddress(0, mqttPort)] : [];
  const listen = [...(isDefault ? [] : settings.listen), ...mqtt, ...localSqsAddresses(0, sqs)];
  // The screen and the commands need REST.
  const anyPort = listen.every((address) => /^(mqtt|ws|sqs)s?:/.test(address));
  return {
    settings: { ...settings, listen: anyPort ? [defaultUrl, ...listen] : listen },
    anyPort,
    isStoreNamed: namesStore(options, shellEnv),
  };
}

/**
 * Checks the store of a node that is about to start, and chooses its address.
 * @throws CommandError `store_refused`
 */
export async function prepareStart(
  plan: NodePlan,
  context: CommandContext,
): Promise<ServeSettings> {
  if (!plan.isStoreNamed) {
    await checkDefaultStoreForStart(plan.settings);
  }
  return withFreePort(plan, context);
}

/**
 * The MQTT address of the local node with this index. The node takes another port if that one is in
 * use.
 */
export function localMqttAddress(index: number, firstPort = 1883): string {
  return `mqtt://127.0.0.1:${firstPort === 0 ? 0 : firstPort + index}?fallback`;
}

/** The SQS address of the local node with this index, if `--sqs` asks for one. */
export const localSqsAddresses = (index: number, sqs: boolean) =>
  sqs ? [`sqs://127.0.0.1:${9324 + index}`] : [];

/** Replaces the REST address of a local node, which is its first. */
export function withRestAddress(settings: ServeSettings, address: string): ServeSettings {
  return { ...settings, listen: settings.listen.with(0, address) };
}

/**
 * Chooses a listen address if the user gave none: the last one of this data directory, else the
 * default address, else a free port.
 */
async function withFreePort(
  { settings, anyPort }: NodePlan,
  { note }: CommandContext,
): Promise<ServeSettings> {
  if (!anyPort) {
    return settings;
  }
  const usual = await lastUsedAddress(settings.data);
  if (usual !== undefined) {
    return withRestAddress(settings, usual);
  }
  const [address] = settings.listen as [string];
  if (await isAddressFree(address)) {
    return settings;
  }
  note(`${address} is taken: the node gets a free port, and keeps it`);
  return withRestAddress(settings, address.replace(/\d+$/, '0'));
}

/**
 * Path of the file in a data directory that keeps the node's last listen address, so that restarts
 * keep the same URL.
 */
const fileOf = (data: string): string => join(data, 'address');

/**
 * Saves a local node's address in its data directory, for the next start. A failure to write is
 * ignored: the node works without the file.
 */
export async function rememberAddress(data: string, address: string): Promise<void> {
  await writeFile(fileOf(data), `${address}\n`, { mode: 0o600 }).catch(() => {});
}

/**
 * The address that the node of this data directory last listened on. Undefined if there is none or
 * it is taken.
 */
export async function lastUsedAddress(data: string): Promise<string | undefined> {
  const address = (await readFile(fileOf(data), 'utf8').catch(() => '')).trim();
  return /^https?:\/\/127\.0\.0\.1:\d+$/.test(address) && (await isAddressFree(address))
    ? address
    : undefined;
}

export async function isAddressFree(address: string): Promise<boolean> {
  const { hostname: host, port } = new URL(address);
  const server = createServer().listen({ host, port: Number(port), exclusive: true });
  try {
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}
