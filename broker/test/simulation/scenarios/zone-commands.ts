import { catalogPartition } from '../../../../proto/log/partition-hash.ts';
import type { CommandRule } from '../../replication/scenario.ts';
import type { Simulation } from '../simulation.ts';

/** Whether every partition has all its replicas in sync, each in another zone. */
export function isSpread(simulation: Simulation, replicationFactor: number): boolean {
  const { records, zones } = simulation.coordinator.now;
  const zoneCount = (replicas: readonly string[]) =>
    new Set(replicas.map((node) => zones.get(node))).size;
  const running = [...simulation.nodes.values()].filter(({ isDown }) => !isDown);
  const areApart = [...records.values()].every(
    ({ record: { replicas } }) =>
      replicas.length === replicationFactor && zoneCount(replicas) === replicationFactor,
  );
  return areApart && simulation.isServing(running);
}

/** The commands of cluster scenarios about zones and the replication factor. */
export function zoneCommands(simulation: () => Simulation): CommandRule[] {
  const node = (name = '') => simulation().nodes.get(name)!;
  const nodesIn = (zone = '') =>
    [...simulation().nodes.values()].filter((one) => one.zone === zone);
  /** Whether every partition has a serving leader, and no member in `zone`. */
  const servesWithout = (zone = '') =>
    [...simulation().coordinator.now.records].every(([partition, { record }]) => {
      const runtime = node(record.leader)?.runtime;
      const runner = partition === catalogPartition ? runtime?.catalog : runtime?.runner(partition);
      return runner?.isServing && record.inSync.every((member) => node(member.node).zone !== zone);
    });
  const giveZones = (zones = '') => {
    for (const [index, zone] of zones.split(' ').entries()) {
      node(`n${index + 1}`).zone = zone;
    }
  };
  const loseZone = (zone = '', isNoticed = true) => {
    for (const lost of nodesIn(zone)) {
      lost.crash(isNoticed);
    }
  };
  const cutOff = (zone = '', from = '') => {
    const { nodes, streams } = simulation();
    for (const inside of nodesIn(zone)) {
      if (from.includes('ZooKeeper')) {
        inside.cutSession();
      }
      for (const outside of [...nodes.values()].filter((one) => one.zone !== zone)) {
        streams.cut(inside.name, outside.name);
        streams.cut(outside.name, inside.name);
      }
    }
  };
  const raise = async (replicationFactor = '', name = '') => {
    const { actor } = simulation().world;
    const raised = node(name).call((router) =>
      router.updateSettings(actor, { copies: Number(replicationFactor) }),
    );
    await simulation().wait('a response', raised);
  };
  return [
    { pattern: 'the zones are MANY', run: giveZones },
    { pattern: 'kill zone ZONE', run: (zone) => loseZone(zone) },
    { pattern: 'power fails in zone ZONE', run: (zone) => loseZone(zone, false) },
    { pattern: 'cut zone ZONE off MANY', run: cutOff },
    { pattern: 'raise the copies to COUNT through NODE', run: raise },
    {
      pattern: 'within MS ms all serve without zone ZONE',
      run: (ms, zone) =>
        simulation().pass('the other zones serve', () => servesWithout(zone), Number(ms)),
    },
    {
      pattern: 'wait until COUNT zones have a copy of everything',
      run: (count) =>
        simulation().pass('the replicas are spread', () => isSpread(simulation(), Number(count))),
    },
  ];
}
