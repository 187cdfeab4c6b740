import { readFileSync } from 'node:fs';
import { zookeeperPackages } from '../../broker/test/rig/cluster/with-zookeeper.ts';
import { processIsAlive } from '../../broker/test/rig/process-is-alive.ts';
import { withTemporaryDirectory } from '../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../broker/test/rig/test-unless.ts';
import { longPatienceMs, waitUntil } from '../../broker/test/rig/wait-until.ts';
import { withTmuxTerminal } from '../../docs/tools/pictures/tmux-terminal.ts';
import type { ClusterFile } from '../commands/up/cluster/cluster-file.ts';
import {
  assertTerminalRestored,
  main,
  processesOf,
  quit,
  type UpRig,
  wide,
} from './with-up-command.ts';

const test = testUnless(missingPackage('tmux', ...zookeeperPackages));

/** A terminal in which three nodes are started, with the screen on them. */
function withScreenOnCluster(body: (rig: UpRig) => Promise<void>): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const command = [
      `echo before the screen; stty -a > "${directory}/stty-before"`,
      `"${process.execPath}" "${main}" up --mqtt-port 0 --nodes 3 --data "${directory}/data"; echo "exit code $?"`,
      `stty -a > "${directory}/stty-after"; cat`,
    ].join('; ');
    const env = { CHASQUI_CONFIG_DIR: directory, LANG: 'C.UTF-8' };
    try {
      await withTmuxTerminal({ size: wide, command, env }, async (terminal) => {
        await terminal.until(/waiting for ZooKeeper/);
        await terminal.until(/● live/, longPatienceMs);
        await body({ terminal, directory });
      });
    } finally {
      await waitUntil('no process is left', () => processesOf(directory).length === 0);
    }
  });
}

const processesIn = ({ directory }: UpRig): ClusterFile['processes'] =>
  (JSON.parse(readFileSync(`${directory}/data/cluster.json`, 'utf8')) as ClusterFile).processes;

test('the screen survives a killed node and starts it again, and quitting stops the cluster', () =>
  withScreenOnCluster(async (rig) => {
    const { terminal } = rig;
    await terminal.until(/No queues yet/);
    await terminal.type('corders');
    await terminal.press('Enter');
    await terminal.until(/✔ Queue orders created/);
    const processes = processesIn(rig);
    process.kill(processes.find(({ name }) => name === 'n2')!.pid, 'SIGKILL');
    await terminal.type('p{"n":1}');
    await terminal.press('Enter');
    await terminal.until(/✔ Sent \d+-\d+/);
    await terminal.until(/ ✖ n2 down/);
    await terminal.type('@');
    await terminal.until(/n2 is down, the others continue: SIGKILL ended it/);
    await terminal.press('Escape');
    await terminal.type('4');
    await terminal.until(/n2 +✖ down/);
    await terminal.type('gjZ');
    await terminal.until(/✔ Started n2/);
    await terminal.until(/n2 +● live/);
    const again = processesIn(rig);
    await quit(terminal);
    await terminal.until(/exit code 0/);
    await assertTerminalRestored(rig);
    await terminal.until(
      /n2 is down, the others continue: SIGKILL ended it [\s\S]*to start it again: chasqui serve /,
    );
    await terminal.until(/3 nodes and ZooKeeper stopped, data kept in/);
    for (const { name, pid } of [...processes, ...again]) {
      if (processIsAlive(pid)) {
        throw new Error(`${name} still runs`);
      }
    }
  }));

test('Ctrl-C during the start stops the processes that already run', () =>
  withTemporaryDirectory(async (directory) => {
    const command = `"${process.execPath}" "${main}" up --mqtt-port 0 --nodes 3 --data "${directory}/data"; echo "exit code $?"; cat`;
    const env = { CHASQUI_CONFIG_DIR: directory, LANG: 'C.UTF-8' };
    await withTmuxTerminal({ size: wide, command, env }, async (terminal) => {
      await terminal.until(/waiting for n1, n2, n3/);
      await terminal.press('C-c');
      await terminal.until(/Interrupted[\s\S]*exit code 130/);
    });
    await waitUntil('no process is left', () => processesOf(directory).length === 0);
  }));

test.run();
