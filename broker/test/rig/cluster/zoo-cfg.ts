import { readFileSync } from 'node:fs';

/** Reads the settings of `deploy/zoo.cfg`. */
export function readZooCfg(): Record<string, string> {
  const lines = readFileSync('deploy/zoo.cfg', 'utf8').matchAll(/^([\w.]+)=(.*)$/gm);
  return Object.fromEntries([...lines].map(([, name, value]) => [name, value]));
}

/**
 * The settings of `deploy/zoo.cfg` for servers on up to three other hosts. Each test server has its
 * own data directory.
 */
export function guideSettings(hosts: readonly string[]): {
  clientPort: number;
  settings: string[];
} {
  const { dataDir: _, clientPort, ...shared } = readZooCfg();
  const isSpareServer = (name: string) =>
    name.startsWith('server.') && Number(name.slice(-1)) > hosts.length;
  const used = Object.entries(shared).filter(([name]) => !isSpareServer(name));
  const settings = used.map(([name, value]) =>
    `${name}=${value}`.replace(/^server\.(\d)=[^:]+/, (_, id) => `server.${id}=${hosts[id - 1]}`),
  );
  return { clientPort: Number(clientPort), settings };
}
