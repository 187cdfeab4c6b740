import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  existsSync,
  openSync,
  readFileSync,
  readSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { metricsPage } from '../../../broker/test/rig/http/metrics-page.ts';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { testUnless } from '../../../broker/test/rig/test-unless.ts';
import { adminToken } from '../../../broker/test/rig/test-users.ts';
import { waitUntil } from '../../../broker/test/rig/wait-until.ts';

const test = testUnless(process.platform === 'linux' ? undefined : 'needs /dev/full');
const { O_RDONLY, O_WRONLY, O_NONBLOCK } = constants;

/**
 * A plugin that logs 2 MB at each SIGUSR2, which is more than a pipe and the node hold together.
 */
const noisyListener = `export default {
  socket: 'listener',
  scheme: 'noisy',
  async create(_url, { log }) {
    process.on('SIGUSR2', () => { for (let i = 0; i < 1000; i++) log.info('x'.repeat(2000)); });
    return { address: 'noisy://here', close: async () => {} };
  },
};`;

interface Rig {
  /** Lets the node log much, and resolves when it has dropped lines. */
  flood(): Promise<void>;
  /** Lets the node log one line, which ends with "again". */
  logOneLine(): void;
}

/**
 * Runs a node whose stdout and stderr go to `output`, and expects it to stop cleanly after `body`.
 */
async function withNodeOn(
  data: string,
  verb: string,
  output: number,
  body: (rig: Rig) => Promise<void>,
) {
  const plugin = join(data, 'noisy.mjs');
  writeFileSync(plugin, noisyListener);
  const listen = ['--plugin', plugin, '--listen', 'http://127.0.0.1:0', '--listen', 'noisy://here'];
  const args = [
    join(import.meta.dirname, '../../main.js'),
    verb,
    '--data',
    data,
    '--config',
    'none',
    ...(verb === 'serve' ? ['--local-admin'] : []),
    ...listen,
  ];
  const env = { ...process.env, CHASQUI_CONFIG_DIR: data };
  const node = spawn(process.execPath, args, {
    env,
    detached: true,
    stdio: ['ignore', output, output],
  });
  const exit = once(node, 'exit');
  try {
    await waitUntil('the node serves', () => existsSync(join(data, 'node.json')));
    const contexts = join(data, 'contexts.json');
    if (verb === 'up') {
      await waitUntil('up has logged in', () =>
        readFileSync(contexts, 'utf8').includes('"username"'),
      );
    }
    const { address } = JSON.parse(readFileSync(join(data, 'node.json'), 'utf8'));
    const token = await adminToken(address, data);
    const dropped = async () =>
      Number(
        /^chasqui_log_lines_dropped_total (\d+)/m.exec(await metricsPage({ address, token }))![1],
      );
    const flood = async () => {
      const before = await dropped();
      node.kill('SIGUSR2');
      await waitUntil('lines are dropped', async () => (await dropped()) > before + 400);
    };
    await body({ flood, logOneLine: () => node.kill('SIGHUP') });
    node.kill('SIGTERM');
    await waitUntil('the node has stopped', () => node.exitCode !== null);
    assert.is(node.exitCode, 0);
  } finally {
    node.kill('SIGKILL');
    await exit;
    closeSync(output);
  }
}

/** Repeats a read or a write of a pipe until it would block. */
function untilBlocked(action: () => unknown): void {
  assert.throws(() => {
    for (;;) {
      action();
    }
  }, /EAGAIN/);
}

for (const verb of ['serve', 'up']) {
  test(`${verb} on a full disk serves, counts the lines that it drops, and stops cleanly`, () =>
    withTemporaryDirectory((data) =>
      withNodeOn(data, verb, openSync('/dev/full', 'w'), ({ flood }) => flood()),
    ));
}

test('a node serves while its pipe is full or closed, logs again for a new reader, and stops on a full pipe', () =>
  withTemporaryDirectory(async (data) => {
    const pipe = join(data, 'log');
    execFileSync('mkfifo', [pipe]);
    let reader = openSync(pipe, O_RDONLY | O_NONBLOCK);
    const output = openSync(pipe, O_WRONLY | O_NONBLOCK);
    untilBlocked(() => writeSync(output, '\n'.repeat(4096)));
    await withNodeOn(data, 'serve', output, async ({ flood, logOneLine }) => {
      await flood();
      closeSync(reader);
      await flood();
      reader = openSync(pipe, O_RDONLY | O_NONBLOCK);
      let text = '';
      const buffer = Buffer.alloc(65_536);
      await waitUntil('the log goes on with a whole line', () => {
        logOneLine();
        untilBlocked(() => {
          text += buffer.toString('utf8', 0, readSync(reader, buffer));
        });
        return /^\{"level":30,[^{]*again"\}$/m.test(text);
      });
      await flood();
    }).finally(() => closeSync(reader));
  }));

test.run();
