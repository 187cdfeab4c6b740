import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../../broker/test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { waitUntil } from '../../broker/test/rig/wait-until.ts';
import { type TmuxTerminal, withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import type { Chasqui, History } from '../client/client.ts';
import { spawnChasqui } from '../commands/test/spawn-chasqui.ts';
import { timeOfDayText } from '../text/number-text.ts';
import { type TestCluster, withCluster } from './with-cluster.ts';
import { main, wide } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux', ...zookeeperPackages));
const slowly = { everyMs: 200 };

const envOf = ({ directory, token }: TestCluster) => ({
  CHASQUI_CONFIG_DIR: join(directory, 'config'),
  CHASQUI_TOKEN: token,
  LANG: 'C.UTF-8',
  ...(process.env.TZ && { TZ: process.env.TZ }),
});

function withScreen(
  cluster: TestCluster,
  view: string,
  body: (terminal: TmuxTerminal) => Promise<void>,
) {
  const command = `exec "${process.execPath}" "${main}" ui --view ${view} --url ${cluster.address('n1')}`;
  return withTmuxTerminal({ size: wide, command, env: envOf(cluster) }, body);
}

const sum = (counts: History['in']) =>
  counts.reduce<number>((total, count) => total + (count ?? 0), 0);

/** Waits until the hour's history, as the leaders know it, has exactly this many messages. */
function untilCounted(client: Chasqui, count: number): Promise<unknown> {
  const check = async () => {
    const history = await client.history({ span: '1h' });
    assert.equal(
      [history.missingPartitions, sum(history.in), history.backlog.at(-1)],
      [0, count, count],
    );
    return true;
  };
  return waitUntil('the history has all messages', check, slowly);
}

test('the chart goes on when a node is killed, with its marker, and the node has the history when it leads again', () =>
  withCluster(async (cluster) => {
    const { client } = cluster;
    const names = [...'abcdefghijkl'];
    for (const name of names) {
      await client.queues.create({ name });
    }
    const sendToAll = () =>
      Promise.all(names.map((name) => client.queue(name).send({ payload: 1 })));
    // On home, the incident of a missing node takes the place of the broker's chart.
    await withScreen(cluster, 'contexts', async (terminal) => {
      await sendToAll();
      await terminal.until(/backlog +12 /);
      // A clean stop writes a checkpoint, so after the kill n3 cannot count the first messages from
      // its log.
      await cluster.kill('n3', 'SIGTERM');
      await terminal.until(/n3 stopped.* ▼|▼ .*n3 stopped/);
      await startAndLead(cluster);
      await cluster.kill('n3');
      await terminal.until(/n3 down.* ▼|▼ .*n3 down/);
      await sendToAll();
      await untilCounted(client, 24);
      // The backlog has no hole after it has risen: the lowest row of its curve has no zero and no
      // unknown time.
      await terminal.until(/backlog +24 [^└]* ·*[⢀⣀]*[^ ⣀·]{2,}└ 0/);
      await startAndLead(cluster);
      await untilCounted(client, 24);
    });
  }));

async function startAndLead({ start, client }: TestCluster): Promise<void> {
  await start('n3');
  const leads = async () =>
    (await client.cluster()).nodes.some(
      (node) => node.name === 'n3' && node.live && node.leads > 1,
    );
  await waitUntil('n3 leads again', leads, slowly);
}

test('a screen that opens after an incident and a restart of all nodes shows when it began, and its error', () =>
  withCluster(async (cluster) => {
    const { client } = cluster;
    await client.queues.create({ name: 'payments' });
    const queue = client.queue('payments');
    for (let order = 0; order < 3; order++) {
      await queue.send({ payload: order });
    }
    let failures = 0;
    const stop = new AbortController();
    const work = queue.work(
      () => {
        if (failures++ < 3) {
          throw new Error('database is down');
        }
      },
      { signal: stop.signal, onError: () => {} },
    );
    await waitUntil(
      'the incident is over',
      async () => (await queue.info()).counts.acked === 3,
      slowly,
    );
    stop.abort();
    await work;
    const began = timeOfDayText(
      Date.parse((await client.queues.history('payments')).errors[0]!.firstAt),
    );
    const nodes = ['n1', 'n2', 'n3'] as const;
    await Promise.all(nodes.map((name) => cluster.kill(name, 'SIGTERM')));
    for (const name of nodes) {
      await cluster.start(name);
    }
    await waitUntil('n1 serves', () => cluster.address('n1'), slowly);
    await withScreen(cluster, 'queues', async (terminal) => {
      await terminal.until(/╭ payments /);
      await terminal.type('H');
      await terminal.until(new RegExp(`3× .*database is down.*${began}.*▼.*\\[1h\\]`, 's'));
      await terminal.until(/0 ready, 0 leased/);
    });
    const shell = spawnChasqui(
      ['queue', 'history', 'payments', '--json', '--url', cluster.address('n1')],
      {
        env: envOf(cluster),
      },
    );
    await shell.ended;
    const { done, failed, marks }: History = JSON.parse(shell.out());
    assert.equal([sum(done), sum(failed), marks[0]!.what], [3, 3, 'failing']);
  }));

test.run();
