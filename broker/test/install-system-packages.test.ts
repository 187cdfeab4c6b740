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
import { withTemporaryDirectory } from './rig/temporary-directory.ts';
import type { Tier } from './runner/list-test-files.ts';

/** Runs `body` with an empty PATH and an apt-get that only records its arguments. */
async function withBareMachine(
  body: (machine: {
    readonly directory: string;
    readonly policyFile: string;
    readonly asked: string[];
    readonly said: string[];
    install(tier: Tier, canInstall?: boolean, works?: boolean): void;
  }) => void,
): Promise<void> {
  const before = process.env.PATH;
  await withTemporaryDirectory((directory) => {
    process.env.PATH = directory;
    const policyFile = join(directory, 'policy-rc.d');
    const asked: string[] = [];
    const said: string[] = [];
    const install = (tier: Tier, canInstall = true, works = true) =>
      installMissingPackages(tier, {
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
    body({ directory, policyFile, asked, said, install });
  }).finally(() => {
    process.env.PATH = before;
  });
}

test('the packages of a tier are installed after one update, and no service starts', () =>
  withBareMachine(({ policyFile, asked, said, install }) => {
    install('gate');
    assert.is(asked.length, 2);
    assert.is(asked[0], 'update, services off');
    assert.match(asked[1]!, /^install --yes --no-install-recommends tmux .*, services off$/);
    assert.match(said.join('\n'), /installing tmux with apt-get/);
    assert.not(existsSync(policyFile));
  }));

test("the release tests need the gate's packages and more, and the quick tests need none", () =>
  withBareMachine(() => {
    const namesFor = (tier: Tier) => missingPackages(tier).map((entry) => entry.package);

    assert.equal(namesFor('quick'), []);
    assert.ok(namesFor('gate').includes('default-jre-headless'));
    assert.not(namesFor('gate').includes('chromium'));
    assert.ok(['tmux', 'chromium'].every((name) => namesFor('release').includes(name)));
  }));

test('a package that Debian lacks is installed from conda-forge into its own directory', () => {
  const commands = installCommands(
    systemPackages.filter((entry) => /mysql-server|tmux/.test(entry.package)),
  );
  assert.equal(commands, [
    'apt-get install tmux',
    'micromamba create --yes --prefix /opt/chasqui-test/mysql --channel conda-forge mysql-server=8.4',
  ]);
});

test('nothing is installed unasked: the missing programs are listed, with the way to install them', () =>
  withBareMachine(({ asked, said, install }) => {
    install('quick');
    assert.equal(said, []);
    install('gate', false);
    assert.equal(said.slice(0, 2), [
      'These programs are missing, so the tests that need them are skipped:',
      '  tmux                   the terminal tests type into it',
    ]);
    assert.is(said.at(-1), 'As root on Debian, set CHASQUI_INSTALL=yes to install them first.');
    assert.equal(asked, []);
  }));

test('a failed update is reported in one line, and an existing service policy is kept', () =>
  withBareMachine(({ policyFile, asked, said, install }) => {
    writeFileSync(policyFile, 'its own');
    install('gate', true, false);
    assert.equal(asked, ['update, services off']);
    assert.match(said.at(-1)!, /apt-get failed/);
    assert.ok(existsSync(policyFile));
  }));

test('a program on the PATH is installed; a plain file of that name is not a program', () =>
  withBareMachine(({ directory }) => {
    assert.not(isOnPath('tmux'));
    writeFileSync(join(directory, 'tmux'), '', { mode: 0o644 });
    assert.not(isOnPath('tmux'));
    assert.is(missingPackages('gate')[0]!.package, 'tmux');
    writeFileSync(join(directory, 'other'), '', { mode: 0o755 });
    assert.ok(isOnPath('other'));
  }));

test.run();
