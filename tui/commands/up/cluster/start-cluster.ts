import { randomBytes } from 'node:crypto';
import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDatabaseUrl } from '../../../../proto/shared/text/database-url.ts';
import { readFileIfExists } from '../../../client/internal.ts';
import type { LocalNodes } from '../../../screen/broker-connection.ts';
import { formatCommand } from '../../../text/suggested-commands.ts';
import type { CommandContext } from '../../command.ts';
import { CommandError } from '../../command-error.ts';
import { advertiseWarning } from '../../serve/certificate-host-check.ts';
import type { ServeSettings } from '../../serve/node-options.ts';
import { prepareStores } from '../../serve/prepare-local-cluster-stores.ts';
import { withoutPassword } from '../../storage/redact-password.ts';
import { lastUsedAddress, rememberAddress, withRestAddress } from '../plan-node.ts';
import { startChildNode } from '../start-child-node.ts';
import type { ClusterClaim, ClusterNodeInfo, ServingCluster } from './cluster-file.ts';
import { type ClusterMember, ClusterMembers } from './cluster-members.ts';
import { provideZooKeeper } from './find-or-install-zookeeper.ts';
import { anyLocalAddress, failoverWarning } from './node-addresses.ts';
import type { ClusterPlan, ClusterSecret } from './plan-cluster.ts';
import { type LocalZooKeeper, startZooKeeper, superviseZooKeeper } from './start-zookeeper.ts';

/** Timeout for starting all nodes, long enough for a busy machine. */
const startMs = 120_000;

/** The local nodes, and ZooKeeper unless it is external. */
export interface LocalCluster {
  readonly serving: ServingCluster;
  readonly members: LocalNodes & Pick<ClusterMembers, 'over'>;
  /** Ends the nodes, then ZooKeeper; resolves when all are gone. */
  stop(): Promise<void>;
  /** Lets the cluster keep running after this process exits, until `chasqui down`. */
  release(): Promise<void>;
}

interface StartClusterOptions {
  readonly plan: ClusterPlan;
  readonly claim: ClusterClaim;
  readonly context: CommandContext;
  /**
   * Reports to the user that a node or ZooKeeper exited unexpectedly, and how a ZooKeeper restart
   * went.
   */
  readonly lost: (...sentences: readonly string[]) => void;
}

/**
 * Starts the cluster and waits until all nodes are ready. On failure it stops every process again.
 * @throws CommandError, or the reason of the signal
 */
export async function startCluster(options: StartClusterOptions): Promise<LocalCluster> {
  const { plan, context } = options;
  await prepareStores(plan, plan.drafts, context);

  const warning = failoverWarning(plan.drafts[0]!) ?? advertiseWarning(plan.drafts[0]!);
  if (warning !== undefined) {
    context.note(warning);
  }

  const secret = await secretOf(plan);
  const zookeeper = plan.coordinator === undefined ? await startOwnZooKeeper(options) : undefined;
  try {
    const coordinator = plan.coordinator ?? `zookeeper://${zookeeper!.address}/chasqui`;
    const settings = plan.names.map((name) => plan.settings(name, coordinator, secret));
    context.note(`waiting for ${plan.names.join(', ')}, which begin when all are there`);
    const members = await startNodes(settings, secret, options);
    const serving = describe(coordinator, members, zookeeper);
    await options.claim.serves(serving);
    const kept = zookeeper && superviseZooKeeper(zookeeper, startingAgain(zookeeper, options));
    return keepAll(serving, { members, secret, zookeeper: kept }, options);
  } catch (error) {
    await zookeeper?.stop();
    throw error;
  }
}

async function secretOf({ secret, secretFile, data }: ClusterPlan): Promise<ClusterSecret> {
  if (secretFile === undefined && secret !== undefined) {
    return { value: secret };
  }
  return { file: secretFile ?? (await ensureClusterSecret(data)) };
}

async function startOwnZooKeeper({
  plan,
  claim,
  context,
}: StartClusterOptions): Promise<LocalZooKeeper> {
  const program = provideZooKeeper(context);
  context.note('waiting for ZooKeeper');
  const zookeeper = await startZooKeeper({
    program,
    data: join(plan.data, 'zookeeper'),
    signal: context.signal,
    spawned: (pid) => claim.add('zookeeper', pid),
  });
  context.note(`ZooKeeper serves at ${zookeeper.address}`);
  return zookeeper;
}

function startingAgain(
  first: LocalZooKeeper,
  { claim, context, lost }: StartClusterOptions,
): Parameters<typeof superviseZooKeeper>[1] {
  return {
    report: lost,
    async startAgain(signal) {
      const port = Number(first.address.split(':')[1]);
      const zooKeeperOptions = {
        program: provideZooKeeper(context),
        data: first.data,
        port,
        signal,
      };
      const again = await startZooKeeper({
        ...zooKeeperOptions,
        spawned: (pid) => claim.add('zookeeper', pid),
      });
      await claim.servesAgain('zookeeper', again.pid);
      return again;
    },
  };
}

/**
 * Starts all nodes in parallel, because the first nodes of a cluster wait for each other. If one
 * fails, all are stopped.
 */
async function startNodes(
  all: readonly ServeSettings[],
  secret: ClusterSecret,
  { claim, context }: StartClusterOptions,
): Promise<ClusterMember[]> {
  const givingUp = new AbortController();
  const late = setTimeout(() => givingUp.abort(tooLate(all)), startMs);
  const signal = AbortSignal.any([context.signal, givingUp.signal]);
  const said = new Set<string>();
  const waits = (reason: string) => {
    // The operator needs time to act.
    clearTimeout(late);
    const secretOption = 'file' in secret ? ['--cluster-secret-file', secret.file] : [];
    const recover = formatCommand(
      {},
      'cluster recover',
      [],
      ['--coordinator', all[0]!.cluster!.coordinator, ...secretOption],
    );
    for (const line of [reason, `to recover, in another terminal: ${recover}`]) {
      if (!said.has(line)) {
        context.note(line);
      }
      said.add(line);
    }
  };
  const starts = all.map(async (settings): Promise<ClusterMember> => {
    const spawned = (pid: number) =>
      void claim.add(settings.node, pid).catch((error) => givingUp.abort(error));
    try {
      const anyPort = settings.listen[0] === anyLocalAddress;
      const usual = anyPort ? await lastUsedAddress(settings.data) : undefined;
      const node = await startChildNode(
        usual === undefined ? settings : withRestAddress(settings, usual),
        {
          signal,
          spawned,
          waits,
        },
      );
      if (anyPort) {
        await rememberAddress(settings.data, node.address);
      }
      context.note(`${settings.node} serves at ${node.addresses.join(', ')}`);
      return { settings, node };
    } catch (error) {
      givingUp.abort(error);
      throw error;
    }
  });
  const outcomes = await Promise.allSettled(starts);
  clearTimeout(late);
  const members = outcomes.flatMap((outcome) =>
    outcome.status === 'fulfilled' ? [outcome.value] : [],
  );
  if (members.length === all.length) {
    return members;
  }
  await Promise.all(members.map(({ node }) => node.stop()));
  throw signal.reason;
}

function tooLate(all: readonly ServeSettings[]): CommandError {
  const logs = all.map(({ data }) => join(data, 'node.log')).join(', ');
  return new CommandError(
    'node_failed',
    `The nodes do not all serve after ${startMs / 1_000} s; see ${logs}.`,
  );
}

function describe(
  coordinator: string,
  members: readonly ClusterMember[],
  zookeeper?: LocalZooKeeper,
): ServingCluster {
  const nodes = members.map(
    ({
      settings: { node: name, data, store, advertise },
      node: { address, addresses, pid },
    }): ClusterNodeInfo => ({
      name,
      address,
      mqtt: addresses.find((one) => one.startsWith('mqtt:')),
      addresses,
      advertised: advertise,
      store: isDatabaseUrl(store) ? withoutPassword(store) : undefined,
      pid,
      data,
    }),
  );
  if (zookeeper === undefined) {
    return { coordinator, nodes };
  }
  const { address, pid, data } = zookeeper;
  return { coordinator, zookeeper: { address, pid, data }, nodes };
}

interface Processes {
  readonly members: readonly ClusterMember[];
  readonly secret: ClusterSecret;
  readonly zookeeper: ReturnType<typeof superviseZooKeeper> | undefined;
}

function keepAll(
  serving: ServingCluster,
  { members: first, secret, zookeeper }: Processes,
  { claim, lost }: StartClusterOptions,
): LocalCluster {
  const members = new ClusterMembers(first, {
    secret,
    lost,
    spawned: (name, pid) => void claim.add(name, pid),
    serves: (name, pid) => claim.servesAgain(name, pid),
  });
  return {
    serving,
    members,
    async release() {
      zookeeper?.leave();
      await zookeeper?.running.release();
      await claim.handOver(await members.release(), zookeeper?.running.pid);
    },
    async stop() {
      await members.stop();
      await zookeeper?.stop();
    },
  };
}

const secretBytes = 32;

/**
 * Returns the path of the cluster's secret file. Creates the file if needed, readable only by its
 * owner.
 */
async function ensureClusterSecret(data: string): Promise<string> {
  const file = join(data, 'cluster.secret');
  // An empty file is safe to replace: no data in ZooKeeper can depend on an empty secret.
  if ((await readFileIfExists(file))?.trim()) {
    return file;
  }
  const draft = `${file}.${process.pid}`;
  await writeFile(draft, `${randomBytes(secretBytes).toString('base64url')}\n`, {
    mode: 0o600,
    flush: true,
  });
  await rename(draft, file);
  return file;
}
