import { isProcessAlive } from '../../client/internal.ts';
import { defineCommand } from '../command.ts';
import { CommandError } from '../command-error.ts';
import { text } from '../print/output-view.ts';
import { nodeVariables, storeLocationOf, storeOptions } from '../serve/node-options.ts';
import { readLiveClusterFile } from './cluster/cluster-file.ts';
import { type LocalNode, readNodeFile } from './find-local-node.ts';
import { isAddressFree } from './plan-node.ts';
import { pollUntil } from './poll-until.ts';

interface Stopped {
  readonly data: string;
  readonly pid: number;
}

/**
 * How long `chasqui down` waits for the broker to exit. A node first finishes its requests, then
 * writes a checkpoint.
 */
const stopMs = 60_000;

export const down = defineCommand({
  name: 'down',
  summary: 'Stop the node or cluster that runs on a local data directory',
  details: 'Running requests finish first, and all data stays. chasqui up starts it again.',
  arguments: {},
  options: { data: storeOptions.data, config: storeOptions.config },
  examples: ['chasqui down', 'chasqui down --data ./try-it'],
  client: false,
  view: () => text(({ data }: Stopped) => `Stopped. The data is kept in ${data}.`),
  async run({ options, context: { shell, signal } }): Promise<Stopped> {
    const { data } = storeLocationOf(
      { ...options, store: undefined },
      nodeVariables(options, shell.env),
    );
    const { pid } = (await readLiveClusterFile(data)) ?? (await listeningNode(data)) ?? {};
    if (pid === undefined || !isProcessAlive(pid)) {
      throw new CommandError(
        'unreachable',
        `No node runs on ${data}. Name its directory with --data.`,
      );
    }
    process.kill(pid, 'SIGTERM');
    const isGone = async () => !isProcessAlive(pid) || undefined;
    if ((await pollUntil(isGone, { deadlineMs: stopMs, signal })) === undefined) {
      throw new CommandError(
        'failure',
        `Process ${pid} still runs after ${stopMs / 1000} seconds. Look at its log in ${data}.`,
      );
    }
    return { data, pid };
  },
});

/**
 * Returns the node recorded in a data directory's `node.json`, if its TCP port is in use. A crashed
 * node leaves that file behind, and another program may have its process id by now.
 */
async function listeningNode(data: string): Promise<LocalNode | undefined> {
  const node = await readNodeFile(data);
  return node === undefined || (await isAddressFree(node.address)) ? undefined : node;
}
