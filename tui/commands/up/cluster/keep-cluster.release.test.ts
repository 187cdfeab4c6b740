import { existsSync } from 'node:fs';
import * as assert from 'uvu/assert';
import { zookeeperPackages } from '../../../../broker/test/rig/cluster/with-zookeeper.ts';
import { processIsAlive } from '../../../../broker/test/rig/process-is-alive.ts';
import { withTemporaryDirectory } from '../../../../broker/test/rig/temporary-directory.ts';
import { missingPackage, testUnless } from '../../../../broker/test/rig/test-unless.ts';
import { longPatienceMs } from '../../../../broker/test/rig/wait-until.ts';
import { withTmuxTerminal } from '../../../../docs/tools/pictures/tmux-terminal.ts';
import { connect } from '../../../client/client.ts';
import { main, wide } from '../../../test/with-up-command.ts';
import { runCommandLine } from '../../test/with-commands.ts';
import { readClusterFile } from './cluster-file.ts';

const test = testUnless(missingPackage('tmux', ...zookeeperPackages));

test('a cluster that is kept running outlives its terminal, up joins it, and down stops it', () =>
  withTemporaryDirectory(async (directory) => {
    process.env.CHASQUI_CONFIG_DIR = directory;
    const data = `${directory}/data`;
    const command = `"${process.execPath}" "${main}" up --mqtt-port 0 --nodes 2 --partitions 2 --no-mouse --data "${data}"; echo "exit code $?"; cat`;
    await using stack = new AsyncDisposableStack();
    stack.defer(async () => void (await runCommandLine(['down', '--data', data])));
    await withTmuxTerminal(
      { size: wide, command, env: { CHASQUI_CONFIG_DIR: directory, LANG: 'C.UTF-8' } },
      async (terminal) => {
        await terminal.until(/● live/, longPatienceMs);
        assert.is(await terminal.format('#{mouse_any_flag}'), '0');
        await using program = await connect({ context: 'local' });
        await program.queues.create({ name: 'orders' }, { ifNotExists: true });
        program.messages.receive('orders', { waitMs: 60_000 }).catch(() => {});
        await program.queue('orders').send({ payload: 1, delayMs: 3_600_000 });
        await terminal.type('q');
        await terminal.until(/Keep it running/);
        await terminal.press('Down', 'Enter');
        await terminal.until(/To stop it: chasqui down[\s\S]*exit code 0/);
      },
    );
    const { processes } = (await readClusterFile(data))!;
    const running = () => processes.filter(({ pid }) => processIsAlive(pid)).length;
    assert.is((await runCommandLine(['up', '--data', data])).rows[0].attached, true);
    assert.is((await runCommandLine('queue send orders 2 --timeout 2m')).rows[0].copies, 2);
    assert.is(running(), 3);
    assert.is((await runCommandLine(['down', '--data', data])).exitCode, 0);
    assert.equal([running(), existsSync(`${data}/cluster.json`)], [0, false]);
  }));

test.run();
