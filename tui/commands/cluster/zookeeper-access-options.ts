import { usageError } from '../command-error.ts';
import type { OptionSet, ValuesOf } from '../option.ts';
import { clusterOptions, clusterSettings } from '../serve/cluster-options.ts';
import { type Env, expandHome } from '../serve/env-and-config-file.ts';
import { fromVariables, nodeVariables, storeOptions } from '../serve/node-options.ts';

const { coordinator, clusterSecretFile } = clusterOptions;

/** The options of a command that works on ZooKeeper itself. The cluster's secret authorises it. */
export const zooKeeperAccessOptions = {
  coordinator: {
    ...coordinator,
    describe: 'ZooKeeper and path of the cluster: zookeeper://HOST,HOST/PATH',
  },
  clusterSecretFile,
  config: storeOptions.config,
} satisfies OptionSet;

/** Reads the cluster's settings as `serve` does: from options, variables and the settings file. */
export function readClusterAccess(typed: ValuesOf<typeof zooKeeperAccessOptions>, shellEnv: Env) {
  const env = nodeVariables(typed, shellEnv);
  // The options that this command lacks are undefined, as if they had been left out.
  const options = typed as Partial<ValuesOf<typeof clusterOptions>> as ValuesOf<
    typeof clusterOptions
  >;
  const given = { ...options, ...fromVariables(clusterOptions, options, env) };
  const secretFile = given.clusterSecretFile && expandHome(given.clusterSecretFile, env);
  const peer = { peerCa: undefined, peerCert: undefined, peerKey: undefined };
  const settings = clusterSettings(
    { ...given, ...peer, clusterSecretFile: secretFile, node: 'operator' },
    env,
  );
  if (settings !== undefined) {
    return settings;
  }
  throw usageError(
    "Name the cluster: add --coordinator zookeeper://HOST,HOST/PATH, or --config with a node's settings.",
  );
}
