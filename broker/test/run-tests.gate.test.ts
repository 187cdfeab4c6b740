import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { processIsAlive } from './rig/process-is-alive.ts';
import { waitUntil } from './rig/wait-until.ts';

interface Repository {
  readonly directory: string;
  /** Adds `proto/NAME` and its compiled file. */
  add(name: string, program: string): void;
  addSourceOnly(name: string): void;
  run(args?: string[], env?: Record<string, string>): { lines: string[]; status: number | null };
}

const runner = resolve('dist/broker/test/run-tests.js');

async function withRepository(
  body: (repository: Repository) => void | Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'run-tests-'));
  symlinkSync(resolve('node_modules'), join(directory, 'node_modules'));
  writeFileSync(join(directory, 'package.json'), '{"type":"module"}');
  const write = (file: string, text: string) => {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), text);
  };
  try {
    await body({
      directory,
      add(name, program) {
        write(`proto/${name}`, '');
        write(
          `dist/proto/${name.replace(/\.tsx?$/, '.js')}`,
          `import { test } from 'uvu';\n${program}\ntest.run();\n`,
        );
      },
      addSourceOnly(name) {
        write(`proto/${name}`, '');
      },
      run(args = [], env = {}) {
        const environment = { ...process.env, CI: '', CHASQUI_INSTALL: 'no', ...env };
        const output = openSync(join(directory, 'output'), 'w');
        const { status } = spawnSync(process.execPath, [runner, ...args], {
          cwd: directory,
          env: environment,
          stdio: ['ignore', output, 'ignore'],
        });
        closeSync(output);
        return {
          lines: readFileSync(join(directory, 'output'), 'utf8').trimEnd().split('\n'),
          status,
        };
      },
    });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

const passing = `test('a', () => {});`;
const failing = `test('a', () => { throw new Error('broken on purpose'); });`;
const waitingFor = (condition: string) => `import fs from 'node:fs';
  import { waitUntil } from '${import.meta.resolve('./rig/wait-until.js')}';
  test('a', () => waitUntil('it is time', () => ${condition}));`;
const skipping = `console.log('SKIPPED 2 (tmux is not installed)');`;

test('a green run ends with the totals alone on a line and exit code 0', () =>
  withRepository(({ add, run }) => {
    add('a.test.ts', passing);
    add('deep/b.test.tsx', passing + passing);
    const { lines, status } = run();
    assert.is(lines.at(-1), '3 passed, 0 failed, 0 skipped');
    assert.is(status, 0);
  }));

test('a failed file shows its whole output and turns the run red', () =>
  withRepository(({ add, run }) => {
    add('a.test.ts', passing);
    add('b.test.ts', failing);
    const { lines, status } = run();
    assert.is(lines.at(-1), '1 passed, 1 failed, 0 skipped');
    assert.ok(lines.some((line) => line.includes('broken on purpose')));
    assert.is(status, 1);
  }));

test('failures are repeated at the end of the output', () =>
  withRepository(({ add, run }) => {
    add('a.test.ts', failing);
    // The second file ends only after the first has been reported.
    add('b.test.ts', waitingFor(`fs.readFileSync('output', 'utf8').includes('FAIL')`));
    const { lines } = run();
    const passed = lines.findIndex((line) => line.startsWith('ok '));
    assert.ok(lines.slice(0, passed).some((line) => line.includes('broken on purpose')));
    assert.ok(lines.slice(passed).some((line) => line.startsWith('FAIL  proto/a.test.ts')));
    assert.ok(lines.slice(passed).some((line) => line.includes('broken on purpose')));
  }));

test('a source without its compiled program is a failure, not an absence', () =>
  withRepository(({ add, addSourceOnly, run }) => {
    add('a.test.ts', passing);
    addSourceOnly('b.test.ts');
    const { lines, status } = run();
    assert.is(lines.at(-1), '1 passed, 1 failed, 0 skipped');
    assert.is(status, 1);
  }));

test('skips are counted, with each reason once, and are failures where CI=true', () =>
  withRepository(({ add, run }) => {
    add('a.test.ts', skipping);
    add('b.test.ts', passing + skipping);
    const here = run();
    assert.is(here.lines.at(-1), '1 passed, 0 failed, 4 skipped');
    assert.equal(
      here.lines.filter((line) => line.includes('not installed')),
      ['skipped 4: tmux is not installed'],
    );
    assert.is(here.status, 0);
    const inCi = run([], { CI: 'true' });
    assert.is(inCi.lines.at(-1), '1 passed, 4 failed, 0 skipped');
    assert.is(inCi.status, 1);
  }));

test('the gate and the release tests run only on request: by tier, subject or path', () =>
  withRepository(({ add, run }) => {
    add('storage.test.ts', passing);
    add('other.test.ts', passing.repeat(2));
    add('storage.gate.test.ts', passing.repeat(4));
    add('storage.release.test.ts', passing.repeat(8));
    add('mqtt.release.test.ts', passing.repeat(16));
    const passed = (...args: string[]) => Number.parseInt(run(args).lines.at(-1)!, 10);

    assert.is(passed(), 3);
    assert.is(passed('--tier', 'gate'), 4);
    assert.is(passed('--tier', 'release'), 24);
    assert.is(passed('--subject', 'storage'), 8);
    assert.is(passed('storage'), 13);
    assert.is(passed('other', 'storage', '--tier', 'quick'), 3);
  }));

test('a fragment that matches nothing is an error, and so is an unknown option', () =>
  withRepository(({ add, run }) => {
    add('a.test.ts', passing);
    assert.is(run(['nowhere']).status, 2);
    assert.is(run(['--no-logn']).status, 2);
  }));

test('neighbours share a process, but no settings, and those after a failure get a new one', () =>
  withRepository(({ add, directory, run }) => {
    const recording = (rest: string) => `import fs from 'node:fs';
      test('notes', () => fs.appendFileSync('notes', JSON.stringify({ pid: process.pid, ...process.env }) + '\\n'));
      process.env.LEAK = (process.env.LEAK ?? '') + 'x'; ${rest}`;
    add('a.test.ts', recording(passing));
    add('b.test.ts', recording(`setInterval(() => {}, 1000); ${failing}`));
    add('c.test.ts', recording(''));
    const { lines, status } = run();
    assert.equal([lines.at(-1), status], ['4 passed, 1 failed, 0 skipped', 1]);
    assert.match(
      lines.join('\n'),
      /FAIL {2}proto\/b.test.ts +1 passed, 1 failed.*\n.*from proto\/a.test.ts on\)/,
    );
    const [a, b, c] = readFileSync(join(directory, 'notes'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    assert.equal(
      [a.pid === b.pid, b.pid === c.pid, a.HOME === b.HOME, b.LEAK],
      [true, false, false, 'x'],
    );
  }));

test('a file that crashes or is missing is named, and its neighbours still run', () =>
  withRepository(({ add, addSourceOnly, run }) => {
    add('a.test.ts', passing);
    add('b.test.ts', `test('a', () => process.kill(process.pid, 'SIGKILL'));`);
    add('c.test.ts', passing);
    addSourceOnly('d.test.ts');
    add('e.test.ts', passing);
    const { lines } = run();
    assert.is(lines.at(-1), '3 passed, 2 failed, 0 skipped');
    assert.match(lines.join('\n'), /FAIL {2}proto\/b.test.ts .*\n +ended by SIGKILL/);
  }));

test('a plain run says how many files of the other tiers it has left out', () =>
  withRepository(({ add, run }) => {
    add('a.test.ts', passing);
    add('b.gate.test.ts', passing);
    assert.match(run().lines.at(-3)!, /not run: 1 files of the gate .* 0 of the release tests/);
    assert.not.match(run(['--tier', 'gate']).lines.join('\n'), 'not run');
  }));

test('the file that was slowest starts first', () =>
  withRepository(({ add, directory, run }) => {
    // In the order of their names, the waiting files would fill the pool for ever.
    for (const name of 'abcdefgh') {
      add(`${name}.release.test.ts`, waitingFor(`fs.existsSync('started')`));
    }
    add(
      'z.release.test.ts',
      `import fs from 'node:fs'; test('a', () => fs.writeFileSync('started', ''));`,
    );
    const durations = join(directory, 'broker/test/runner/durations.json');
    mkdirSync(dirname(durations), { recursive: true });
    writeFileSync(
      durations,
      JSON.stringify({ 'proto/z.release.test.ts': 60, 'proto/gone.test.ts': 90 }),
    );
    assert.is(run(['--tier', 'release', '--save-durations']).status, 0);
    assert.not.match(readFileSync(durations, 'utf8'), 'gone');
  }));

test('with --watch a changed source is built and tested again, and a failed build runs nothing', () =>
  withRepository(async ({ add, directory }) => {
    add('a.test.ts', failing);
    mkdirSync(join(directory, 'deploy/build'), { recursive: true });
    const setBuild = (program: string) =>
      writeFileSync(join(directory, 'deploy/build/build.cjs'), program);
    const run = spawn(process.execPath, [runner, '--watch'], { cwd: directory });
    let output = '';
    run.stdout.on('data', (text) => (output += text));
    const printed = (what: RegExp) =>
      waitUntil(`it prints ${what}`, () => what.test(output), { seen: () => output });
    await printed(/0 passed, 1 failed.*\n.*waiting for changes/);
    setBuild(`console.log('type error'); process.exit(1);`);
    add('a.test.ts', passing);
    await printed(/type error\n.*waiting for changes/);
    setBuild('');
    add('b.test.ts', passing);
    await printed(/2 passed, 0 failed/);
    run.kill('SIGINT');
    assert.equal(await once(run, 'exit'), [130, null]);
  }));

test('a signal ends the run, its test files and what they started', () =>
  withRepository(async ({ add, directory }) => {
    add(
      'a.test.ts',
      `import { spawn } from 'node:child_process';
      import { writeFileSync, renameSync } from 'node:fs';
      test('a', () => new Promise(() => {
        const child = spawn('sleep', ['600'], { stdio: 'inherit' });
        writeFileSync('draft', String(child.pid));
        renameSync('draft', 'pid');
      }));`,
    );
    const run = spawn(process.execPath, [runner], { cwd: directory, stdio: 'ignore' });
    await waitUntil('the test file runs', () => existsSync(join(directory, 'pid')));
    run.kill('SIGTERM');
    assert.equal(await once(run, 'exit'), [143, null]);
    const pid = Number(readFileSync(join(directory, 'pid'), 'utf8'));
    await waitUntil('its child is gone', () => !processIsAlive(pid));
  }));

test.run();
