// The commands of one release run the frozen script against a node of the other release.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { spawnProgram } from '../../../tui/commands/test/spawn-chasqui.ts';
import {
  password,
  runCommandLine,
  withCommands,
} from '../../../tui/commands/test/with-commands.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { type RunCommand, runSession } from './command-session.ts';
import { missingResults } from './frozen-results.ts';
import { previousRelease, unpackRelease } from './releases.ts';
import { withReleasedNode } from './with-released-node.ts';

const { version } = previousRelease;
const frozen: unknown = JSON.parse(readFileSync('broker/test/compat/command-answers.json', 'utf8'));

test(`the commands of ${version} give the frozen results with today's node`, () =>
  withCommands(async ({ url, directory }) => {
    const run: RunCommand = async (words, given) => {
      const { ended, out } = spawnProgram(
        process.execPath,
        [unpackRelease().program, ...words],
        given,
      );
      return { exitCode: Number(await ended), out: out() };
    };

    assert.equal(missingResults(frozen, await runSession({ run, url, directory })), []);
  }));

test(`today's commands give the frozen results with a node of ${version}`, () =>
  withTemporaryDirectory(async (directory) => {
    const env = { CHASQUI_CONFIG_DIR: join(directory, 'config') };
    const run: RunCommand = (words, given) => runCommandLine(words, { ...given, env });
    const runScript = async (url: string) => {
      for (const user of ['bob', 'ana']) {
        const options = [user, '--password-stdin', '--url', url, '--context', user];
        await run(['register', ...options], { stdin: password });
        await run(['login', ...options], { stdin: password });
      }
      assert.equal(missingResults(frozen, await runSession({ run, url, directory })), []);
    };

    // The frozen results describe a store in memory.
    await withReleasedNode(join(directory, 'data'), runScript, ['--store', 'memory:']);
  }));

test.run();
