import type { Random } from '../../../simulation/random.ts';
import type { Fault, Storm } from '../storm.ts';

/** Kills `count` ZooKeeper servers, and restarts them on their data after `ms`. */
async function withoutServers(
  storm: Storm,
  kind: string,
  count: number,
  ms: number,
  random: Random,
): Promise<boolean> {
  const { servers } = storm.cluster.zookeeper;
  const from = random.between(0, servers.length - 1);
  const chosen = servers
    .map((_, index) => servers[(from + index) % servers.length]!)
    .slice(0, count);
  storm.strike(
    kind,
    `${chosen.map(({ id }) => `zk${id}`).join(', ')} for ${ms} ms`,
    storm.map.partitions,
  );
  await Promise.all(chosen.map((server) => server.kill()));
  await (count === 1 ? storm.endure(ms) : storm.hold(ms));
  for (const server of chosen) {
    server.start();
  }
  await served(storm);
  return true;
}

export const oneServerDown: Fault = (storm, random) =>
  withoutServers(storm, 'ZooKeeper: one server down', 1, random.between(1_000, 15_000), random);

export const quorumLost: Fault = (storm, random) =>
  withoutServers(storm, 'ZooKeeper: quorum lost', 2, random.between(2_000, 30_000), random);

/** Takes ZooKeeper's quorum down for longer than any session, lease or client timeout. */
export const quorumLostForLong: Fault = (storm, random) =>
  withoutServers(
    storm,
    'ZooKeeper: quorum lost for long',
    2,
    random.between(60_000, 80_000),
    random,
  );

export const allServersRestarted: Fault = (storm, random) =>
  withoutServers(storm, 'ZooKeeper: all restarted', 3, random.between(0, 10_000), random);

export const stoppedForLong: Fault = (storm, random) =>
  withoutServers(storm, 'ZooKeeper: stopped for 15 s', 3, 15_000, random);

/** Freezes one ZooKeeper server with SIGSTOP. Its connections stay open but get no responses. */
export const serverPaused: Fault = async (storm, random) => {
  const server = random.pick(storm.cluster.zookeeper.servers);
  const ms = random.between(1_000, 15_000);
  storm.strike(
    'ZooKeeper: SIGSTOP of a server',
    `zk${server.id} for ${ms} ms`,
    storm.map.partitions,
  );
  server.pause();
  await storm.endure(ms);
  server.resume();
  await served(storm);
  return true;
};

/**
 * Waits until ZooKeeper is ready. Ignores a timeout, because another fault may have cut its
 * network.
 */
export async function served({ cluster }: Storm): Promise<void> {
  await cluster.zookeeper.ready().catch(() => undefined);
}
