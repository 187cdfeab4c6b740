import { type CommandContext, defineCommand } from '../command.ts';
import { flag, integer } from '../option.ts';
import { text } from '../print/output-view.ts';
import { advertiseWarning } from '../serve/certificate-host-check.ts';
import { type Env, variableName } from '../serve/env-and-config-file.ts';
import {
  defaultStoreWarning,
  type NodeOptions,
  nodeVariables,
  refuseOtherStore,
  storeLocationOf,
} from '../serve/node-options.ts';
import { usesSqlite } from '../serve/prepare-local-cluster-stores.ts';
import { runNode, type ServingNode } from '../serve/run-node.ts';
import { withAllSettings } from '../serve/setting-flags.ts';
import { announceOwnNode, logStartupText, startupText } from '../serve/startup-text.ts';
import { canOpenScreen } from '../shell/shell.ts';
import { noMouse } from '../ui/open-screen.ts';
import { findRunningCluster } from './cluster/attach-cluster.ts';
import { type ClusterRow, localClusterText } from './cluster/local-cluster-text.ts';
import { nodesMax, planCluster, refusedSettingsHelp } from './cluster/plan-cluster.ts';
import { attachToCluster, upCluster } from './cluster/up-cluster.ts';
import { findLocalNode } from './find-local-node.ts';
import { contextForUp, saveLocalContext } from './local-context.ts';
import { type NodePlan, planNode, prepareStart, rememberAddress } from './plan-node.ts';
import { upWithUi } from './up-with-ui.ts';

export const up = defineCommand({
  name: 'up',
  summary: 'Start a local node, unless one is running, and open the terminal UI',
  details: [
    'If the command started the node, quitting the UI stops it; its data stays. If programs use the node, you can keep it running. Without a terminal, or as a background job (chasqui up &), up runs only the node. A background job logs only warnings and errors, unless you set --log-level.',
    'Without --listen, MQTT clients connect to mqtt://127.0.0.1:1883. If that port is taken, up shows the one it uses instead.',
    'The command saves the context local, in which you are logged in as admin. If another running broker has that context, the new one is named local-2, and so on. A cluster does not reuse the context of another broker, even of a stopped one.',
    '--nodes starts a local cluster with its own ZooKeeper, or with the one in --coordinator. With two nodes, both must store each message before it is confirmed, so sends stop while one is down. Three nodes give high availability: they tolerate the failure of one.',
    'With --nodes, --store mysql://…/chasqui gives the nodes the databases chasqui_n1, chasqui_n2 and so on, also in MariaDB or PostgreSQL. up creates them, or prints the SQL if it may not. --listen and --advertise name the ports of n1, and further nodes take the next ports.',
    refusedSettingsHelp,
    'If ZooKeeper or Java is missing, up names the packages. It installs them only with CHASQUI_INSTALL=yes, as root on Debian.',
  ].join('\n'),
  arguments: {},
  options: withAllSettings({
    noMouse: { ...noMouse, group: 'Advanced' },
    mqttPort: {
      ...integer(
        'The MQTT port instead of 1883; further nodes take the next ports; 0 takes any free port',
        0,
        65_536 - nodesMax,
      ),
      group: 'MQTT',
    },
    sqs: flag(
      'Also serve SQS clients, at http://127.0.0.1:9324; further nodes take the next ports',
    ),
    nodes: integer(`Start this many nodes, n1, n2 and so on, as one cluster; 1 to ${nodesMax}`),
  }),
  examples: [
    'chasqui up',
    'chasqui up --data ./try-it',
    'chasqui up --nodes 3',
    'chasqui up --nodes 3 --store mysql://chasqui:secret@localhost/chasqui',
  ],
  client: false,
  view: () =>
    text((row: ServingNode | ClusterRow) =>
      'nodes' in row ? localClusterText(row) : startupText(row),
    ),
  async *run({ options: { nodes, noMouse, mqttPort, sqs, ...options }, context }) {
    const warn = (warning: string | undefined) => warning && context.note(warning);
    warn(defaultStoreWarning(options, context.shell.env));

    if (nodes !== undefined) {
      const variables = await clusterVariables(options, context);
      yield* upCluster(planCluster(nodes, options, variables, mqttPort, sqs), context, { noMouse });
      return;
    }
    const { terminal, env } = context.shell;
    // The log of a background job would get between the user's commands.
    const isQuiet =
      terminal.stderr &&
      !canOpenScreen(context.shell) &&
      !nodeVariables(options, env).CHASQUI_NODE_LOG_LEVEL;
    const plan = planNode(
      { ...options, logLevel: options.logLevel ?? (isQuiet ? 'warn' : undefined) },
      env,
      mqttPort,
      sqs,
    );
    const { data } = plan.settings;
    if (options.store !== undefined && (await findLocalNode(data, context.signal))) {
      await refuseOtherStore(plan.settings);
    }

    warn(advertiseWarning(plan.settings));

    const cluster = await findRunningCluster(data, context);
    if (cluster !== undefined) {
      yield* attachToCluster(cluster, { data, store: options.store }, context, { noMouse });
    } else if (canOpenScreen(context.shell)) {
      await upWithUi(plan, context, { noMouse });
    } else {
      yield* upInForeground(plan, context);
    }
  },
});

/**
 * Reads the variables for a local cluster. A cluster on SQLite stays there although a variable
 * names a store, because that variable may be meant for a single node.
 */
async function clusterVariables(options: NodeOptions, context: CommandContext): Promise<Env> {
  const variables = nodeVariables(options, context.shell.env);
  const name = variableName('store');
  const { data } = storeLocationOf(options, variables);
  if (options.store !== undefined || !variables[name] || !(await usesSqlite(data))) {
    return variables;
  }

  context.note(
    `${name} is not used, because the cluster in ${data} keeps its messages in SQLite. For a new cluster, name another directory with --data.`,
  );
  return { ...variables, [name]: undefined };
}

async function* upInForeground(
  plan: NodePlan,
  context: CommandContext,
): AsyncGenerator<ServingNode, void, undefined> {
  const { data } = plan.settings;
  const running = await findLocalNode(data, context.signal);
  if (running !== undefined) {
    context.note('A node already runs on this data directory:');
    yield* announce(
      { addresses: running.addresses ?? [running.address], data, pid: running.pid, attached: true },
      context,
    );
    return;
  }
  const settings = await prepareStart(plan, context);
  for await (const serving of runNode({ ...settings, isAttended: true }, context)) {
    if (plan.anyPort) {
      await rememberAddress(data, serving.addresses[0]!);
    }
    announceOwnNode(await withContext(serving, context), context);
  }
}

async function* announce(
  serving: ServingNode,
  context: CommandContext,
): AsyncGenerator<ServingNode, void, undefined> {
  const named = await withContext(serving, context);
  logStartupText(startupText(named), context);
  yield named;
}

/**
 * Saves an admin connection to the started node, and adds its name. The node runs even if that
 * fails.
 */
async function withContext(serving: ServingNode, context: CommandContext): Promise<ServingNode> {
  try {
    const name = await contextForUp(serving.addresses[0]!, serving.data);
    await saveLocalContext([serving.addresses[0]!], serving.data, context, name);
    return { ...serving, context: name };
  } catch (error) {
    context.signal.throwIfAborted();
    context.note(`The context was not saved: ${(error as Error).message}`);
    return serving;
  }
}
