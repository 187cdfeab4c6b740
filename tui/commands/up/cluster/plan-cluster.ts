import { join } from 'node:path';
import { optionName } from '../../../text/option-text.ts';
import { usageError } from '../../command-error.ts';
import { secretVariable } from '../../serve/cluster-options.ts';
import {
  type NodeOptions,
  nodeOptions,
  nodeSettings,
  type ServeSettings,
} from '../../serve/node-options.ts';
import { variableName } from '../../serve/node-variables.ts';
import type { Env } from '../../shell/shell.ts';
import { localMqttAddress, localSqsAddresses } from '../plan-node.ts';

type Key = keyof NodeOptions;

/** The nodes that `up --nodes` starts. */
export interface ClusterPlan {
  readonly names: readonly string[];
  readonly data: string;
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

/**
 * Single-node options that `chasqui up --nodes` refuses. Each node gets its own values and listens
 * on loopback only.
 */
const ofOneNode: readonly Key[] = [
  ...(['node', 'listen', 'store', 'insecure', 'expectNodes', 'zone'] as const),
  ...(['peerListen', 'peerAdvertise', 'peerCa', 'peerCert', 'peerKey'] as const),
];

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
  if (count > nodesMax) {
    throw usageError(`--nodes: 1 to ${nodesMax}.`);
  }
  const wrong = ofOneNode.find(
    (key) => JSON.stringify(typed[key]) !== JSON.stringify(nodeOptions[key].absent),
  );
  if (wrong !== undefined) {
    throw usageError(`--${optionName(wrong)} is for one node; with --nodes each has its own.`);
  }
  const dropped = ofOneNode.map(variableName);
  const known = Object.fromEntries(Object.entries(env).filter(([name]) => !dropped.includes(name)));
  const own = (key: Key): string | undefined =>
    (typed[key] as string | undefined) ?? (known[variableName(key)] || undefined);
  const plan: ClusterPlan = {
    names: Array.from({ length: count }, (_, index) => `n${index + 1}`),
    data: nodeSettings({ ...typed, coordinator: 'standalone:' }, known, true).data,
    coordinator: own('coordinator'),
    secretFile: own('clusterSecretFile'),
    secret: known[secretVariable] || undefined,
    unused: dropped.filter((name) => (env[name] ?? '') !== ''),
    settings: (node, coordinator, secret) =>
      nodeSettings(
        {
          ...typed,
          node,
          coordinator,
          data: join(plan.data, node),
          expectNodes: count,
          listen: [
            'http://127.0.0.1:0',
            localMqttAddress(plan.names.indexOf(node), mqttPort),
            ...localSqsAddresses(plan.names.indexOf(node), sqs),
          ],
          peerListen: '127.0.0.1:0',
          clusterSecretFile: 'file' in secret ? secret.file : undefined,
        },
        'value' in secret ? { ...known, [secretVariable]: secret.value } : known,
        true,
      ),
  };
  if (plan.coordinator === 'standalone:') {
    throw usageError('--nodes needs a ZooKeeper: leave --coordinator out, or name one.');
  }
  const anySecret = plan.secretFile === undefined ? { value: 'any' } : { file: plan.secretFile };
  // Validate the settings before any process starts.
  const { cluster } = plan.settings('n1', plan.coordinator ?? 'zookeeper://127.0.0.1', anySecret);
  if (cluster!.copies > count) {
    throw usageError(
      `--copies ${cluster!.copies} with --nodes ${count}: each copy needs its own node.`,
    );
  }
  return plan;
}
