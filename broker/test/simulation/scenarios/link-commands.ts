import { catalogPartition } from '../../../../proto/log/partition-hash.ts';
import type { NodeRuntime } from '../../../runtime/node-runtime.ts';
import { type CommandRule, ScenarioError } from '../../replication/scenario.ts';
import type { Simulation } from '../simulation.ts';

/** The peers that a node has reported as down. */
function reportedDownBy(runtime: NodeRuntime | undefined): string[] {
  const events = runtime?.events.since().events ?? [];
  return events.filter(({ code }) => code === 'node_down').map(({ facts }) => String(facts.peer));
}

/** The commands of cluster scenarios about broken links and nodes that are cut off. */
export function linkCommands(simulation: () => Simulation): CommandRule[] {
  const node = (name = '') => simulation().nodes.get(name)!;
  const records = () =>
    [...simulation().coordinator.now.records.values()].map(({ record }) => record);
  const ready = () =>
    [...simulation().nodes.values()].filter(
      (one) => one.isUp && !one.runtime!.connectivity.isCutOff,
    );
  /** The leaders that cannot take a send in one of their partitions. */
  const refusing = () =>
    [...simulation().coordinator.now.records].flatMap(([partition, { record }]) => {
      const runtime = node(record.leader)?.runtime;
      const runner = partition === catalogPartition ? runtime?.catalog : runtime?.runner(partition);
      return runner?.isServing && !runner.lacksReplicas ? [] : [record.leader ?? 'nobody'];
    });
  const states: Readonly<Record<string, () => string>> = {
    ready: () => namesOf(ready().map(({ name }) => name)),
    leading: () => namesOf(records().map(({ leader }) => leader ?? 'nobody')),
    refusing: () => namesOf(refusing()),
    elections: () => String(records().reduce((sum, { leaderEpoch }) => sum + leaderEpoch, 0)),
    accused: () =>
      namesOf([...simulation().nodes.values()].flatMap(({ runtime }) => reportedDownBy(runtime))),
    controller: () => JSON.stringify(ready()[0]!.runtime!.membership.clusterState?.seat),
  };
  const pass = (what: string, isSo: () => boolean, ms: number) => simulation().pass(what, isSo, ms);
  /** Lets time pass, and fails as soon as one of the states changes. */
  const keep = async (names: readonly string[], ms: number) => {
    const read = () => names.map((name) => `${name} ${states[name]!()}`).join(', ');
    const before = read();
    const until = simulation().time.now + ms;
    await pass('time itself', () => simulation().time.now >= until || read() !== before, 2 * ms);
    if (read() !== before) {
      throw new ScenarioError(`${before} became ${read()}`);
    }
  };
  const cut = (name = '', others = '') => {
    for (const other of others.split(' ')) {
      if (other === 'ZooKeeper') {
        node(name).cutSession();
      } else {
        simulation().streams.cut(name, other);
        simulation().streams.cut(other, name);
      }
    }
  };
  const leadCatalog = async (name = '') => {
    const moved = node(name).call((router) =>
      router.moveLeader(simulation().world.actor, catalogPartition, name),
    );
    await simulation().wait('a response', moved);
    await pass('the catalog is served', () => node(name).runtime!.catalog.isServing, 10_000);
  };
  return [
    { pattern: 'cut NODE from MANY', run: cut },
    {
      pattern: 'cut the way from NODE to NODE',
      run: (from, to) => simulation().streams.cut(from!, to!),
    },
    {
      pattern: 'close the port of NODE',
      run: (name) => void simulation().peers.closedPorts.add(name!),
    },
    { pattern: 'let NODE lead the catalog', run: leadCatalog },
    {
      pattern: 'within SECONDS s STATE is MANY',
      run: (seconds, state, names) => {
        const read = states[state!]!;
        return simulation().pass(
          () => `in vain: it is ${read()}`,
          () => read() === names,
          Number(seconds) * 1_000,
        );
      },
    },
    {
      pattern: 'for SECONDS s no change in MANY',
      run: (seconds, names) => keep(names!.split(' '), Number(seconds) * 1_000),
    },
  ];
}

const namesOf = (nodes: readonly string[]) => [...new Set(nodes)].sort().join(' ') || 'none';
