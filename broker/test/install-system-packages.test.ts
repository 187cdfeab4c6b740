import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { isOnPath } from '../../tui/commands/up/cluster/install-debian-packages.ts';
import {
  installCommands,
  installMissingPackages,
  missingPackages,
  systemPackages,
} from './install-system-packages.ts';
import { withTemporaryFolder } from './rig/temporary-folder.ts';

const terminalTest = 'tui/test/terminal.long.test.ts';

/** Runs `body` with an empty PATH and an apt-get that only records its arguments. */
async function withBareMachine(
  body: (machine: {
    readonly folder: string;
    readonly policyFile: string;
    readonly asked: string[];
    readonly said: string[];
    install(sources: readonly string[], canInstall?: boolean, works?: boolean): void;
  }) => void,
): Promise<void> {
  const before = process.env.PATH;
  await withTemporaryFolder((folder) => {
    process.env.PATH = folder;
    const policyFile = join(folder, 'policy-rc.d');
    const asked: string[] = [];
    const said: string[] = [];
    const install = (sources: readonly string[], canInstall = true, works = true) =>
      installMissingPackages(sources, {
        canInstall,
        policyFile,
        aptGet(args) {
          asked.push(`${args.join(' ')}, services ${existsSync(policyFile) ? 'off' : 'on'}`);
          return works;
        },
        run(command) {
          asked.push(command.join(' '));
          return works;
        },
        say: (line) => said.push(line),
      });
    body({ folder, policyFile, asked, said, install });
  }).finally(() => {
    process.env.PATH = before;
  });
}

test('the packages that the selected files need are installed after one update, and no service starts', () =>
  withBareMachine(({ policyFile, asked, said, install }) => {
    install([terminalTest]);
    assert.equal(asked, [
      'update, services off',
      'install --yes --no-install-recommends tmux, services off',
    ]);
    assert.match(said.join('\n'), /installing tmux with apt-get/);
    assert.not(existsSync(policyFile));
  }));

test('a ZooKeeper test also installs Java', () =>
  withBareMachine(({ asked, install }) => {
    install(['broker/cluster/zookeeper/zookeeper-session.long.test.ts']);
    assert.match(asked.at(-1)!, /default-jre-headless/);
  }));

test('a package that Debian lacks is installed from conda-forge into its own folder', () => {
  const commands = installCommands(
    systemPackages.filter((entry) => /mysql-server|tmux/.test(entry.package)),
  );
  assert.equal(commands, [
    'apt-get install tmux',
    'micromamba create --yes --prefix /opt/chasqui-test/mysql --channel conda-forge mysql-server=8.4',
  ]);
});

test('nothing is installed unasked: the missing programs are listed, with one command that installs them', () =>
  withBareMachine(({ asked, said, install }) => {
    install(['proto/log/partition-hash.test.ts']);
    assert.equal(said, []);
    install([terminalTest], false);
    assert.equal(said, [
      'These programs are missing, so the tests that need them are skipped:',
      '  tmux                   the terminal tests type into it',
      'As root on Debian, this command installs them first: CHASQUI_INSTALL=yes npm run test:full',
    ]);
    assert.equal(asked, []);
  }));

test('a failed update is reported in one line, and an existing service policy is kept', () =>
  withBareMachine(({ policyFile, asked, said, install }) => {
    writeFileSync(policyFile, 'its own');
    install([terminalTest], true, false);
    assert.equal(asked, ['update, services off']);
    assert.match(said.at(-1)!, /apt-get failed/);
    assert.ok(existsSync(policyFile));
  }));

test('a program on the PATH is installed; a plain file of that name is not a program', () =>
  withBareMachine(({ folder }) => {
    assert.not(isOnPath('tmux'));
    writeFileSync(join(folder, 'tmux'), '', { mode: 0o644 });
    assert.not(isOnPath('tmux'));
    assert.is(missingPackages([terminalTest]).length, 1);
    writeFileSync(join(folder, 'other'), '', { mode: 0o755 });
    assert.ok(isOnPath('other'));
  }));

test.run();
