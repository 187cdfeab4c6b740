import type { ClusterSettings } from '../../../broker/start/cluster-settings-types.ts';
import { clusterSettingTable, clusterDefaults as defaults } from '../../../proto/node-settings.ts';
import { readSmallFile } from '../../../proto/shared/read-small-file.ts';
import { replicationFactorMax } from '../../../proto/shared/replication-factor-rules.ts';
import { withoutSecrets } from '../../../proto/shared/text/redact-secrets.ts';
import { usageError } from '../command-error.ts';
import type { ValuesOf } from '../option.ts';
import { settingFlags } from './setting-flags.ts';

/** The options of a node in a cluster. */
export const clusterOptions = settingFlags(clusterSettingTable);

/** The coordinator URL that means: run as a single node, without ZooKeeper. */
export const standaloneUrl = 'standalone:';

type Given = ValuesOf<typeof clusterOptions> & {
  readonly node: string | undefined;
  readonly standby?: boolean;
};

export const secretVariable = 'CHASQUI_NODE_CLUSTER_SECRET';

/** Builds the cluster settings. Undefined for a single node. @throws CommandError `usage` */
export function clusterSettings(
  given: Given,
  env: Readonly<Record<string, string | undefined>>,
): ClusterSettings | undefined {
  const { coordinator = standaloneUrl, expectNodes = defaults.expectNodes } = given;
  if (coordinator === standaloneUrl) {
    return undefined;
  }
  if (!coordinator.startsWith('zookeeper://')) {
    throw usageError(
      `"${withoutSecrets(coordinator)}" is no coordinator; write standalone: or zookeeper://HOST,HOST/PATH.`,
    );
  }
  if (given.standby) {
    throw usageError(
      '--standby is for a single node. In a cluster each node has its own store, and the others take over: leave the option out.',
    );
  }
  if (given.node === undefined) {
    throw usageError('Every node of a cluster has a name of its own: add --node NAME.');
  }
  const copies = given.copies ?? Math.min(defaults.copies, expectNodes);
  const minInSync = given.minInSync ?? Math.min(defaults.minInSync, copies);
  if (copies > replicationFactorMax) {
    throw usageError(`--copies: at most ${replicationFactorMax}.`);
  }
  if (minInSync > copies) {
    throw usageError(
      `--min-in-sync ${minInSync} of --copies ${copies}: it cannot exceed the replication factor.`,
    );
  }
  return {
    coordinator,
    peerListen: given.peerListen ?? defaults.peerListen,
    peerAdvertise: given.peerAdvertise,
    ...(given.zone !== undefined && { zone: zoneName(given.zone) }),
    secret: secretOf(given.clusterSecretFile, env[secretVariable]),
    expectNodes,
    copies,
    minInSync,
    ...((given.copies ?? given.minInSync) !== undefined && {
      given: { copies: given.copies, minInSync: given.minInSync },
    }),
    tls: tlsOf(given),
    ...(given.insecurePeers && { insecurePeers: true }),
  };
}

function zoneName(given: string): string {
  if (/^[A-Za-z0-9._-]{1,64}$/.test(given)) {
    return given;
  }
  throw usageError(`A zone cannot be called "${given}": 1 to 64 characters of A-Z a-z 0-9 . _ -`);
}

function secretOf(file: string | undefined, variable: string | undefined): string {
  const secret = file === undefined ? (variable ?? '') : readSecret(file, '--cluster-secret-file');
  if (secret !== '') {
    return secret;
  }
  throw usageError(
    `The nodes of a cluster share a secret: add --cluster-secret-file FILE, or set ${secretVariable}.`,
  );
}

/**
 * Reads a cluster's secret. It is never converted, because any file works as a secret, and running
 * nodes depend on its bytes. `what` names it in an error. @throws CommandError `usage`
 */
export function readSecret(file: string, what: string): string {
  try {
    return readSmallFile(file).toString().trim();
  } catch (error) {
    throw usageError(`${what}: ${(error as Error).message}`);
  }
}

function tlsOf({ peerCa: ca, peerCert: cert, peerKey: key }: Given): ClusterSettings['tls'] {
  if (ca === undefined && cert === undefined && key === undefined) {
    return undefined;
  }
  if (ca !== undefined && cert !== undefined && key !== undefined) {
    return { ca, cert, key };
  }
  throw usageError('--peer-ca, --peer-cert and --peer-key belong together.');
}
