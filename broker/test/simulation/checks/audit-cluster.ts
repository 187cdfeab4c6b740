import { StorageError } from '../../../../storage-adapters/storage-adapter.ts';
import { DataPartitionState } from '../../../core/groups/data-partition-state.ts';
import type { Router } from '../../../router/router-interface.ts';
import type { Random } from '../random.ts';
import type { SimulatedNode } from '../simulated-node.ts';
import { codeOf, ResponseLost } from '../world.ts';
import { auditContents, auditListing, isSettled } from './audit-contents.ts';
import { auditState } from './audit-state.ts';
import type { Audited, AuditedCluster } from './audited.ts';
import { drain } from './drain.ts';

/** Delay before a retry, which a leader change can make necessary. */
const askAgainMs = 200;
const timesMax = 100;
const passing: ReadonlySet<string> = new Set([
  'partition_unavailable',
  'catalog_unavailable',
  'not_enough_replicas',
  'outcome_unknown',
]);

/** Checks that every node of an idle cluster responds as the log says. Then drains all messages. */
export async function auditCluster(simulation: AuditedCluster, random: Random): Promise<void> {
  const { ledger } = simulation;
  const nodes = [...simulation.nodes.values()];
  await auditReplicas(simulation);
  if (ledger.anomalies.length > 0) {
    return;
  }
  for (const node of nodes) {
    await auditListing(asked(simulation, random, () => node));
  }
  await auditContents(asked(simulation, random, () => random.pick(nodes)));
  await drain(asked(simulation, random, () => random.pick(nodes)));
  if (ledger.anomalies.length === 0) {
    ledger.checkLog();
  }
  await auditPlacement(simulation);
}

/** Waits until each node has only the catalog and the replicas that are assigned to it. */
export async function auditPlacement(simulation: AuditedCluster): Promise<void> {
  const leftOver = () =>
    [...simulation.nodes.values()].flatMap(({ name, disk, runtime }) =>
      [...simulation.models.keys()]
        .filter((partition) => disk.log(partition).length > 0 || runtime?.runner(partition))
        .filter((partition) => !simulation.isReplica(name, partition))
        .map((partition) => `${name} keeps partition ${partition}`),
    );

  await simulation.pass(
    () => `deleted replicas: ${leftOver()}`,
    () => leftOver().length === 0,
  );
}

/**
 * Waits until all replicas are idle, then compares their states and checkpoints with a full replay
 * of the log.
 */
export async function auditReplicas(simulation: AuditedCluster): Promise<void> {
  const waited = () => `idle replicas: ${unsettled(simulation)}`;
  await simulation.pass(waited, () => unsettled(simulation).length === 0);
  if (simulation.ledger.anomalies.length > 0) {
    return;
  }
  auditInboxes(simulation);
  await auditStates(simulation);
}

/** Checks that every MQTT session accounts for each of its messages as the model does. */
function auditInboxes({ models, stateOf, ledger }: AuditedCluster): void {
  for (const [partition, { inboxes }] of models) {
    for (const { session, counts } of stateOf(partition)?.inboxes.bySession.values() ?? []) {
      const [found, expected] = [counts, inboxes.countsOf(session)].map((one) =>
        JSON.stringify(one),
      );
      ledger.checks += 1;
      if (found !== expected) {
        ledger.report(
          'miscounted',
          `session ${session} in ${partition}: ${found}, not ${expected}`,
        );
      }
    }
  }
}

/** Describes the replicas that lag or have work in progress. */
function unsettled(simulation: AuditedCluster): string[] {
  const { nodes, history } = simulation;
  return [...nodes.values()].flatMap(({ name, runtime }) => {
    if (runtime === undefined || runtime.notServing !== undefined) {
      return [`${name} does not serve`];
    }
    const replicas = runtime.queueRunners.filter(({ partition }) =>
      simulation.isReplica(name, partition),
    );
    return [runtime.catalog, ...replicas].flatMap(
      ({ partition, log: { state, logEnd, highWatermark } }) => {
        const who = `${name} has partition ${partition} up to ${highWatermark} of ${logEnd}`;
        const { length } = history.log(partition);
        if (logEnd !== highWatermark || length !== logEnd) {
          return [`${who}, committed are ${length}`];
        }
        if (!(state instanceof DataPartitionState) || isSettled(state)) {
          return [];
        }
        const { filling, seeking, sealed } = state;
        return [
          `${who}, fills ${filling.size}, moves ${seeking.size} and has sealed ${sealed.size}`,
        ];
      },
    );
  });
}

async function auditStates({ nodes, history, ledger }: AuditedCluster): Promise<void> {
  for (const { name, runtime, disk } of nodes.values()) {
    for (const runner of runtime === undefined ? [] : [runtime.catalog, ...runtime.queueRunners]) {
      const committed = history.log(runner.partition).slice(0, runner.log.highWatermark);
      try {
        await auditState(ledger, name, runner, committed, disk.store);
      } catch (error) {
        if (!(disk.isDamaged && error instanceof StorageError && error.code === 'corrupt')) {
          throw error;
        }
      }
    }
  }
}

/** Returns a view of the simulation whose calls go to `nodeToAsk` and retry transient errors. */
function asked(
  simulation: AuditedCluster,
  random: Random,
  nodeToAsk: () => SimulatedNode,
): Audited {
  const { world } = simulation;
  const call = async <T>(what: string, work: (router: Router) => Promise<T>): Promise<T> => {
    for (let times = 1; ; times++) {
      try {
        return await simulation.clientCalls.call(what, work, random, nodeToAsk());
      } catch (error) {
        const isPassing = error instanceof ResponseLost || passing.has(codeOf(error) ?? '');
        if (!isPassing || times >= timesMax) {
          throw error;
        }
        await world.time.wait(askAgainMs);
      }
    }
  };
  return {
    ledger: simulation.ledger,
    models: simulation.models,
    catalog: simulation.catalog,
    movedAt: simulation.movedAt,
    time: world.time,
    world: { ...world, isEnding: true, call },
    stateOf: simulation.stateOf,
    pass: (...given) => simulation.pass(...given),
    wait: (...given) => simulation.wait(...given),
  };
}
