import { join } from 'node:path';
import { isDatabaseUrl, nodeDatabaseUrl } from '../../../../proto/shared/text/database-url.ts';
import { optionName } from '../../../text/format-option-values.ts';
import { usageError } from '../../command-error.ts';
import { secretVariable } from '../../serve/cluster-options.ts';
import { variableName } from '../../serve/env-and-config-file.ts';
import {
  localNodeSettings,
  type NodeOptions,
  nodeOptions,
  type ServeSettings,
  storeLocationOf,
} from '../../serve/node-options.ts';
import type { Env } from '../../shell/shell.ts';
import { planAddresses } from './node-addresses.ts';

type Key = keyof NodeOptions;

/** The nodes that `up --nodes` starts. */
export interface ClusterPlan {
  readonly names: readonly string[];
  readonly data: string;
  /** The URL from which the nodes' databases are named. Undefined for SQLite. */
  readonly store: string | undefined;
  /** Whether the user has chosen the stores, which may be SQLite files too. */
  readonly isStoreNamed: boolean;
  /** The nodes' settings for checks before the start. Coordinator and secret may be stand-ins. */
  readonly drafts: readonly ServeSettings[];
  /** URL of an external ZooKeeper. If undefined, `up` starts one. */
  readonly coordinator: string | undefined;
  /**
   * The file with the secret that a cluster's nodes share. If the user configured no secret, one is
   * generated.
   */
  readonly secretFile: string | undefined;
  readonly secret: string | undefined;
  /** Environment variables that are ignored because they apply to a single node. */
  readonly unused: readonly string[];
  settings(name: string, coordinator: string, secret: ClusterSecret): ServeSettings;
}

/** The cluster secret, as a file path or a value. */
export type ClusterSecret = { readonly file: string } | { readonly value: string };

export const nodesMax = 7;

/** The value of `--store` that gives each node an SQLite file in its own directory. */
const sqliteFiles = 'sqlite:';

/** The settings that `up --nodes` refuses, because it connects the nodes itself, on loopback. */
const ofOneNode: readonly Key[] = [
  ...(['node', 'expectNodes', 'zone', 'standby'] as const),
  ...(['peerListen', 'peerAdvertise', 'peerCa', 'peerCert', 'peerKey', 'insecurePeers'] as const),
];

/**
 * The settings that `up --nodes` takes only as options. The variables of a single node must not
 * open a cluster to the network.
 */
const optionsOnly: readonly Key[] = ['listen', 'advertise', 'insecure'];

const flagsText = (keys: readonly Key[]) => keys.map((key) => `--${optionName(key)}`).join(', ');

/** The help's sentences about the settings that `--nodes` does not take. */
export const refusedSettingsHelp = `--nodes refuses these settings of a single node: ${flagsText(ofOneNode)}. It ignores their variables, and those of ${flagsText(optionsOnly)}.`;

/**
 * Validates the options of `chasqui up --nodes` and derives the settings for a local cluster of
 * `count` nodes.
 * @throws CommandError `usage`
 */
export function planCluster(
  count: number,
  typed: NodeOptions,
  env: Env,
  mqttPort?: number,
  sqs = false,
): ClusterPlan {
  checkOptions(count, typed);

  const hasDatabase =
    typed.store !== sqliteFiles && isDatabaseUrl(env[variableName('store')] ?? '');
  const ignored = [...ofOneNode, ...optionsOnly, ...(hasDatabase ? [] : ['store'])];
  const dropped = ignored.map(variableName);
  const known = Object.fromEntries(Object.entries(env).filter(([name]) => !dropped.includes(name)));
  const own = (key: Key): string | undefined =>
    (typed[key] as string | undefined) ?? (known[variableName(key)] || undefined);

  const names = Array.from({ length: count }, (_, index) => `n${index + 1}`);
  const store = typed.store === sqliteFiles ? undefined : own('store');
  const { data, tls } = localNodeSettings({ ...typed, coordinator: 'standalone:' }, known);
  const addresses = planAddresses(count, { ...typed, tls, mqttPort, sqs });
  const settings: ClusterPlan['settings'] = (node, coordinator, secret) =>
    localNodeSettings(
      {
        ...typed,
        ...addresses[names.indexOf(node)],
        node,
        coordinator,
        data: join(data, node),
        store: store && nodeDatabaseUrl(store, node),
        expectNodes: count,
        peerListen: '127.0.0.1:0',
        clusterSecretFile: 'file' in secret ? secret.file : undefined,
      },
      'value' in secret ? { ...known, [secretVariable]: secret.value } : known,
    );

  const coordinator = own('coordinator');
  if (coordinator === 'standalone:') {
    throw usageError('--nodes needs a ZooKeeper: leave --coordinator out, or name one.');
  }

  const secretFile = own('clusterSecretFile');
  const anySecret = secretFile === undefined ? { value: 'any' } : { file: secretFile };
  const anyCoordinator = coordinator ?? 'zookeeper://127.0.0.1';
  const drafts = names.map((name) => settings(name, anyCoordinator, anySecret));
  const { copies } = drafts[0]!.cluster!;
  if (copies > count) {
    throw usageError(`--copies ${copies} with --nodes ${count}: each replica needs its own node.`);
  }

  return {
    names,
    data,
    store: store && storeLocationOf(typed, known).store,
    isStoreNamed: own('store') !== undefined,
    drafts,
    coordinator,
    secretFile,
    secret: known[secretVariable] || undefined,
    unused: dropped.filter((name) => (env[name] ?? '') !== ''),
    settings,
  };
}

function checkOptions(count: number, typed: NodeOptions): void {
  if (count > nodesMax) {
    throw usageError(`--nodes: 1 to ${nodesMax}.`);
  }

  const wrong = ofOneNode.find((key) => typed[key] !== nodeOptions[key].absent);
  if (wrong !== undefined) {
    throw usageError(
      `--${optionName(wrong)} is for one node. Leave it out, or start each node with chasqui serve.`,
    );
  }

  if (typed.store !== undefined && typed.store !== sqliteFiles && !isDatabaseUrl(typed.store)) {
    throw usageError(
      'With --nodes, --store begins with mysql://, mariadb:// or postgres://. Leave it out to give each node an SQLite file.',
    );
  }
}
