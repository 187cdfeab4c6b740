import { execFileSync, spawnSync } from 'node:child_process';

/** The servers' numbers. Server 1 has the private address 10.0.0.1. */
const numbers = [1, 2, 3, 4, 5, 6];

/** A server's public address until a test changes it, as in the guide. */
export const firstAddressOf = (number: number): string => `203.0.113.${number}`;

/** The router's rules. They forward all ports, as the most careless security group would. */
const routerRules = `
table ip cloud {
  map addresses {
    type ipv4_addr : ipv4_addr
  }
  chain private {
    type filter hook prerouting priority raw
    iifname laptop ip daddr 10.0.0.0/8 drop
  }
  chain public {
    type nat hook prerouting priority dstnat
    dnat to ip daddr map @addresses
  }
  chain home {
    type nat hook postrouting priority srcnat
    ct status dnat snat to 198.51.100.1
  }
}`;

/** Like `ufw limit ssh`, these rules refuse the sixth connection to a server in 30 seconds. */
const loginRules = `
table ip logins {
  set recent {
    type ipv4_addr
    flags dynamic
  }
  set accepted {
    type ipv4_addr
    flags dynamic
    counter
  }
  chain limit_ssh {
    type filter hook forward priority filter
    tcp dport 22 ct state new add @recent { ip daddr limit rate over 2/minute burst 5 packets } reject with tcp reset
    tcp sport 22 tcp flags & (syn | ack) == syn | ack add @accepted { ip saddr }
  }
}`;

export interface LoginLimit extends Disposable {
  /** The private addresses of the servers that have accepted more than one ssh connection. */
  repeated(): string[];
}

/**
 * Network namespaces for a laptop behind NAT, a router, and servers whose public addresses exist
 * only in the router. No link leads to this machine's own network, so no packet can leave them.
 */
export class CloudNetwork implements Disposable {
  readonly #namespaces: string[] = [];
  readonly #publicAddresses = new Map<number, string>();

  open(): void {
    this.#add('router');
    this.#ip('router', 'link add servers up type bridge', 'address add 10.0.0.254/24 dev servers');
    this.#run('router', ['sysctl', '-q', 'net.ipv4.ip_forward=1']);
    this.#run('router', ['nft', routerRules]);

    this.#connect('laptop', '192.168.1', 2);
    this.#ip('router', 'address add 192.168.1.254/24 dev laptop');

    for (const number of numbers) {
      this.#connect(`server${number}`, '10.0.0', number);
      this.plugIn(number);
      this.setPublicAddress(number, firstAddressOf(number));
    }
  }

  /**
   * Replaces a server's public address. A server that had this address before is left with none.
   */
  setPublicAddress(number: number, address: string): void {
    for (const [other, taken] of this.#publicAddresses) {
      if (taken === address) {
        this.#publicAddresses.delete(other);
      }
    }
    this.#publicAddresses.set(number, address);

    const pairs = [...this.#publicAddresses].map(([server, from]) => `${from} : 10.0.0.${server}`);
    const rules = `flush map ip cloud addresses; add element ip cloud addresses { ${pairs.join()} }`;
    this.#run('router', ['nft', rules]);
  }

  /** The prefix that runs a command in the namespace of `laptop`, or of `server1` and so on. */
  commandIn(machine: string): string[] {
    return ['nsenter', `--net=${this.fileOf(machine)}`, '--'];
  }

  fileOf(machine: string): string {
    return `/run/netns/${namespaceOf(machine)}`;
  }

  /** Disconnects a server, so that its kernel no longer refuses connections. */
  unplug(number: number): void {
    this.#ip('router', `link set server${number} nomaster`);
  }

  plugIn(number: number): void {
    this.#ip('router', `link set server${number} master servers`);
  }

  /** Limits and counts the laptop's ssh connections, until the result is disposed. */
  limitLogins(): LoginLimit {
    this.#run('router', ['nft', loginRules]);
    return {
      repeated: () => {
        const set = this.#run('router', ['nft', 'list set ip logins accepted']);
        const counts = [...set.matchAll(/([\d.]+) counter packets (\d+)/g)];
        return counts.filter(([, , count]) => Number(count) > 1).map(([, address]) => address!);
      },
      [Symbol.dispose]: () => this.#run('router', ['nft', 'delete table ip logins']),
    };
  }

  [Symbol.dispose](): void {
    for (const namespace of this.#namespaces) {
      spawnSync('ip', ['netns', 'delete', namespace]);
    }
  }

  #add(machine: string): void {
    execFileSync('ip', ['netns', 'add', namespaceOf(machine)]);
    this.#namespaces.push(namespaceOf(machine));
    this.#ip(machine, 'link set lo up');
  }

  #connect(machine: string, subnet: string, number: number): void {
    this.#add(machine);
    this.#ip(
      'router',
      `link add ${machine} up type veth peer name eth0 netns ${namespaceOf(machine)}`,
    );
    this.#ip(
      machine,
      `address add ${subnet}.${number}/24 dev eth0`,
      'link set eth0 up',
      `route add default via ${subnet}.254`,
    );
  }

  #ip(machine: string, ...commands: readonly string[]): void {
    for (const command of commands) {
      this.#run(machine, ['ip', ...command.split(' ')]);
    }
  }

  #run(machine: string, command: readonly string[]): string {
    const [program, ...args] = [...this.commandIn(machine), ...command];
    return execFileSync(program!, args, { encoding: 'utf8' });
  }
}

const namespaceOf = (machine: string) => `cq${process.pid}-${machine}`;
