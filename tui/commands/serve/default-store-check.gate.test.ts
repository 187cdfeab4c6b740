import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { startNode } from '../../../broker/main.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { testNodeSettings } from '../../../broker/test/rig/with-node.ts';
import type { MemoryShellOptions } from '../test/memory-shell.ts';
import { runCommandLine, startCommandLine } from '../test/with-commands.ts';

const nodeArgs = ['--listen', 'http://127.0.0.1:0', '--log-level', 'silent'];
const onTerminal = { terminal: { stdin: true, stdout: true, stderr: true } };

/** The commands of one data directory, which read no settings of this machine. */
function commandsIn(directory: string) {
  const data = join(directory, 'data');
  const env = { CHASQUI_NODE_CONFIG: 'none', CHASQUI_NODE_DATA: data };
  const backup = join(directory, 'backup.db');
  const storage = (...args: string[]) => runCommandLine(['storage', ...args], { env });

  return {
    data,
    backup,
    storage,
    usual: `sqlite:${join(data, 'chasqui.db')}`,
    other: `sqlite:${join(directory, 'other.db')}`,
    backUp(...args: string[]) {
      rmSync(backup, { force: true });
      return storage('backup', backup, ...args);
    },
    /** Runs a command that starts a node, and stops that node as soon as it serves. */
    start(args: readonly string[], given: MemoryShellOptions = {}) {
      const onWrite = () => started.shell.interrupt();
      const started = startCommandLine([...args, ...nodeArgs], { env, onWrite, ...given });
      return started.ended;
    },
  };
}

const withData = (body: (commands: ReturnType<typeof commandsIn>) => Promise<void>) =>
  withTemporaryDirectory((directory) => body(commandsIn(directory)));

async function runNode(data: string, store?: string): Promise<void> {
  await (await startNode(testNodeSettings(data, store === undefined ? {} : { store }))).close();
}

test('without --store, a start and a backup refuse the older default store, and name both', () =>
  withData(async ({ data, usual, other, start, backUp }) => {
    await runNode(data);
    await runNode(data, other);

    const both = `last used the store ${other}, not the default ${usual}.`;
    const starts = [await start(['serve']), await start(['up']), await start(['up'], onTerminal)];
    for (const { exitCode, err } of starts) {
      assert.is(exitCode, 6);
      assert.match(err, both);
    }
    assert.match((await backUp()).err, both);

    assert.is((await backUp('--store', other)).exitCode, 0);
    assert.is((await start(['serve', '--store', usual])).exitCode, 0);
    assert.is((await start(['serve'])).exitCode, 0);
    assert.is((await backUp()).exitCode, 0);
  }));

test('a data directory remembers its store across a restore, and after it is set aside', () =>
  withData(async ({ data, usual, other, backup, start, storage, backUp }) => {
    await runNode(data, other);
    await backUp('--store', other);

    for (const args of [['restore', backup], ['set-aside']]) {
      assert.is((await storage(...args, '--store', other)).exitCode, 0);
      assert.match((await start(['serve'])).err, `last used the store ${other}`);
      await runNode(data, other);
    }
    assert.not(existsSync(join(data, 'chasqui.db')));

    await storage('restore', backup, '--store', usual);
    assert.is((await start(['serve'])).exitCode, 0);
  }));

test('a backup refuses the single node if a local cluster ran after it, but that node starts', () =>
  withData(async ({ data, usual, start, backUp }) => {
    const first = join(data, 'n1');
    await runNode(data);
    await runNode(first);

    const { exitCode, err } = await backUp();
    assert.is(exitCode, 2);
    assert.match(err, `n1 has the store sqlite:${first}/chasqui.db`);
    assert.match(err, `with --data ${first} and so on. For the single node, add --store ${usual}.`);
    assert.is((await backUp('--data', first)).exitCode, 0);

    assert.is((await start(['serve'])).exitCode, 0);
    assert.is((await backUp()).exitCode, 0);
  }));

test('a backup takes a running single node, unless a local cluster runs too', () =>
  withData(async ({ data, backUp }) => {
    const single = await startNode(testNodeSettings(data));
    try {
      const first = await startNode(testNodeSettings(join(data, 'n1')));
      const refused = await backUp().finally(() => first.close());

      assert.match(refused.err, 'A local cluster last used');
      assert.is((await backUp()).exitCode, 0);
    } finally {
      await single.close();
    }
  }));

test('no empty single node starts beside a local cluster, unless --store names it', () =>
  withData(async ({ data, usual, start }) => {
    await runNode(join(data, 'n1'));
    await runNode(join(data, 'n2'));

    const { exitCode, err } = await start(['up']);
    assert.is(exitCode, 6);
    assert.match(err, `with --nodes 2. For an empty single node, run it with --store ${usual}.`);
    assert.is((await start(['serve', '--store', usual])).exitCode, 0);
  }));

test('a local cluster refuses its older SQLite files if a node last used another store', () =>
  withData(async ({ data, other, start }) => {
    await runNode(join(data, 'n1'));
    await runNode(join(data, 'n1'), other);

    const { exitCode, err } = await start(['up', '--nodes', '1']);
    assert.is(exitCode, 6);
    assert.match(err, `n1 last used the store ${other}, not the default sqlite:${data}/n1/`);
  }));

test.run();
