// Rebuilds ZooKeeper's records from the restored stores.
import { startZooKeeper } from '../apply-changes.ts';
import { ProvisionError } from '../errors.ts';
import { type ServerCluster, zooKeepersOf } from '../inspect-cluster.ts';
import type { Server } from '../inspect-server.ts';
import { shellQuote } from '../remote-shell.ts';
import { stop } from '../restart-and-await-nodes.ts';
import { secretPath } from '../server-files.ts';
import { installedDirectory } from '../stage-release.ts';
import { printForServer } from '../terminal.ts';

/** The part of the JSON output of `cluster recover` that a restore reads. */
interface RecoveryPlan {
  readonly answered: readonly string[];
  readonly lacking: readonly { readonly kind: string; readonly name: string }[];
  readonly code?: string;
}

/**
 * Restarts ZooKeeper without data. Its records may be those of another cluster, or of a feature
 * level that locks the restored nodes out. The stores have all that a recovery needs.
 */
export async function resetZooKeeper(cluster: ServerCluster): Promise<void> {
  const servers = zooKeepersOf(cluster);

  // An emptied ZooKeeper would fetch the old records from one that still runs.
  await Promise.all(servers.map((server) => stop(server, 'zookeeper')));
  for (const { remote } of servers) {
    await remote.step('discard', '/var/lib/zookeeper/version-2');
  }
  await startZooKeeper(cluster);
}

/**
 * Runs `cluster recover` while the nodes of `servers` wait for it. The operator has accepted the
 * loss. `isPartial` says that the stores know a node that will not respond.
 */
export async function recoverCluster(
  servers: readonly Server[],
  coordinator: string,
  isPartial: boolean,
): Promise<void> {
  const server = servers[0]!;
  const names = servers.map(({ name }) => name);
  const access = `--coordinator ${shellQuote(coordinator)} --cluster-secret-file ${secretPath}`;
  const wait = isPartial ? '15s' : '3m';
  const command = `${installedDirectory}/chasqui cluster recover ${access} --nodes ${names.join()} --wait ${wait} --json`;

  printForServer(server, 'recovering the cluster');
  const plan: RecoveryPlan = JSON.parse(await server.remote.run(`${command} --dry-run`));

  // The operator has not accepted the loss of a node's backup.
  const silent = names.filter((name) => !plan.answered?.includes(name));
  if (silent.length > 0) {
    throw new ProvisionError(
      `${silent.join(', ')} took no part in the recovery. Read the log there: journalctl -u chasqui`,
    );
  }

  const accept = plan.code === undefined ? '' : `--accept-loss ${shellQuote(plan.code)}`;
  await server.remote.run(`${command} ${accept} --yes`);
  for (const { kind, name } of plan.lacking) {
    printForServer(
      server,
      `the ${kind} ${name} is not restored, because it was created during the backup`,
    );
  }
}
