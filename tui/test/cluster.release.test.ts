import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../../broker/test/rig/cluster/with-zookeeper.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { type TmuxTerminal, withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import { type TestCluster, withCluster } from './with-cluster.ts';
import { main, narrow, wide } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux', ...zookeeperPackages));

function withClusterScreen(
  { address, directory, token }: TestCluster,
  size: typeof narrow,
  body: (terminal: TmuxTerminal) => Promise<void>,
): Promise<void> {
  const command = `exec "${process.execPath}" "${main}" ui --view cluster --url ${address('n1')}`;
  const env = {
    CHASQUI_CONFIG_DIR: join(directory, 'config'),
    CHASQUI_TOKEN: token,
    LANG: 'C.UTF-8',
  };
  return withTmuxTerminal({ size, command, env }, async (terminal) => {
    await terminal.until(/✔ all have a leader and their replicas/);
    await body(terminal);
  });
}

test('the map follows a drain, a moved leader, a killed node and its return, and the loss of all nodes', () =>
  withCluster((cluster) =>
    withClusterScreen(cluster, wide, async (terminal) => {
      await drainAndCancel(terminal);
      await terminal.resize(narrow);
      await killAndReturn(cluster, terminal);
      await moveLeader(terminal);
      await cluster.kill('n2', 'SIGTERM');
      await terminal.until(/n2 stopped.*n2 +○ stopped/s);
      await cluster.kill('n3');
      await terminal.until(/n2 +○ stopped.*n3 +✖ down.*! refuses messages/s);
      await cluster.kill('n1');
      await terminal.until(/✖ disconnected.*n3 +✖ down.*✖ as they were \w+ ago/s);
    }),
  ));

async function drainAndCancel(terminal: TmuxTerminal): Promise<void> {
  await terminal.type('j');
  await terminal.until(/▸ n2/);
  await terminal.type('d');
  await terminal.until(/▸ Keep/);
  await terminal.press('Down');
  await terminal.until(/Drain n2\?.*chasqui cluster drain n2/s);
  await terminal.press('Enter');
  await terminal.until(/✔ Draining n2/);
  await terminal.until(/n2 +▼ draining +[□·+ -]+ · .*✔ all have a leader/s);
  await terminal.type('Z');
  await terminal.until(/Cancel the drain of n2\?/);
  await terminal.press('Enter');
  await terminal.until(/n2 +● live/);
}

async function killAndReturn({ kill, start }: TestCluster, terminal: TmuxTerminal): Promise<void> {
  await kill('n3');
  const text = await terminal.until(
    /on 2 nodes, but n3 is down.*n3 +✖ down +(✖ ){9} +· .* 9 missing a replica/s,
  );
  assert.equal(text.match(/(?<=n[12] +● live.*)[■★]/g)?.length, 9);
  assert.match(text, '★ new leader');
  assert.match(text.split('\n')[0]!, 'n3 down');

  // Once n3 is in sync, it gets its three partitions back. Meanwhile they have no leader to move.
  await start('n3');
  await terminal.until(/n3 +● live([^\n■★]*[■★]){3}.*✔ all have a leader and their replicas/s);
}

async function moveLeader(terminal: TmuxTerminal): Promise<void> {
  await terminal.type('\tl');
  await terminal.until(/✔ all have a leader and their replicas.*Partition 1: n\d leads/s);
  await terminal.type(':cluster lead\r');
  await terminal.until(/Which node takes over/);
  await terminal.press('Enter');
  await terminal.until(/✔ n\d leads partition 1/);
}

test.run();
