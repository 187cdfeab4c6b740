import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../../broker/test/rig/temporary-directory.ts';
import type { CommandContext } from '../../command.ts';
import { provideZooKeeper, type ZooKeeperProgram } from './find-or-install-zookeeper.ts';
import { mayInstall } from './install-debian-packages.ts';

interface Bare {
  readonly directory: string;
  readonly asked: string[];
  readonly said: string[];
  provide(env?: Record<string, string>, canInstall?: boolean): ZooKeeperProgram;
  /** Returns the error message of a failed search. */
  refusal(env?: Record<string, string>, canInstall?: boolean): string;
}

/** A machine without ZooKeeper and Java, whose apt-get brings both. */
function withBareMachine(body: (machine: Bare) => void): Promise<void> {
  return withTemporaryDirectory((directory) => {
    const asked: string[] = [];
    const said: string[] = [];
    const jar = join(directory, 'zookeeper.jar');
    const bring = (args: readonly string[]): boolean => {
      asked!.push(args.join(' '));
      if (args[0] === 'install') {
        writeFileSync(jar, '');
        writeFileSync(join(directory, 'slf4j-simple.jar'), '');
        writeFileSync(join(directory, 'java'), '', { mode: 0o755 });
      }
      return true;
    };
    const provide: Bare['provide'] = (env = {}, canInstall = true) => {
      const context = {
        shell: { env: { PATH: directory, HOMEBREW_PREFIX: directory, ...env } },
        note: (sentence: string) => said!.push(sentence),
      };
      const machine = { canInstall, jar, policyFile: join(directory, 'policy'), aptGet: bring };
      return provideZooKeeper(context as unknown as CommandContext, machine);
    };
    const refusal: Bare['refusal'] = (...given) => {
      try {
        provide(...given);
      } catch (error) {
        return (error as Error).message;
      }
      throw new Error('it was not refused');
    };
    body({ directory, asked: asked!, said: said!, provide, refusal });
  });
}

test('missing packages are installed if that is allowed, and a note names them', () =>
  withBareMachine(({ directory, asked, said, provide }) => {
    const jars = ['zookeeper.jar', 'slf4j-simple.jar']
      .map((name) => join(directory, name))
      .join(':');
    assert.equal(provide(), { java: 'java', classPath: jars });
    assert.equal(asked, [
      'update',
      'install --yes --no-install-recommends zookeeper default-jre-headless',
    ]);
    assert.match(said[0]!, /installing zookeeper and default-jre-headless with apt-get/);
    provide();
    assert.is(asked.length, 2);
  }));

test('otherwise nothing is installed, and the error says how to get them', () =>
  withBareMachine(({ asked, refusal }) => {
    const sentence = refusal({}, false);
    assert.match(
      sentence,
      /not found: zookeeper and default-jre-headless. Install them \(Debian: apt-get install/,
    );
    assert.match(
      sentence,
      /CHASQUI_ZOOKEEPER, or use a running ZooKeeper with --coordinator zookeeper:/,
    );
    assert.equal(asked, []);
  }));

test('a release that was unpacked, or a jar of one, is used as it is', () =>
  withBareMachine(({ directory, asked, provide, refusal }) => {
    const release = join(directory, 'apache-zookeeper');
    mkdirSync(join(release, 'lib'), { recursive: true });
    const jar = join(release, 'lib', 'zookeeper-3.9.4.jar');
    writeFileSync(jar, '');
    const bin = join(directory, 'jdk', 'bin');
    mkdirSync(bin, { recursive: true });
    writeFileSync(join(bin, 'java'), '', { mode: 0o755 });
    const env = { JAVA_HOME: join(directory, 'jdk') };
    const java = join(bin, 'java');
    const classPath = ['conf', 'lib/*', '*'].map((part) => join(release, part)).join(':');
    assert.equal(provide({ ...env, CHASQUI_ZOOKEEPER: release }), { java, classPath });
    assert.equal(
      provide({ ...env, CHASQUI_ZOOKEEPER: jar }).classPath,
      `${jar}:${join(release, 'lib', '*')}`,
    );
    assert.match(
      refusal({ CHASQUI_ZOOKEEPER: '/nowhere' }),
      'CHASQUI_ZOOKEEPER: there is neither a jar nor a directory',
    );
    assert.equal(asked, []);
  }));

test("Homebrew's ZooKeeper and Java are found, and its Java wins over the one on the PATH", () =>
  withBareMachine(({ directory, asked, provide }) => {
    const release = join(directory, 'opt/zookeeper/libexec');
    const java = join(directory, 'opt/openjdk/bin/java');
    for (const made of [release, dirname(java)]) {
      mkdirSync(made, { recursive: true });
    }
    for (const program of [java, join(directory, 'java')]) {
      writeFileSync(program, '', { mode: 0o755 });
    }
    const program = provide();
    assert.is(program.java, java);
    assert.match(program.classPath, join(release, 'lib', '*'));
    assert.equal(asked, []);
  }));

test('packages are installed only when the user asks for it, also in CI', () => {
  const isDebianRoot = existsSync('/etc/debian_version') && process.getuid?.() === 0;
  assert.is(mayInstall({ CHASQUI_INSTALL: 'yes' }), isDebianRoot);
  for (const env of [{}, { CI: 'true' }, { CHASQUI_INSTALL: 'no' }]) {
    assert.not(mayInstall(env));
  }
});

test.run();
