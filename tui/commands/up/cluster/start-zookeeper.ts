import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { CommandError } from '../../command-error.ts';
import { NodeLog } from '../node-log.ts';
import { pollUntil } from '../poll-until.ts';
import { superviseProcess } from '../supervise-process.ts';
import { type DependentProcess, spawnDependentProcess } from './dependent-process.ts';
import type { ZooKeeperProgram } from './find-or-install-zookeeper.ts';

/** A ZooKeeper server for a local cluster. */
export interface LocalZooKeeper extends DependentProcess {
  /** The address of the local ZooKeeper server, as `127.0.0.1:PORT`. */
  readonly address: string;
  readonly data: string;
  endReason(): string;
}

interface ZooKeeperOptions {
  readonly program: ZooKeeperProgram;
  /** ZooKeeper's data directory. It is kept between starts. */
  readonly data: string;
  /** The TCP port for ZooKeeper to listen on. Default: a free port. */
  readonly port?: number;
  readonly signal: AbortSignal;
  /** Records the id of each spawned ZooKeeper process, even if it then fails to start. */
  readonly spawned: (pid: number) => Promise<void>;
}

const startMs = 60_000;
const responseTimeoutMs = 2_000;
/**
 * Number of ports to try. ZooKeeper cannot pick a free port itself, and another program may take
 * ours first.
 */
const startsMax = 3;

/**
 * Starts ZooKeeper and waits until it responds. @throws CommandError `node_failed`, or the reason
 * of the signal
 */
export async function startZooKeeper(options: ZooKeeperOptions): Promise<LocalZooKeeper> {
  for (let start = 1; ; start++) {
    const server = await spawnZooKeeper(options);
    try {
      if (await waitUntilResponsive(server, options.signal)) {
        return server;
      }
    } catch (error) {
      await server.stop();
      throw error;
    }
    const { hasEnded } = server;
    await server.stop();
    if (!hasEnded || start === startsMax) {
      const what = hasEnded ? 'ended at its start' : `does not respond after ${startMs / 1_000} s`;
      throw new CommandError('node_failed', `ZooKeeper ${what}: ${server.endReason()}`);
    }
  }
}

async function spawnZooKeeper({
  program,
  data,
  port: wanted,
  spawned,
}: ZooKeeperOptions): Promise<LocalZooKeeper> {
  const log = new NodeLog(data, 'zookeeper.log');
  const port = wanted ?? (await freePort());
  const config = join(data, 'zoo.cfg');
  mkdirSync(join(data, 'data'), { recursive: true, mode: 0o700 });
  writeFileSync(config, configuration(join(data, 'data'), port), { mode: 0o600 });
  const process = await spawnDependentProcess(javaCommand(program, data, config), log);
  log.close();
  await spawned(process.pid);
  // A killed process logs no reason, so its last lines would mislead.
  const endReason = () =>
    process.endSignal === undefined
      ? `see ${log.file}: ${log.tail().join(' / ')}`
      : `${process.endSignal} ended it (see ${log.file})`;
  // A copy would lose the getters.
  return Object.assign(process, { address: `127.0.0.1:${port}`, data, endReason });
}

/**
 * The text of zoo.cfg. Nodes use sessions of ten seconds, which need a `tickTime` of at least 500
 * ms.
 */
function configuration(data: string, port: number): string {
  const lines = [
    `dataDir=${data}`,
    `clientPort=${port}`,
    'clientPortAddress=127.0.0.1',
    'tickTime=500',
    'admin.enableServer=false',
    '4lw.commands.whitelist=srvr',
    'autopurge.snapRetainCount=3',
    'autopurge.purgeInterval=1',
  ];
  return `${lines.join('\n')}\n`;
}

/** The command that runs ZooKeeper. A small heap is enough for the few znodes. */
function javaCommand(
  { java, classPath }: ZooKeeperProgram,
  logs: string,
  config: string,
): string[] {
  const settings = ['-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', `-Dzookeeper.log.dir=${logs}`];
  const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
  return [
    java,
    '-Xms32m',
    '-Xmx256m',
    '-XX:+UseSerialGC',
    ...settings,
    '-cp',
    classPath,
    main,
    config,
  ];
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Waits until ZooKeeper responds. Returns false if it exits or times out. */
async function waitUntilResponsive(server: LocalZooKeeper, signal: AbortSignal): Promise<boolean> {
  const isDecided = async (): Promise<boolean | undefined> => {
    if (server.hasEnded) {
      return false;
    }
    return /^Mode: /m.test(await ask(Number(server.address.split(':')[1]))) || undefined;
  };
  const decided = await pollUntil(isDecided, { deadlineMs: startMs, signal });
  return decided === true && !server.hasEnded;
}

/**
 * Sends ZooKeeper the status command `srvr`. Returns its response, or an empty text if it is not up
 * yet.
 */
async function ask(port: number): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  socket.setTimeout(responseTimeoutMs, () => socket.destroy());
  let response = '';
  try {
    socket.write('srvr');
    for await (const chunk of socket.setEncoding('utf8')) {
      response += chunk;
    }
  } catch {
    return '';
  } finally {
    socket.destroy();
  }
  return response;
}

interface ZooKeeperHooks {
  /**
   * Restarts ZooKeeper at the same address, the only one that the nodes know. Rejects on failure or
   * abort.
   */
  readonly startAgain: (signal: AbortSignal) => Promise<LocalZooKeeper>;
  readonly report: (sentence: string) => void;
}

/**
 * Restarts ZooKeeper whenever it exits. Without it, a failed node's partitions get no new leaders.
 */
export function superviseZooKeeper(first: LocalZooKeeper, { startAgain, report }: ZooKeeperHooks) {
  return superviseProcess(first, {
    startAgain,
    hasEnded: (why) => report(`ZooKeeper is down and will restart; the nodes continue: ${why}`),
    servesAgain: ({ address }) => report(`ZooKeeper serves again at ${address}`),
    isGivenUp: (why) =>
      report(
        `ZooKeeper stays down, so failover does not work until you restart the cluster: ${why}`,
      ),
  });
}
