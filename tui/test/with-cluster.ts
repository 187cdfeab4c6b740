import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { withZooKeeper } from '../../broker/test/rig/cluster/with-zookeeper.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { adminToken } from '../../broker/test/rig/test-users.ts';
import { slowly, waitUntil } from '../../broker/test/rig/wait-until.ts';
import { type Chasqui, connect } from '../client/client.ts';
import { type Spawned, spawnChasqui } from '../commands/test/spawn-chasqui.ts';

const names = ['n1', 'n2', 'n3'] as const;
type Name = (typeof names)[number];

export interface TestCluster {
  /** The URL of a running node. */
  readonly address: (name: Name) => string;
  /** Access token of the admin. */
  readonly token: string;
  readonly directory: string;
  readonly client: Chasqui;
  readonly kill: (name: Name, signal?: NodeJS.Signals) => Promise<void>;
  readonly start: (name: Name) => Promise<void>;
}

/** Runs `body` with ZooKeeper and three node processes, once all replicas are in sync. */
export async function withCluster(body: (cluster: TestCluster) => Promise<void>): Promise<void> {
  await withZooKeeper({}, (zookeeper) =>
    withTemporaryDirectory(async (directory) => {
      const processes = new Map<Name, Spawned>();
      const start = async (name: Name): Promise<void> => {
        processes.set(name, spawnNode(name, directory, zookeeper.url('/cluster')));
      };
      const kill = async (name: Name, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> => {
        processes.get(name)?.child.kill(signal);
        await processes.get(name)?.ended;
      };
      const address = (name: Name): string =>
        addressOf(join(directory, name), processes.get(name)!.pid);
      try {
        for (const name of names) {
          await start(name);
        }
        const token = await waitUntil(
          'the cluster serves',
          () => adminToken(address('n1'), join(directory, 'n1')),
          {
            ...slowly,
            everyMs: 200,
          },
        );
        const nodes = await waitUntil('all nodes serve', () => names.map(address), {
          ...slowly,
          everyMs: 200,
        });
        await using client = await connect({ nodes, token });
        await waitUntil('all replicas are in sync', () => isSound(client), { everyMs: 200 });
        await body({ address, token, directory, client, kill, start });
      } catch (error) {
        for (const [name, { err }] of processes) {
          console.error(`${name} said:\n${err().slice(-4_000)}`);
        }
        throw error;
      } finally {
        await Promise.all(names.map((name) => kill(name)));
      }
    }),
  );
}

function spawnNode(name: Name, directory: string, coordinator: string): Spawned {
  const data = join(directory, name);
  mkdirSync(data, { recursive: true });
  const nodeFlags = [
    '--data',
    data,
    '--listen',
    'http://127.0.0.1:0',
    '--peer-listen',
    '127.0.0.1:0',
  ];
  const options = [
    '--coordinator',
    coordinator,
    '--partitions',
    '8',
    '--local-admin',
    '--log-level',
    'warn',
  ];
  const env = {
    CHASQUI_CONFIG_DIR: join(directory, 'config'),
    CHASQUI_NODE_CLUSTER_SECRET: 'of this test',
  };
  return spawnChasqui(['serve', '--node', name, ...nodeFlags, ...options], { env });
}

/** Reads a node's URL from its data directory. */
function addressOf(data: string, pid: number): string {
  const nodeInfo = JSON.parse(readFileSync(join(data, 'node.json'), 'utf8')) as {
    address: string;
    pid: number;
  };
  if (nodeInfo.pid !== pid) {
    throw new Error(`${data} belongs to a process that has ended`);
  }
  return nodeInfo.address;
}

async function isSound(client: Chasqui): Promise<boolean> {
  const { nodes, underReplicated } = await client.cluster();
  // Right after the start, some nodes lead no partition yet.
  return (
    underReplicated === 0 &&
    nodes.length === names.length &&
    nodes.every(({ live, leads }) => live && leads > 0)
  );
}
