import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as assert from 'uvu/assert';
import { withTemporaryDirectory } from '../../../broker/test/rig/temporary-directory.ts';
import { lacksLinux, testUnless } from '../../../broker/test/rig/test-unless.ts';
import { slowly, waitUntil } from '../../../broker/test/rig/wait-until.ts';
import { spawnChasqui, spawnProgram } from '../test/spawn-chasqui.ts';
import { withNodeSettings } from './v8-and-malloc-settings.ts';

const test = testUnless(
  lacksLinux('the arguments of a process') ??
    (process.versions.v8.startsWith('14.') ? undefined : 'the flags need V8 14'),
);

const program = join(import.meta.dirname, '../../main.js');
const noSettings = { NODE_OPTIONS: '', MALLOC_ARENA_MAX: undefined };
const ourFlags = withNodeSettings({ execArgv: [], env: {} }).execArgv;

for (const command of ['serve', 'up']) {
  test(`${command} runs its node with the settings, in the process that the user started`, () =>
    withTemporaryDirectory(async (directory) => {
      const nodeArgs = ['--data', directory, '--listen', 'http://127.0.0.1:0', '--config', 'none'];
      const env = { ...noSettings, HOME: directory, XDG_CONFIG_HOME: directory };
      const node = spawnChasqui([command, ...nodeArgs, '--json'], { env });
      try {
        await waitUntil('it serves', () => node.out().endsWith('\n'), slowly);
        const read = (name: string) =>
          readFileSync(`/proc/${node.pid}/${name}`, 'utf8').split('\0');

        assert.is(JSON.parse(node.out()).pid, node.pid);
        assert.equal(read('cmdline').slice(1, 1 + ourFlags.length), ourFlags);
        assert.ok(read('environ').includes('MALLOC_ARENA_MAX=2'));
        assert.not.match(node.err(), /warning/i);
      } finally {
        node.child.kill('SIGTERM');
      }
      assert.is(await node.ended, 0);
    }));
}

test('serve reads a pipe that only its file of settings names', () =>
  withTemporaryDirectory(async (directory) => {
    writeFileSync(join(directory, 'node.env'), 'CHASQUI_NODE_ADMIN_PASSWORD_FILE=/dev/fd/3\n');
    const options = '--data "$2/data" --listen http://127.0.0.1:0 --config "$2/node.env"';
    const line = `exec "$0" "$1" serve ${options} 3< <(echo correct horse battery)`;

    const node = spawnProgram('bash', ['-c', line, process.execPath, program, directory], {
      env: noSettings,
    });
    await waitUntil('it serves or ends', () => node.out() !== '' || !!node.child.exitCode, slowly);
    node.child.kill('SIGTERM');

    assert.is(await node.ended, 0, node.err());
  }));

/** Runs a program that asks for the restart, and returns its state after that. */
async function afterRestart({ redirections = '', NODE_OPTIONS = '', ipc = false }) {
  const code = `
    import { restartWithNodeSettings } from '${import.meta.resolve('./v8-and-malloc-settings.js')}';
    restartWithNodeSettings();
    const heapLimit = process.getBuiltinModule('v8').getHeapStatistics().heap_size_limit;
    console.log(JSON.stringify({ hasRestarted: 'gc' in globalThis, heapLimit }));`;
  const line = `exec "$0" --input-type=module -e "$1" ${redirections}`;

  const run = spawnProgram('bash', ['-c', line, process.execPath, code], {
    env: { NODE_OPTIONS },
    ipc,
  });
  assert.is(await run.ended, 0, run.err());
  return JSON.parse(run.out()) as { hasRestarted: boolean; heapLimit: number };
}

test('a process does not start again if that would close an inherited descriptor', async () => {
  const inherited = {
    file: { redirections: '3<"$0"' },
    directory: { redirections: '9<.' },
    device: { redirections: '16</dev/null' },
    socket: { redirections: '4>&1' },
    'both ends of a pipe': { redirections: '3< <(:) 4>/dev/fd/3' },
    'IPC channel': { ipc: true },
  };
  for (const [kind, given] of Object.entries(inherited)) {
    assert.not((await afterRestart(given)).hasRestarted, kind);
  }
});

test('a descriptor that stays open does not prevent the restart', async () => {
  assert.ok((await afterRestart({ redirections: '200<.' })).hasRestarted);
});

/** Runs a program with these flags, and returns the number that it prints. */
function numberFrom(flags: readonly string[], code: string): number {
  const start = `import v8 from 'node:v8'; const print = (n) => process.stdout.write(String(n));`;
  const args = [...flags, '--input-type=module', '-e', start + code];
  return Number(execFileSync(process.execPath, args, { encoding: 'utf8' }));
}

test("the settings keep the heap's limit, of which the memory budgets are parts", async () => {
  const code = 'print(v8.getHeapStatistics().heap_size_limit)';
  for (const own of [[], ['--max-old-space-size=128'], ['--max-old-space-size-percentage=10']]) {
    const heapLimit = numberFrom(own, code);
    const ofChild = withNodeSettings({ execArgv: own, env: {} }).execArgv;
    const restarted = await afterRestart({ NODE_OPTIONS: own.join(' ') });

    // The flag takes whole MiB.
    const inMib = (bytes: number) => Math.ceil(bytes / 2 ** 20);
    assert.ok(restarted.hasRestarted);
    assert.is(inMib(restarted.heapLimit), inMib(heapLimit));
    assert.is(inMib(numberFrom(ofChild, code)), inMib(heapLimit));
  }
});

test('with the flags, the young generation stays at 16 MiB under load', () => {
  const code = `
    const recent = [];
    for (let made = 0; made < 4e6; made++) recent[made % 30_000] = { made, text: [made, made] };
    print(v8.getHeapSpaceStatistics().find((one) => one.space_name === 'new_space').space_size);`;
  assert.is(numberFrom(ourFlags, code) / 2 ** 20, 16);
});

test('with the flags, a flood of large payloads causes fewer full collections', () => {
  const code = `
    globalThis.kept = Array.from({ length: 200 }, () => new Array(128 * 1024).fill(1));
    gc();
    const profiler = new v8.GCProfiler();
    profiler.start();
    const inFlight = [];
    for (let sent = 0; sent < 1_200; sent++) {
      inFlight[sent % 16] = Buffer.allocUnsafeSlow(2 ** 20);
      if (sent % 4 === 0) await gc({ type: 'minor', execution: 'async' });
    }
    print(profiler.stop().statistics.filter(({ gcType }) => gcType === 'MarkSweepCompact').length);`;
  const ours = numberFrom(ourFlags, code);
  const usual = numberFrom(['--expose-gc'], code);

  assert.ok(ours < usual, `${ours} collections instead of ${usual}`);
});

test('with the flags, a single node returns the memory that its start has left', () => {
  const module = import.meta.resolve('../../../broker/start/release-start-memory.js');
  const code = `
    const { releaseStartMemory } = await import(${JSON.stringify(module)});
    globalThis.kept = Array.from({ length: 30 }, () => new Array(128 * 1024).fill(1));
    globalThis.kept = undefined;
    const before = v8.getHeapStatistics().total_physical_size;
    releaseStartMemory({});
    print(before - v8.getHeapStatistics().total_physical_size);`;
  assert.ok(numberFrom(ourFlags, code) > 25 * 2 ** 20);
});

test.run();
