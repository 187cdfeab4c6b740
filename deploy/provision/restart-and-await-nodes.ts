// Stops and restarts services, and waits until the nodes are healthy.
import { ProvisionError } from './errors.ts';
import type { Server } from './inspect-server.ts';
import { RemoteCommandError } from './remote-shell.ts';
import { recordStarted, recordStopped } from './report-stopped-services.ts';
import { printForServer } from './terminal.ts';

/** How long the replicas may take to catch up. */
const replicasMs = 3_600_000;
/** How long one wait for the replicas lasts, before the nodes are checked again. */
const roundSeconds = 20;
/** The exit code of timeout(1). */
const timedOut = 124;

/** The result of a step that tests something. */
export async function runCheckStep(
  server: Server,
  ...step: [string, ...string[]]
): Promise<boolean> {
  return (await server.remote.step('answer', ...step)).trim() === 'yes';
}

export async function restart(server: Server, service = 'chasqui'): Promise<void> {
  const verb = (await runCheckStep(server, 'is_running', service)) ? 'restarting' : 'starting';
  printForServer(server, `${verb} ${service}`);
  await server.remote.step('restart', service);
  recordStarted(server, service);
}

/** Starts the node, unless it runs. */
export async function start(server: Server): Promise<void> {
  if (!(await runCheckStep(server, 'is_running', 'chasqui'))) {
    await restart(server);
  }
}

export async function stop(server: Server, service = 'chasqui'): Promise<void> {
  recordStopped(server, service);
  await server.remote.step('stop', service);
}

/** Waits until the node listens. In a cluster, it is ready only when the others run too. */
export async function awaitListening({ remote }: Server): Promise<void> {
  await remote.step('await', 'chasqui', 'node_listens', 'Check its settings and its database.');
}

export async function awaitReady({ remote }: Server): Promise<void> {
  const advice =
    'Each node must reach its database, and the other servers on the ports 2181 and 7471.';
  await remote.step('await', 'chasqui', 'node_is_ready', advice);
}

/**
 * Waits until the nodes of `servers` are ready, and `server` reports that all replicas are in sync.
 * Fails as soon as one of the nodes exits. It also logs root in as admin on `server`.
 */
export async function awaitReplicas(server: Server, servers: readonly Server[]): Promise<void> {
  const deadline = Date.now() + replicasMs;
  const processes = await Promise.all(servers.map(({ remote }) => remote.step('node_process')));
  const requireSameProcesses = () =>
    Promise.all(
      servers.map(({ remote }, at) => remote.step('require_process', processes[at]!.trim())),
    );

  await Promise.all(servers.map(awaitReady));
  for (;;) {
    const obstacle = await awaitOneRound(server);
    await requireSameProcesses();

    if (obstacle === undefined) {
      return;
    }
    if (Date.now() > deadline) {
      throw new ProvisionError(
        `${server.name}: the replicas are not in sync. chasqui why names the cause.`,
      );
    }
    printForServer(server, obstacle);
  }
}

/** Resolves to undefined once the replicas are in sync, or else to what the node waits for. */
async function awaitOneRound({ remote }: Server): Promise<string | undefined> {
  try {
    await remote.step('await_replicas', String(roundSeconds));
    return undefined;
  } catch (error) {
    if (error instanceof RemoteCommandError && error.status === timedOut) {
      return error.reason.split('\n').at(-1)!;
    }
    throw error;
  }
}

/** Restarts the nodes whose files have changed, one at a time, while the others serve. */
export async function restartChangedNodes(servers: readonly Server[]): Promise<void> {
  for (const server of servers) {
    if (await runCheckStep(server, 'has_changed', 'chasqui')) {
      await awaitReplicas(server, servers);
      await restart(server);
      await awaitReady(server);
    }
  }
}
