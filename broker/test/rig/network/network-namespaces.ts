import { execFileSync, spawnSync } from 'node:child_process';

interface Host {
  readonly name: string;
  readonly namespace: string;
  /** Name of the veth interface on the bridge's side. */
  readonly cable: string;
  readonly address: string;
}

/** An unused MAC address. Frames sent to it are dropped silently. */
const nowhere = '02:00:00:00:ff:ff';

/** The routing table that sends all packets to `nowhere`. */
const dropTable = '100';

/** The name of the test process as the target of a cut. It is outside all namespaces. */
export const outside = 'outside';

/**
 * Network namespaces on one bridge. A link can be cut silently, in one direction or both: the
 * sender gets a wrong MAC address for its peer.
 */
export class NetworkNamespaces {
  readonly #bridge: string;
  readonly #hosts: ReadonlyMap<string, Host>;
  readonly #subnet: string;
  /** Reference count of each one-way cut. Cuts may overlap. */
  readonly #cuts = new Map<string, number>();

  constructor(names: readonly string[]) {
    // Names depend on the process id, so parallel runs do not collide.
    const number = process.pid % 65_536;
    this.#subnet = `10.${200 + ((number >> 8) % 50)}.${number & 255}`;
    this.#bridge = `cqb${process.pid}`;
    this.#hosts = new Map(
      names.map((name, index) => {
        const id = `cq${process.pid}-${index}`;
        return [name, { name, namespace: id, cable: id, address: `${this.#subnet}.${10 + index}` }];
      }),
    );
  }

  open(): void {
    ip('link', 'add', this.#bridge, 'type', 'bridge');
    ip('addr', 'add', `${this.addressOf(outside)}/24`, 'dev', this.#bridge);
    ip('link', 'set', this.#bridge, 'up');
    for (const { namespace, cable, address } of this.#hosts.values()) {
      ip('netns', 'add', namespace);
      ip('link', 'add', cable, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', namespace);
      ip('link', 'set', cable, 'master', this.#bridge, 'up');
      ip('-n', namespace, 'link', 'set', 'lo', 'up');
      ip('-n', namespace, 'addr', 'add', `${address}/24`, 'dev', 'eth0');
      ip('-n', namespace, 'link', 'set', 'eth0', 'up');
      const gateway = `${this.#subnet}.254`;
      ip(
        '-n',
        namespace,
        'neigh',
        'add',
        gateway,
        'dev',
        'eth0',
        'lladdr',
        nowhere,
        'nud',
        'permanent',
      );
      ip('-n', namespace, 'route', 'add', 'default', 'via', gateway, 'table', dropTable);
    }
  }

  /** Removes the namespaces that exist. Call it after their programs have exited. */
  close(): void {
    for (const { namespace, cable } of this.#hosts.values()) {
      spawnSync('ip', ['link', 'del', cable]);
      spawnSync('ip', ['netns', 'del', namespace]);
    }
    spawnSync('ip', ['link', 'del', this.#bridge]);
  }

  addressOf(name: string): string {
    return name === outside ? `${this.#subnet}.1` : this.#host(name).address;
  }

  /**
   * Returns the prefix that runs a command in the namespace. The command keeps the spawned process
   * id.
   */
  commandIn(name: string): readonly string[] {
    return ['nsenter', `--net=/run/netns/${this.#host(name).namespace}`, '--'];
  }

  /** Drops all packets from `from` to `to`. Each cut needs its own `mend`. */
  cut(from: string, to: string): void {
    this.#change(from, to, 1);
  }

  mend(from: string, to: string): void {
    this.#change(from, to, -1);
  }

  /**
   * Drops all packets from the other namespaces to one TCP port, as a firewall does. Returns a
   * function that undoes it.
   */
  closePort(name: string, port: number): () => void {
    const others = [...this.#hosts.values()].filter((host) => host.name !== name);
    const rule = [
      'to',
      this.addressOf(name),
      'ipproto',
      'tcp',
      'dport',
      `${port}`,
      'table',
      dropTable,
    ];
    const change = (verb: 'add' | 'del') => {
      for (const { namespace } of others) {
        ip('-n', namespace, 'rule', verb, ...rule);
      }
    };
    change('add');
    return () => change('del');
  }

  /** Limits the rate of a namespace's link in each direction. Returns a function that undoes it. */
  slowDown(name: string, megabitsPerSecond: number): () => void {
    const { namespace, cable } = this.#host(name);
    const change = (verb: 'add' | 'del', ...limit: readonly string[]) => {
      run('tc', ['qdisc', verb, 'dev', cable, 'root', ...limit]);
      run('tc', ['-n', namespace, 'qdisc', verb, 'dev', 'eth0', 'root', ...limit]);
    };
    change('add', 'tbf', 'rate', `${megabitsPerSecond}mbit`, 'burst', '16kb', 'latency', '100ms');
    return () => change('del');
  }

  #change(from: string, to: string, by: number): void {
    const link = `${from}>${to}`;
    const before = this.#cuts.get(link) ?? 0;
    this.#cuts.set(link, before + by);
    const neighbour = [this.addressOf(to), 'dev', 'eth0'];
    const there = ['-n', this.#host(from).namespace, 'neigh'];
    if (before === 0) {
      ip(...there, 'replace', ...neighbour, 'lladdr', nowhere, 'nud', 'permanent');
    } else if (before + by === 0) {
      ip(...there, 'del', ...neighbour);
    }
  }

  #host(name: string): Host {
    const host = this.#hosts.get(name);
    if (host === undefined) {
      throw new Error(`there is no network namespace for ${name}`);
    }
    return host;
  }
}

function ip(...args: readonly string[]): void {
  run('ip', args);
}

function run(program: string, args: readonly string[]): void {
  execFileSync(program, args, { stdio: ['ignore', 'ignore', 'pipe'] });
}

/** Creates the namespaces, runs `body` and removes them. */
export async function withNetworkNamespaces<T>(
  names: readonly string[],
  body: (network: NetworkNamespaces) => Promise<T>,
): Promise<T> {
  const network = new NetworkNamespaces(names);
  try {
    network.open();
    return await body(network);
  } finally {
    network.close();
  }
}

/** Returns the reason why this machine cannot create network namespaces, or undefined if it can. */
export function missingNetworkNamespaces(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) {
    return 'needs root for network namespaces';
  }
  const network = new NetworkNamespaces(['a']);
  try {
    network.open();
    return undefined;
  } catch (error) {
    return `no network namespaces here: ${(error as Error).message.trim()}`;
  } finally {
    network.close();
  }
}
