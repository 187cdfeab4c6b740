import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { freePorts } from '../network/free-ports.ts';
import type { NetworkNamespaces } from '../network/network-namespaces.ts';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { waitUntil } from '../wait-until.ts';
import { guideSettings } from './zoo-cfg.ts';
import { ZooKeeperServer } from './zookeeper-server.ts';

interface EnsembleOptions {
  /** Number of servers; 1 means standalone. */
  readonly servers?: number;
  /**
   * ZooKeeper's tick. A session may last 2 to 100 ticks here; ZooKeeper's default maximum is 20.
   */
  readonly tickMs?: number;
}

export const zookeeperPackages = ['default-jre-headless', 'zookeeper'] as const;

/** Maximum number of attempts: another process may take a port first. */
const startsMax = 3;

export class ZooKeeperEnsemble {
  readonly servers: readonly ZooKeeperServer[];

  constructor(servers: readonly ZooKeeperServer[]) {
    this.servers = servers;
  }

  /** Returns the URL for `--coordinator`. */
  url(path = ''): string {
    return `zookeeper://${this.servers.map(({ address }) => address).join(',')}${path}`;
  }

  /** Waits until every running server accepts clients. */
  async ready(): Promise<void> {
    await Promise.all(this.servers.filter(({ runs }) => runs).map((server) => server.ready()));
  }

  /** The server that leads, or the only one. Waits for an election. */
  leader(): Promise<ZooKeeperServer> {
    return waitUntil('a ZooKeeper server leads', async () => {
      const modes = await Promise.all(
        this.servers.map((server) => (server.runs ? server.mode() : undefined)),
      );
      return this.servers.find(
        (_, index) => modes[index] === 'leader' || modes[index] === 'standalone',
      );
    });
  }

  /** Kills all servers that still run. */
  async kill(): Promise<void> {
    await Promise.all(this.servers.map((server) => server.kill()));
  }
}

/** Runs `body` with a ready ensemble. Prints the servers' logs if `body` fails. */
export async function withZooKeeper<T>(
  { servers = 1, tickMs = 100 }: EnsembleOptions,
  body: (ensemble: ZooKeeperEnsemble) => Promise<T>,
): Promise<T> {
  return withTemporaryDirectory(async (directory) => {
    const ensemble = await startEnsemble(directory, servers, tickMs);
    try {
      return await body(ensemble);
    } catch (error) {
      for (const { id, output } of ensemble.servers) {
        if (output !== '') {
          console.error(`ZooKeeper ${id}:\n${output}`);
        }
      }
      throw error;
    } finally {
      await ensemble.kill();
    }
  });
}

/** The environment variable with the URL of the ZooKeeper that all files of a test run share. */
const sharedVariable = 'CHASQUI_TEST_ZOOKEEPER';

/** Runs `body` while the processes that it starts share one ZooKeeper. */
export function shareZooKeeper<T>(body: () => Promise<T>): Promise<T> {
  return withZooKeeper({ tickMs: 500 }, (ensemble) => {
    process.env[sharedVariable] = ensemble.url();
    return body().finally(() => delete process.env[sharedVariable]);
  });
}

/**
 * Runs `body` with an unused URL for `--coordinator`. It is for tests that leave ZooKeeper itself
 * alone.
 */
export function withCoordinator<T>(body: (url: string) => Promise<T>): Promise<T> {
  const shared = process.env[sharedVariable];
  if (shared !== undefined) {
    return body(`${shared}/chasqui-${randomUUID()}`);
  }
  return withZooKeeper({ tickMs: 500 }, (ensemble) => body(ensemble.url('/chasqui')));
}

/** Runs `body` with an ensemble that may be shared. */
export type WithServers = <T>(body: (ensemble: ZooKeeperEnsemble) => Promise<T>) => Promise<T>;

/**
 * Shares one ensemble among `bodies` calls. It starts for the first call and stops after the last.
 */
export function sharedZooKeeper(options: EnsembleOptions, bodies: number): WithServers {
  const started = Promise.withResolvers<ZooKeeperEnsemble>();
  const done = Promise.withResolvers<void>();
  let running: Promise<void> | undefined;
  let left = bodies;
  return async (body) => {
    running ??= withZooKeeper(options, (ensemble) => {
      started.resolve(ensemble);
      return done.promise;
    });
    running.catch(started.reject);
    try {
      return await body(await started.promise);
    } finally {
      left -= 1;
      if (left === 0) {
        done.resolve();
        await running;
      }
    }
  };
}

/** Starts an ensemble on loopback. The caller must kill it. */
export async function startEnsemble(
  directory: string,
  count: number,
  tickMs: number,
): Promise<ZooKeeperEnsemble> {
  for (let attempt = 1; ; attempt++) {
    const ensemble = await placeEnsemble(join(directory, `${attempt}`), count, tickMs);
    for (const server of ensemble.servers) {
      server.start();
    }
    try {
      await ensemble.ready();
      return ensemble;
    } catch (error) {
      await ensemble.kill();
      if (attempt === startsMax) {
        throw error;
      }
    }
  }
}

async function placeEnsemble(
  directory: string,
  count: number,
  tickMs: number,
): Promise<ZooKeeperEnsemble> {
  const ports = await freePorts(3 * count);
  const ids = Array.from({ length: count }, (_, index) => index + 1);
  const members = ids.map(
    (id) => `server.${id}=127.0.0.1:${ports[3 * id - 2]}:${ports[3 * id - 1]}`,
  );
  const settings = ensembleSettings(tickMs, members);
  return new ZooKeeperEnsemble(
    ids.map(
      (id) =>
        new ZooKeeperServer({
          directory: join(directory, `${id}`),
          id,
          clientPort: ports[3 * id - 3]!,
          settings,
        }),
    ),
  );
}

/** Places one server with the settings of `deploy/zoo.cfg` in each of three network namespaces. */
export function ensembleInNamespaces(
  directory: string,
  network: NetworkNamespaces,
  names: readonly string[],
): ZooKeeperEnsemble {
  const shared = guideSettings(names.map((name) => network.addressOf(name)));
  return new ZooKeeperEnsemble(
    names.map((name, index) => {
      const location = { host: network.addressOf(name), command: network.commandIn(name) };
      return new ZooKeeperServer({
        directory: join(directory, name),
        id: index + 1,
        ...shared,
        ...location,
      });
    }),
  );
}

function ensembleSettings(tickMs: number, members: readonly string[]): string[] {
  return [
    `tickTime=${tickMs}`,
    `maxSessionTimeout=${100 * tickMs}`,
    'admin.enableServer=false',
    '4lw.commands.whitelist=*',
    // The limits are generous enough for a busy machine.
    `initLimit=${Math.ceil(10_000 / tickMs)}`,
    `syncLimit=${Math.ceil(2_000 / tickMs)}`,
    ...(members.length === 1 ? [] : members),
  ];
}
