import type { Fault } from '../storm.ts';

/** Kills a node's database server and restarts it on its synced data. The node must wait for it. */
export const databaseKilled: Fault = async (storm, random) => {
  const nodes = storm.allFree.filter(({ database }) => database !== undefined);
  if (nodes.length === 0) {
    return false;
  }
  const node = random.pick(nodes);
  const { server } = node.database!;
  const ms = random.between(0, 8_000);
  await storm.holding([node], async () => {
    storm.strike(
      'kill -9 of a database',
      `that of ${node.name} for ${ms} ms`,
      storm.map.ledBy(node.name),
    );
    await server.stop('SIGKILL');
    await storm.hold(ms);
    await server.start();
  });
  return true;
};
