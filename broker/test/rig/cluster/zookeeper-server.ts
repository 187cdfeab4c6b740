import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { globSync, mkdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { waitUntil } from '../wait-until.ts';

/** Debian's jars. The manifest of zookeeper.jar names all other dependencies. */
const debianJars = ['/usr/share/java/zookeeper.jar', '/usr/share/java/slf4j-simple.jar'];

/** A directory with the jars of another version, such as `lib` of a release from Apache. */
const jarDirectory = process.env.CHASQUI_TEST_ZOOKEEPER_JARS;

const classPath = jarDirectory === undefined ? debianJars.join(':') : join(jarDirectory, '*');

/** The jars that a server needs on a machine without Debian's package. */
export function zookeeperJars(): string[] {
  const libraries = '{commons-io,metrics-core,slf4j-api,snappy-java,zookeeper-jute,netty-*[a-z]}';
  return jarDirectory === undefined
    ? [...debianJars, ...globSync(`/usr/share/java/${libraries}.jar`)]
    : globSync(join(jarDirectory, '*.jar'));
}

const javaOptions = [
  '-Xms32m',
  '-Xmx128m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
];

export interface ServerSetup {
  /** The server's directory. It may contain data of an earlier run. */
  readonly directory: string;
  readonly id: number;
  readonly clientPort: number;
  /** Lines of zoo.cfg that all servers share. */
  readonly settings: readonly string[];
  /** The listen address; loopback by default. */
  readonly host?: string;
  /** A prefix for the java command. */
  readonly command?: readonly string[];
}

/** The mode that a serving server reports. */
export type ServerMode = 'standalone' | 'leader' | 'follower';

/**
 * One process of ZooKeeper, on loopback or in a network namespace. Its data outlives the process.
 */
export class ZooKeeperServer {
  readonly id: number;
  readonly clientPort: number;
  /**
   * The directory with the server's snapshots and transaction logs. It may be replaced while the
   * server is down.
   */
  readonly data: string;
  readonly #host: string;
  readonly #command: readonly string[];
  readonly #config: string;
  #child: ChildProcess | undefined;
  #output = '';

  constructor({
    directory,
    id,
    clientPort,
    settings,
    host = '127.0.0.1',
    command = [],
  }: ServerSetup) {
    this.id = id;
    this.#host = host;
    this.#command = command;
    this.clientPort = clientPort;
    const data = join(directory, 'data');
    this.data = join(data, 'version-2');
    mkdirSync(data, { recursive: true });
    writeFileSync(join(data, 'myid'), `${id}\n`);
    this.#config = join(directory, 'zoo.cfg');
    const own = [`dataDir=${data}`, `clientPort=${clientPort}`, `clientPortAddress=${host}`];
    writeFileSync(this.#config, `${[...own, ...settings].join('\n')}\n`);
  }

  /** `HOST:PORT`; the same after a restart. */
  get address(): string {
    return `${this.#host}:${this.clientPort}`;
  }

  get runs(): boolean {
    return (
      this.#child !== undefined && this.#child.exitCode === null && this.#child.signalCode === null
    );
  }

  get pid(): number {
    if (this.#child?.pid === undefined) {
      throw new Error(`ZooKeeper server ${this.id} does not run`);
    }
    return this.#child.pid;
  }

  /** The server's warnings and errors. */
  get output(): string {
    return this.#output;
  }

  /** Spawns the process. Use `ready` to wait until it serves. */
  start(): void {
    if (this.runs) {
      throw new Error(`ZooKeeper server ${this.id} runs already`);
    }
    const main = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
    const [program, ...args] = [
      ...this.#command,
      'java',
      ...javaOptions,
      '-cp',
      classPath,
      main,
      this.#config,
    ];
    const child = spawn(program!, args, {
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.#child = child;
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        this.#output = (this.#output + text).slice(-65_536);
      });
    }
  }

  /** Waits until the server accepts clients, which needs a quorum. Fails if the process exits. */
  async ready(): Promise<ServerMode> {
    const mode = await waitUntil(
      `ZooKeeper server ${this.id} serves`,
      async () => (this.runs ? await this.mode() : 'ended'),
      { everyMs: 50 },
    );
    if (mode === 'ended') {
      throw new Error(`ZooKeeper server ${this.id} ended at its start:\n${this.#output}`);
    }
    return mode;
  }

  /** Returns undefined while the server accepts no clients. */
  async mode(): Promise<ServerMode | undefined> {
    const response = await this.ask('srvr').catch(() => '');
    return /^Mode: (\w+)$/m.exec(response)?.[1] as ServerMode | undefined;
  }

  /** Sends one of ZooKeeper's four-letter commands and returns the reply. */
  async ask(word: string): Promise<string> {
    const socket = connect(this.clientPort, this.#host);
    socket.setTimeout(2_000, () => socket.destroy(new Error(`no response to ${word}`)));
    try {
      socket.write(word);
      let response = '';
      for await (const chunk of socket.setEncoding('utf8')) {
        response += chunk;
      }
      return response;
    } finally {
      socket.destroy();
    }
  }

  /** Sends a signal and waits until the process exits, even if it is paused. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const child = this.#child;
    if (child === undefined || !this.runs) {
      return;
    }
    const exit = once(child, 'exit');
    child.kill(signal);
    child.kill('SIGCONT');
    await exit;
  }

  /** Kills the process without waiting. */
  killNow(): void {
    this.#child?.kill('SIGKILL');
  }

  /** Freezes the process. Its connections stay open. */
  pause(): void {
    process.kill(this.pid, 'SIGSTOP');
  }

  resume(): void {
    process.kill(this.pid, 'SIGCONT');
  }

  async restart(): Promise<void> {
    await this.kill();
    this.start();
    await this.ready();
  }
}
