import { join } from 'node:path';
import { unlessAborted } from '../../../client/internal.ts';
import type { LocalNodes } from '../../../screen/broker-connection.ts';
import { countText } from '../../../text/number-text.ts';
import { formatCommand } from '../../../text/suggested-commands.ts';
import type { CommandContext } from '../../command.ts';
import { refuseOtherClusterStore } from '../../serve/prepare-local-cluster-stores.ts';
import { logStartupText } from '../../serve/startup-text.ts';
import { canOpenScreen } from '../../shell/shell.ts';
import type { ScreenFlags } from '../../ui/open-screen.ts';
import { isNodeReady, readNodeFile } from '../find-local-node.ts';
import { localContextFor, saveLocalContext } from '../local-context.ts';
import { openLocalScreen } from '../up-with-ui.ts';
import { attachOrClaim, type RunningCluster } from './attach-cluster.ts';
import { ClusterClaim, type ServingCluster } from './cluster-file.ts';
import { type ClusterRow, localClusterText } from './local-cluster-text.ts';
import type { ClusterPlan } from './plan-cluster.ts';
import { type LocalCluster, startCluster } from './start-cluster.ts';

type Rows = AsyncGenerator<ClusterRow, void, undefined>;

/**
 * Starts a local cluster or attaches to a running one. Opens the terminal UI if there is a
 * terminal.
 */
export async function* upCluster(
  plan: ClusterPlan,
  context: CommandContext,
  shown: ScreenFlags,
): Rows {
  for (const name of plan.unused) {
    context.note(`${name} is for one node: it is not used here`);
  }
  const found = await attachOrClaim(plan.data, context);
  if (found instanceof ClusterClaim) {
    yield* upOwnCluster(plan, found, context, shown);
  } else {
    yield* attachToCluster(found, plan, context, shown);
  }
}

/** Attaches to a cluster that another process runs, and never stops it. */
export async function* attachToCluster(
  held: RunningCluster,
  { data, store, names }: Pick<ClusterPlan, 'data' | 'store'> & Partial<Pick<ClusterPlan, 'names'>>,
  context: CommandContext,
  shown: ScreenFlags,
): Rows {
  if (store !== undefined) {
    await refuseOtherClusterStore(store, data);
  }

  context.note(`A cluster already runs on this data directory, started by process ${held.pid}.`);
  if (names !== undefined && names.length !== held.nodes.length) {
    context.note(
      `It has ${held.nodes.length} nodes, not ${names.length}: end it first to have another number.`,
    );
  }
  const row = await saveContext({ ...held, data, attached: true }, context);
  if (canOpenScreen(context.shell)) {
    await showScreen(row, { ...shown, nodeNote: `attached to ${nodesText(row)}` }, context);
  } else {
    yield* announced(row, context);
  }
}

async function* upOwnCluster(
  plan: ClusterPlan,
  claim: ClusterClaim,
  context: CommandContext,
  shown: ScreenFlags,
): Rows {
  const { data } = plan;
  const onScreen = canOpenScreen(context.shell);
  const losses: string[] = [];
  let cluster: LocalCluster | undefined;
  let isKept = false;
  // This process has no certificates to reload, but it must survive SIGHUP as a single node does.
  const stopReloading = context.shell.onReload(() => {});
  try {
    const lost = (...sentences: readonly string[]) => {
      const isShown = onScreen && cluster !== undefined;
      if (isShown) {
        losses.push(...sentences);
      }
      // Reversed for the screen, which shows the last note and lists the newest first.
      for (const sentence of isShown ? sentences.toReversed() : sentences) {
        context.note(sentence);
      }
    };
    cluster = await startCluster({ plan, claim, context, lost });
    const row = await saveContext({ ...cluster.serving, data, pid: process.pid }, context);
    if (onScreen) {
      isKept = await showScreen(
        row,
        {
          ...shown,
          nodeNote: `${nodesText(row)} started, the first with ${row.nodes[0]!.mqtt ?? row.nodes[0]!.address}`,
          localNodes: cluster.members,
          startedHere: 'cluster',
        },
        context,
      );
    } else {
      yield* announced(row, context);
      const failure = await unlessAborted(cluster.members.over, context.signal).catch(
        () => undefined,
      );
      if (failure !== undefined) {
        throw failure;
      }
    }
  } finally {
    stopReloading();
    for (const sentence of losses) {
      context.note(sentence);
    }
    if (cluster !== undefined) {
      await (isKept ? keepCluster : stopCluster)(cluster, data, context);
    }
    if (!isKept) {
      await claim.release();
    }
  }
}

async function keepCluster(
  cluster: LocalCluster,
  data: string,
  { note }: CommandContext,
): Promise<void> {
  await cluster.release();
  note(`The cluster keeps running, and its logs are ${join(data, '*', 'node.log')}.`);
  note(`To stop it: ${formatCommand({ data }, 'down')}`);
}

async function stopCluster(
  cluster: LocalCluster,
  data: string,
  { note }: CommandContext,
): Promise<void> {
  const what = `${nodesText(cluster.serving)}${cluster.serving.zookeeper === undefined ? '' : ' and ZooKeeper'}`;
  note(`stopping ${what} …`);
  await cluster.stop();
  note(`${what} stopped, data kept in ${data}`);
}

/**
 * Saves an admin connection to the cluster, and adds its name. The contexts of other brokers stay
 * as they are.
 */
async function saveContext(row: ClusterRow, context: CommandContext): Promise<ClusterRow> {
  const { nodes, data } = row;
  const ready = await Promise.all(nodes.map(isNodeReady));
  const one = nodes[Math.max(0, ready.indexOf(true))]!;
  const addresses = nodes.map(({ address }) => address);
  const directory = join(data, one.name);
  const name =
    row.context ??
    (await localContextFor({ ...(await readNodeFile(directory)), address: one.address }));
  await saveLocalContext(addresses, directory, context, name);
  return { ...row, context: name };
}

/** Runs the screen. Returns whether the user wants the cluster to keep running. */
async function showScreen(
  row: ClusterRow,
  shown: ScreenFlags & {
    readonly nodeNote: string;
    readonly localNodes?: LocalNodes;
    readonly startedHere?: 'cluster';
  },
  context: CommandContext,
): Promise<boolean> {
  const logInAsOwner = async () => void (await saveContext(row, context));
  const mqttAddress = row.nodes[0]?.mqtt;
  return openLocalScreen(
    { contextName: row.context!, logInAsOwner, mqttAddress, ...shown },
    context,
  );
}

async function* announced(row: ClusterRow, context: CommandContext): Rows {
  logStartupText(localClusterText(row), context);
  yield row;
}

const nodesText = ({ nodes }: ServingCluster): string => countText(nodes.length, 'node');
