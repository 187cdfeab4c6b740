import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { processIsAlive } from '../rig/process-is-alive.ts';
import { withTemporaryDirectory } from '../rig/temporary-directory.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { withRepositoryCopy } from '../rig/with-repository-copy.ts';
import { runnerVariables } from '../runner/leftover-processes.ts';

interface Started {
  readonly npm: ChildProcess;
  readonly address: string;
  /** The node's own process. */
  readonly pid: number;
  output(): string;
}

/** `npm start` without a terminal, in a process group of its own, as a shell would start it. */
async function start(directory: string, home: string): Promise<Started> {
  const path = `${dirname(process.execPath)}:${process.env.PATH}`;
  const env = {
    ...runnerVariables,
    PATH: path,
    HOME: home,
    LANG: 'C.UTF-8',
    CHASQUI_NODE_LISTEN: 'http://127.0.0.1:0',
    npm_config_registry: 'http://127.0.0.1:9', // Whoever installs something here fails.
  };
  const npm = spawn('npm', ['start'], {
    cwd: directory,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [npm.stdout, npm.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
  }
  const nodeFile = await waitUntil(
    'the node says where it is',
    () => {
      if (npm.exitCode !== null) {
        throw new Error(`npm start ended:\n${output}`);
      }
      const file = readFileSync(join(home, '.local/share/chasqui/node.json'), 'utf8');
      return JSON.parse(file) as { address: string; pid: number };
    },
    slowly,
  );
  await waitUntil('it has printed how to connect', () => output.includes('context '));
  return { npm, ...nodeFile, output: () => output };
}

async function withStarted(
  directory: string,
  home: string,
  use: (started: Started) => Promise<void>,
): Promise<void> {
  const started = await start(directory, home);
  try {
    await use(started);
  } finally {
    if (processIsAlive(started.pid)) {
      process.kill(started.pid, 'SIGKILL');
    }
  }
}

async function endedBy(started: Started, kill: () => void): Promise<void> {
  const exit = started.npm.exitCode === null ? once(started.npm, 'exit') : Promise.resolve();
  kill();
  await waitUntil('the node has ended', () => !processIsAlive(started.pid));
  await exit;
  const group = started.npm.pid!;
  const left = execFileSync('ps', ['-e', '-o', 'pgid=,pid=,stat=,args='], { encoding: 'utf8' })
    .split('\n')
    .filter((line) => Number(line.trim().split(/\s+/)[0]) === group && !/ Z/.test(line));
  assert.equal(left, [], 'no process is left');
}

test('npm start without a terminal is the node, says where it listens, ends at one Ctrl-C or at SIGTERM to npm, and starts again', () =>
  withRepositoryCopy((directory) =>
    withTemporaryDirectory(async (home) => {
      await withStarted(directory, home, async (started) => {
        assert.match(started.output(), `node     ${started.address}`);
        assert.match(started.output(), 'data     ');
        assert.match(started.output(), 'context  chasqui context use local');
        assert.is((await fetch(`${started.address}/readyz`)).status, 200);
        // Ctrl-C reaches the whole group.
        await endedBy(started, () => process.kill(-started.npm.pid!, 'SIGINT'));
      });
      await withStarted(directory, home, async (again) => {
        assert.is(
          (await fetch(`${again.address}/v1/cluster`)).status,
          401,
          'it serves, and asks who is there',
        );
        await endedBy(again, () => again.npm.kill('SIGTERM'));
      });
    }),
  ));

test.run();
