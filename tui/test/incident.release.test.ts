import { readFileSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../../broker/test/rig/cluster/with-zookeeper.ts';
import { processIsAlive } from '../../broker/test/rig/process-is-alive.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { longPatienceMs, waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import { connect } from '../client/client.ts';
import type { ClusterFile } from '../commands/up/cluster/cluster-file.ts';
import { orders } from '../screen/messages/test/queue-fixtures.ts';
import { main, narrow, processesOf, quit, wide, withUpCommand } from './with-up-command.ts';

const test = testUnless(missingPackage('tmux', ...zookeeperPackages));

test('the user sees that a queue fails, reads the error, and retries two messages and then all', () =>
  withUpCommand(narrow, async ({ terminal }) => {
    await using chasqui = await connect({ context: 'local' });
    await chasqui.queues.create({ name: 'payments', retryDelayMs: 3_600_000 });
    const payments = chasqui.queue('payments');
    const stop = new AbortController();
    let isDown = true;
    const pay = async (): Promise<void> => {
      if (isDown) {
        throw new Error('database is down');
      }
    };
    const working = payments.work(pay, { signal: stop.signal, onError: () => {} });
    const acked = (count: number) =>
      waitUntil(`${count} are acked`, async () => (await payments.info()).counts.acked === count);
    try {
      await payments.send(orders(40));
      await terminal.until(/▸ ✖ Failing: database is down +payments/);
      await terminal.press('Enter');
      await terminal.until(/Failing.*\[retrying 40\].*last error.*database is down.*R retry now/s);
      await terminal.type('\t\r');
      await terminal.until(/attempt 1 failed.*database.*"order": 1000/s);
      await terminal.press('Escape');
      await terminal.until(/\[retrying 40\]/);
      isDown = false;
      await terminal.type('  ');
      await terminal.until(/2 marked/);
      await terminal.type('R');
      await terminal.until(/\[retrying 38\].*2 messages ready now/s);
      await acked(2);
      await terminal.type('R');
      await terminal.until(/38 messages ready now/);
      await acked(40);
    } finally {
      stop.abort();
      await working;
    }
  }));

test('keys stop a node of a local cluster, start it again and kill it, and messages are still accepted', () =>
  withTemporaryDirectory(async (directory) => {
    const command = `"${process.execPath}" "${main}" up --mqtt-port 0 --nodes 3 --data "${directory}/data"; echo "exit code $?"; cat`;
    const env = { CHASQUI_CONFIG_DIR: directory, LANG: 'C.UTF-8' };
    const processOfN2 = (): number =>
      (JSON.parse(readFileSync(`${directory}/data/cluster.json`, 'utf8')) as ClusterFile).serving!
        .nodes[1]!.pid;
    const isSound = /n2 +● live.*✔ all have a leader and their replicas/s;
    await withTmuxTerminal({ size: wide, command, env }, async (terminal) => {
      await terminal.until(/No queues yet/, longPatienceMs);
      await terminal.type('corders\r');
      await terminal.until(/Queue orders created/);
      await terminal.type('4');
      await terminal.until(isSound, longPatienceMs);
      await terminal.type('jz\r');
      await terminal.until(/n2 +(○ stopped|✖ down).*Z start node/s, longPatienceMs);
      await waitUntil('its process has ended', () => !processIsAlive(processOfN2()));
      await terminal.type('Z');
      await terminal.until(isSound, longPatienceMs);
      await terminal.until(/z stop node/, longPatienceMs);
      await terminal.type('zj\r');
      await terminal.until(/n2 +✖ down/, longPatienceMs);
      assert.not.ok(processIsAlive(processOfN2()));
      await terminal.type('1p{"n":1}\r');
      await terminal.until(/✔ Sent \d+-\d+/, longPatienceMs);
      await quit(terminal);
      assert.not.match(await terminal.until(/exit code 0/, longPatienceMs), 'n2 is down');
    }).finally(() => waitUntil('no process is left', () => processesOf(directory).length === 0));
  }));

test.run();
