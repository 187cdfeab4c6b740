import { isIP } from 'node:net';
import { isLoopback } from '../../client/internal.ts';
import { formatCommand } from '../../text/suggested-commands.ts';
import { nodesMax } from '../up/cluster/plan-cluster.ts';

interface Certificates {
  readonly directory: string;
  readonly ca: string;
  readonly deviceCa: string | undefined;
  readonly nodes: readonly { readonly name: string; readonly cert: string; readonly key: string }[];
  readonly devices: readonly string[];
  readonly hosts: readonly string[];
}

/** The commands that put new certificates to use. Each is complete. */
export interface FollowUpCommands {
  /** Adds a host, without which clients accept no certificate. */
  readonly addHost?: string;
  /** Starts a broker with TLS on this machine. */
  readonly start?: string;
  /** Opens the terminal UI on that broker. */
  readonly connect?: string;
}

/** The trial's data directory and REST port differ from those of a node that may be running. */
const trial = { data: 'try-tls', restPort: 7443, mqttPort: 8883 };

export function followUpCommands(certificates: Certificates): FollowUpCommands {
  const { ca, deviceCa, nodes, hosts } = certificates;
  const [node] = nodes;
  const [host] = hosts;
  if (node === undefined || host === undefined) {
    return { addHost: addHostCommand(certificates) };
  }

  const isIPv6 = isIP(host) === 6;
  const name = isIPv6 ? `[${host}]` : host;
  const url = `https://${name}:${trial.restPort}`;
  // Behind NAT, a machine cannot listen on its public address.
  const wildcard = isIPv6 ? '[::]' : '0.0.0.0';
  const bound = isLoopback({ origin: url }) ? name : wildcard;

  const options = ['--data', trial.data];
  if (nodes.length > 1) {
    options.push('--nodes', String(Math.min(nodes.length, nodesMax)));
  }
  if (bound === wildcard || isIP(host) === 0) {
    // Local commands connect to the bound IP address, which the certificate does not cover.
    options.push('--advertise', url, '--listen', 'http://127.0.0.1:0');
  }
  options.push('--listen', `https://${bound}:${trial.restPort}`);
  options.push('--tls-cert', node.cert, '--tls-key', node.key, '--tls-ca', ca);
  if (deviceCa !== undefined) {
    options.push('--listen', `mqtts://${bound}:${trial.mqttPort}`, '--mqtt-client-ca', deviceCa);
  }

  return { start: formatCommand({}, 'up', [], options), connect: formatCommand({ url, ca }, 'ui') };
}

function addHostCommand({ directory, nodes, devices, hosts }: Certificates): string {
  const names = nodes.map(({ name }) => name).join() || 'n1';
  const options = ['--nodes', names, '--host', hosts[0] ?? '127.0.0.1', '--out', directory];
  if (devices.length > 0) {
    options.push('--devices', devices.join());
  }
  return formatCommand({}, 'cert dev', [], options);
}
