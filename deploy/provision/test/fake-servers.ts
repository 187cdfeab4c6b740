// Servers as `inspect` reports them, without ssh. Each records the steps that it is asked to run.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { makeDevCertificates } from '../../../broker/admin/dev-certificates.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import type { ServerCluster } from '../inspect-cluster.ts';
import type { Server, UnreachableServer } from '../inspect-server.ts';
import { sha256 } from '../read-local-files.ts';
import { RemoteCommandError, RemoteShell } from '../remote-shell.ts';
import { firewallFiles, nodeFiles, serverSettingsOf, zooKeeperFiles } from '../server-files.ts';
import { readTemplate } from '../settings-file.ts';

export const names = ['n1', 'n2', 'n3'];
const dayMs = 24 * 3600_000;

/** The steps that stop or start a service, or change a file. */
const changingSteps =
  /^(?:restart|stop|put_|save_settings|install_(?:staged|old)|keep_old|forget_old|finish_)/;

export class Laptop {
  /** The lines that the program has printed. */
  readonly printed: string[] = [];
  /** The steps that changed something, such as `n1 restart chasqui`. */
  readonly changes: string[] = [];
  /** All steps, with the name of their server. */
  readonly steps: string[] = [];
  /** The settings that each server was given last. */
  readonly written = new Map<string, string>();
  /** The steps that fail, such as `n2 await chasqui node_is_ready`. */
  failing: RegExp | undefined;
  featureLevel = 11;

  /** Three healthy servers that match the laptop's files. `edit` changes the facts of each. */
  cluster(edit: (server: Server) => Partial<Server> = () => ({})): ServerCluster {
    const freshServers = names.map((name) => this.#freshServer(name));
    const fresh = { directory: '.', names, servers: freshServers, unreachable: [] };
    const servers = fresh.servers.map((server) => {
      const installed = installedOn(fresh, server);
      const facts = { ...installed, ...edit(installed) };
      return { ...facts, remote: new FakeRemote(facts, this) };
    });
    return { ...fresh, servers };
  }

  #freshServer(name: string): Server {
    const number = name.slice(1);
    const login = `admin@203.0.113.${number}`;
    const none = { certificate: undefined, ca: undefined };
    return {
      name,
      login,
      address: `203.0.113.${number}`,
      host: `10.0.0.${number}`,
      location: `servers.txt, line ${number}`,
      remote: new RemoteShell({ name, login }),
      storeUrl: undefined,
      storeCa: undefined,
      zone: undefined,
      privateAddress: undefined,
      processor: 'x64',
      now: Date.now(),
      packages: ['curl', 'nftables', 'mariadb-server', 'default-jre-headless'],
      data: 'none',
      clusterId: undefined,
      lastBackup: undefined,
      isRestoreUnfinished: false,
      freeBytes: 2 ** 33,
      release: { version: '0.9.0', checksum: undefined },
      oldRelease: undefined,
      stagedRelease: undefined,
      isReleaseTooOld: false,
      settings: undefined,
      areSettingsRecorded: true,
      oldSettings: undefined,
      oldLevel: undefined,
      checksums: new Map(),
      installed: none,
      loaded: none,
      isRunning: false,
      isReady: false,
      changedServices: [],
      hasZooKeeper: true,
      hasZooKeeperData: true,
      zooKeeperId: number,
    };
  }
}

/** The facts of a server after a run with the laptop's present files. */
function installedOn(cluster: ServerCluster, server: Server): Server {
  const ca = readFileSync('certs/ca.pem');
  const certificate = readFileSync(`certs/node-${server.name}.pem`);
  const key = readFileSync(`certs/node-${server.name}.key.pem`);
  const nodes = new Map([[server.name, { certificate, key }]]);
  const settings = serverSettingsOf(cluster, server, readTemplate(cluster.directory));

  const files = [
    ...nodeFiles(server, { secret: readFileSync('cluster.secret'), ca, nodes }),
    ...firewallFiles(cluster, settings),
    ...zooKeeperFiles(cluster, server),
  ];
  return {
    ...server,
    data: 'member',
    clusterId: 'c1',
    settings,
    checksums: new Map(files.map(({ path, content }) => [path, sha256(content)])),
    installed: { certificate, ca },
    loaded: { certificate, ca },
    isRunning: true,
    isReady: true,
  };
}

/** The cluster while ssh cannot reach one server. */
export function withServerDown(cluster: ServerCluster, name: string): ServerCluster {
  const down: UnreachableServer = {
    ...cluster.servers.find((server) => server.name === name)!,
    reason: 'No route to host',
  };
  const servers = cluster.servers.filter((server) => server.name !== name);
  return { ...cluster, servers, unreachable: [down] };
}

class FakeRemote extends RemoteShell {
  readonly #name: string;
  readonly #laptop: Laptop;
  readonly #changed: Set<string>;
  #isReady: boolean;

  constructor(server: Server, laptop: Laptop) {
    super(server);
    this.#name = server.name;
    this.#laptop = laptop;
    this.#changed = new Set(server.changedServices);
    this.#isReady = server.isReady;
  }

  override async upload(): Promise<void> {}

  override async run(script: string): Promise<string> {
    const calls = script.split('\n').map((line) => line.replaceAll("'", '').split(' '));
    return calls.map((words) => this.#call(words)).join('');
  }

  #call([step = '', ...args]: readonly string[]): string {
    const shown = step === 'put_settings' ? [] : args.slice(0, step === 'await' ? 2 : 1);
    const text = [this.#name, step, ...shown].join(' ');
    this.#laptop.steps.push(text);
    if (this.#laptop.failing?.test(text)) {
      throw new RemoteCommandError(this.#name, 1, 'it has failed');
    }
    if (changingSteps.test(step)) {
      this.#laptop.changes.push(text);
    }

    this.#carryOut(step, args);
    return this.#outputOf(step, args);
  }

  #carryOut(step: string, args: readonly string[]): void {
    if (step === 'put_settings') {
      this.#laptop.written.set(this.#name, Buffer.from(args[0]!, 'base64').toString());
      this.#changed.add('chasqui');
    } else if (step === 'put_file') {
      this.#changed.add(args[3]!);
    } else if (step === 'restart') {
      this.#changed.delete(args[0]!);
      this.#isReady = true;
    }
  }

  #outputOf(step: string, [question, service]: readonly string[]): string {
    if (step === 'cluster_status') {
      const { featureLevel } = this.#laptop;
      return JSON.stringify({ featureLevel, nodes: [{ featureLevel }] });
    }
    if (step === 'save_settings') {
      return '/etc/chasqui/chasqui.env.saved';
    }

    const isNo =
      (question === 'has_changed' && !this.#changed.has(service!)) ||
      (question === 'node_is_ready' && !this.#isReady);
    return isNo ? 'no' : 'yes';
  }
}

/** Signs the servers' certificates in `directory`, as the script would have done at that time. */
export function signAt(now: number, directory = 'certs'): void {
  for (const name of names) {
    const number = name.slice(1);
    const hosts = [`203.0.113.${number}`, `10.0.0.${number}`];
    makeDevCertificates({ directory, nodes: [name], hosts, now });
  }
}

/**
 * Runs `body` in a directory like the operator's clone, with certificates that are `ageDays` old.
 */
export function withLaptop(body: (laptop: Laptop) => Promise<void>, ageDays = 0): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const repository = resolve('.');
    const { log, error } = console;
    const laptop = new Laptop();

    mkdirSync(join(directory, 'deploy/provision'), { recursive: true });
    for (const path of ['chasqui.env', 'zoo.cfg', 'provision/server']) {
      cpSync(join('deploy', path), join(directory, 'deploy', path), { recursive: true });
    }
    process.chdir(directory);
    console.log = (line) => laptop.printed.push(line);
    console.error = console.log;

    try {
      writeFileSync('package.json', '{ "version": "0.10.0" }');
      writeFileSync('cluster.secret', 'secret\n');
      signAt(Date.now() - ageDays * dayMs);
      await body(laptop);
    } finally {
      Object.assign(console, { log, error });
      process.chdir(repository);
    }
  });
}

/** The message of the error with which `work` fails. */
export const errorOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => 'no error',
    (error: Error) => `${error.constructor.name}: ${error.message}`,
  );
