import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../../proto/limits.ts';
import { sumOf } from '../../../../proto/shared/sum.ts';
import { Simulation } from '../simulation.ts';
import { calmCluster } from './calm-cluster.ts';

/** Founds a cluster. `grow` starts the latecomers, and waits until each has a replica. */
async function found(founders: number, latecomers: number, partitions: number) {
  const shape = { nodes: founders + latecomers, latecomers, partitions, copies: 3, minInSync: 2 };
  const simulation = new Simulation(1, { cluster: true, change: calmCluster(shape) });
  const nodes = [...simulation.nodes.values()];
  const records = () => [...simulation.coordinator.now.records.values()];
  const hasReplica = (name: string) =>
    records().some(({ record }) => record.inSync.some(({ node }) => node === name));

  const start = async (from: number, to: number) => {
    for (const node of nodes.slice(from, to)) {
      node.start();
    }
    const running = nodes.slice(0, to);
    const isDone = () =>
      simulation.isServing(running) && running.every(({ name }) => hasReplica(name));
    await simulation.pass('each node has a replica', isDone, 300_000);
    assert.equal(simulation.ledger.anomalies, []);
  };

  await start(0, founders);
  return {
    coordinator: simulation.coordinator,
    changes: () => sumOf(records().map(({ version }) => version)),
    grow: () => start(founders, nodes.length),
  };
}

test('while a cluster grows to 30 nodes, each node reads each version of a record at most once', async () => {
  const { coordinator, changes, grow } = await found(20, 10, 32);
  await grow();
  const { recordReads } = coordinator;
  assert.ok(recordReads <= 30 * changes(), `${recordReads} reads for ${changes()} changes`);
});

test('a cluster grows to the supported number of nodes', async () => {
  const { grow } = await found(limits.nodesMax - 5, 5, 64);
  await grow();
});

test('a node joins although each read of the records takes seconds', async () => {
  const { coordinator, grow } = await found(3, 1, 4);
  coordinator.faults = { ...coordinator.faults, sessionTimeoutMs: 10_000 };
  coordinator.delay = () => 1_000;
  await grow();
});

test.run();
