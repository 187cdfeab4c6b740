import { rootPathProblem } from './znode-paths.ts';

export interface ServerAddress {
  readonly host: string;
  readonly port: number;
}

/** The parsed value of `--coordinator zookeeper://…`. */
export interface ZooKeeperLocation {
  readonly servers: readonly ServerAddress[];
  /** Root of the cluster's znodes. Clusters that share an ensemble need different paths. */
  readonly path: string;
}

export class ZooKeeperUrlError extends Error {
  override readonly name = 'ZooKeeperUrlError';
}

const scheme = 'zookeeper://';
const defaultPort = 2181;
const defaultPath = '/chasqui';
const serversMax = 32;

/**
 * Parses `zookeeper://zk1,zk2:2181,[::1]:2182/path`. The `URL` class cannot do it, because it
 * allows only one host.
 */
export function parseZooKeeperUrl(url: string): ZooKeeperLocation {
  const refuse = (reason: string): never => {
    // The message leaves the URL out, because it may contain a secret.
    throw new ZooKeeperUrlError(`the URL of the coordinator is invalid: ${reason}`);
  };
  if (!url.startsWith(scheme)) {
    refuse(`it does not begin with ${scheme}`);
  }
  const rest = url.slice(scheme.length);
  if (/[\s?#@]/.test(rest)) {
    refuse('it has a space or one of ? # @ in it; a secret is a setting of its own');
  }
  const slash = rest.indexOf('/');
  const hosts = (slash < 0 ? rest : rest.slice(0, slash)).split(',');
  if (hosts.length > serversMax) {
    refuse(`it has more than ${serversMax} servers`);
  }
  const path = slash < 0 || rest.length === slash + 1 ? defaultPath : rest.slice(slash);
  const reason = rootPathProblem(path);
  if (reason !== undefined) {
    refuse(reason);
  }
  return { servers: hosts.map((host) => parseServer(host, refuse)), path };
}

function parseServer(text: string, refuse: (reason: string) => never): ServerAddress {
  const { host = '', port = String(defaultPort) } =
    /^(?<host>\[[^\]]*\]|[^:]*)(?::(?<port>.*))?$/.exec(text)?.groups ?? {};
  if (text === '') {
    return refuse('a server is missing between commas');
  }
  if (host === '' || host === '[]') {
    return refuse(`"${text}" has no host`);
  }
  const number = /^\d{1,5}$/.test(port) ? Number(port) : 0;
  if (number < 1 || number > 65_535) {
    return refuse(`"${port}" is no port: 1 to 65535`);
  }
  return { host: host.startsWith('[') ? host.slice(1, -1) : host, port: number };
}
