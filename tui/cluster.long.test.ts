import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../broker/test/rig/test-unless.ts';
import { zookeeperPackages } from '../broker/test/rig/with-zookeeper.ts';
import { type TmuxTerminal, withTmuxTerminal } from './pictures/tmux-terminal.ts';
import { type TestCluster, withCluster } from './test/with-cluster.ts';
import { main, narrow, wide } from './test/with-up.ts';

const test = testUnless(missingPackage('tmux', ...zookeeperPackages));

function withClusterScreen(
  { address, folder, token }: TestCluster,
  size: typeof narrow,
  body: (terminal: TmuxTerminal) => Promise<void>,
): Promise<void> {
  const command = `exec "${process.execPath}" "${main}" ui --view cluster --url ${address('n1')}`;
  const env = { CHASQUI_CONFIG_DIR: join(folder, 'config'), CHASQUI_TOKEN: token, LANG: 'C.UTF-8' };
  return withTmuxTerminal({ size, command, env }, async (terminal) => {
    await terminal.until(/✔ all led, all copies in sync/);
    await body(terminal);
  });
}

test('a node is drained from the keyboard and takes its share again; one that is killed is seen to be missed and to come back', () =>
  withCluster(async (cluster) => {
    await withClusterScreen(cluster, wide, drainAndEnd);
    await withClusterScreen(cluster, narrow, (terminal) => killAndReturn(cluster, terminal));
  }));

async function drainAndEnd(terminal: TmuxTerminal): Promise<void> {
  await terminal.type('jd');
  await terminal.until(/In a shell: chasqui cluster drain n2/);
  await terminal.type('n2');
  await terminal.press('Enter');
  await terminal.until(/✔ n2 drains/);
  await terminal.until(/n2 +▼ drains +0 [\s\S]*✔ all led/);
  await terminal.type('D');
  await terminal.until(/chasqui cluster drain n2 --undo/);
  await terminal.type('n2');
  await terminal.press('Enter');
  await terminal.until(/n2 +● live/);
  await terminal.type('q');
}

async function killAndReturn({ kill, start }: TestCluster, terminal: TmuxTerminal): Promise<void> {
  await terminal.type('\t');
  await kill('n3');
  const missed = await terminal.until(/n3 +✖ no answer +0 [\s\S]*○ 9 lack a copy/);
  assert.equal(missed.match(/[L●x]{3}/g)?.length, 9);
  assert.match(missed, / \* {2}\d [L●]{2}x/, 'what was led anew is marked');
  assert.not.match(missed, /! {1,3}\d/, 'all are led again');
  await start('n3');
  await terminal.until(/n3 +● live[\s\S]*✔ all led, all copies in sync/);
}

test('with one of three left the map tells that nothing can be confirmed; with none it stays, with its age', () =>
  withCluster((cluster) =>
    withClusterScreen(cluster, wide, async (terminal) => {
      for (const name of ['n2', 'n3'] as const) await cluster.kill(name);
      const left = await terminal.until(/n3 +✖ no answer[\s\S]*✖ 9 (?:short|leaderless)|✖ \d leaderless {2}✖ \d short/);
      assert.match(left, /Confirmed by|no leader/);
      await cluster.kill('n1');
      const old = await terminal.until(/✖ as it was \d+s ago, no node answers/);
      assert.match(old, /✖ disconnected/);
      assert.match(old, /n3 +✖ no answer/);
    }),
  ));

test.run();
