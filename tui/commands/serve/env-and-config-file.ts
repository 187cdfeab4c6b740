import { statSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { adminPasswordVariable } from '../../../proto/node-settings.ts';
import { readSmallFile } from '../../../proto/shared/read-small-file.ts';
import { fileTextOf } from '../../../proto/shared/text/text-file.ts';
import { configDirectory } from '../../client/internal.ts';
import { usageError } from '../command-error.ts';
import { parseEnvFile, type Setting } from './parse-env-file.ts';

export type Env = Readonly<Record<string, string | undefined>>;

const prefix = 'CHASQUI_NODE_';
/**
 * Matches the variables that Kubernetes sets for a service named chasqui-node. They only look like
 * node settings.
 */
const ofKubernetes = /^CHASQUI_NODE_(SERVICE|PORT)(_|$)/;

/**
 * The variable for an option: `CHASQUI_NODE_LOG_LEVEL` for `logLevel`, `CHASQUI_NODE_NAME` for
 * `node`.
 */
export function variableName(key: string): string {
  const words = key === 'node' ? 'name' : key.replace(/[A-Z]/g, (letter) => `_${letter}`);
  return `${prefix}${words.toUpperCase()}`;
}

/** A settings file with one `CHASQUI_NODE_…=value` per line, like systemd's EnvironmentFile. */
export interface ConfigFile {
  readonly path: string;
  readonly variables: Env;
  /**
   * The file's settings as earlier versions parsed them, ending a value at "#". Used to detect a
   * changed data path.
   */
  readonly before: Env;
}

/**
 * Settings where a misread value would go unnoticed: the node would create an empty store, or use a
 * wrong secret.
 */
const critical = [
  variableName('data'),
  variableName('store'),
  `${prefix}CLUSTER_SECRET`,
  adminPasswordVariable,
];

/** Replaces `~` at the start of a path by the home directory. */
export function expandHome(path: string, env: Env): string {
  return path === '~' || path.startsWith('~/') ? join(env.HOME || homedir(), path.slice(1)) : path;
}

/** The value of --config that means: read no file. */
export const noFile = 'none';

/**
 * Reads the named settings file, or else `node.env` in the config directory if it exists. @throws
 * CommandError `usage`
 */
export function readConfigFile(
  typed: string | undefined,
  env: Env,
  known: ReadonlySet<string>,
): ConfigFile | undefined {
  const named = typed ?? (env[variableName('config')] || undefined);
  if (named === noFile) {
    return undefined;
  }
  const path =
    named === undefined ? join(configDirectory(env), 'node.env') : expandHome(named, env);
  const text = readText(path, named !== undefined);
  if (text === undefined) {
    return undefined;
  }
  const settings = parseEnvFile(text, path);
  refuseUnknown(
    settings.map(({ name }) => name),
    known,
    path,
  );
  for (const setting of settings) {
    refuseAmbiguous(setting, path);
  }
  const variables = Object.fromEntries(
    settings.map(({ name, value, beforeComment }) => [name, beforeComment ?? value]),
  );
  return { path, variables, before: parseEnv(text) as Env };
}

/**
 * Refuses a data directory, store URL or secret in a settings file if a "#" in it may start a
 * comment. A shell would drop such a comment, but systemd keeps it in the value.
 */
function refuseAmbiguous({ name, line, beforeComment, hasBareHash }: Setting, path: string): void {
  if (!critical.includes(name)) {
    return;
  }
  const location = `${path}, line ${line}`;
  if (beforeComment !== undefined) {
    throw usageError(
      `${location}: put the comment on a line of its own, or the value in quotes if "#" belongs to it.`,
    );
  }
  if (!hasBareHash || !name.endsWith('SECRET')) {
    return;
  }
  throw usageError(
    `${location}: put the secret in quotes if "#" belongs to it. Earlier versions ended it there: to stay in a cluster that runs with it, leave out "#" and what follows.`,
  );
}

/**
 * Merges the variables of a node's settings file with the environment, which wins.
 * @throws CommandError `usage` for a `CHASQUI_NODE_` environment variable that is not in `known`
 */
export function mergeVariables(
  file: ConfigFile | undefined,
  env: Env,
  known: ReadonlySet<string>,
): Env {
  const ours = Object.keys(env).filter(
    (name) => name.startsWith(prefix) && !ofKubernetes.test(name),
  );
  refuseUnknown(ours, known, 'the environment');
  const set = Object.entries(env).filter(([, value]) => value !== '');
  return { ...file?.variables, ...Object.fromEntries(set) };
}

function refuseUnknown(
  names: readonly string[],
  known: ReadonlySet<string>,
  location: string,
): void {
  const unknown = names.find((name) => !known.has(name));
  if (unknown === undefined) {
    return;
  }
  throw usageError(
    `${unknown} in ${location} is no setting of a node; there are ${[...known].join(', ')}.`,
  );
}

function readText(path: string, isNamed: boolean): string | undefined {
  let bytes: Buffer;
  try {
    bytes = readSmallFile(path);
  } catch (error) {
    if (!isNamed && (error as NodeJS.ErrnoException).code === 'ENOENT') {
      return undefined;
    }
    throw usageError(`The settings cannot be read: ${(error as Error).message}`);
  }
  // A full disk can leave an empty file. With the default settings the node would start on a new,
  // empty store.
  if (isNamed && bytes.length === 0 && statSync(path).isFile()) {
    throw usageError(`${path} is empty; for a node without settings write --config ${noFile}.`);
  }
  try {
    return fileTextOf(bytes);
  } catch (error) {
    throw usageError(`${path}: ${(error as Error).message}.`);
  }
}
