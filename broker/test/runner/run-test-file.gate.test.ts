import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { processIsAlive } from '../rig/process-is-alive.ts';
import { lacksLinux, testUnless } from '../rig/test-unless.ts';
import { patienceMs } from '../rig/wait-until.ts';
import { type FileResult, type RunOptions, runTestFile, runTestFiles } from './run-test-file.ts';

interface Fixture {
  readonly directory: string;
  run(source: string, limits?: Partial<RunOptions>): Promise<FileResult>;
}

async function withFixtures(body: (fixture: Fixture) => Promise<void>): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'runner-'));
  symlinkSync(resolve('node_modules'), join(directory, 'node_modules'));
  writeFileSync(join(directory, 'package.json'), '{"type":"module"}');
  try {
    await body({
      directory,
      run(source, limits) {
        const program = join(directory, 'fixture.test.js');
        writeFileSync(
          program,
          `import { test } from 'uvu';\nimport fs from 'node:fs';\n${source}\n`,
        );
        return runTestFile(program, { limitMs: patienceMs, ...limits });
      },
    });
  } finally {
    rmSync(directory, { recursive: true });
  }
}

test('a file whose tests all pass is green, with its counts', () =>
  withFixtures(async ({ run }) => {
    const result = await run(`test('a', () => {}); test('b', () => {}); test.run();`);
    assert.is(result.failure, undefined);
    assert.is(result.passed, 2);
    assert.is(result.failed, 0);
  }));

test('the stack of a failure names the line in the TypeScript source', () =>
  withFixtures(async ({ run }) => {
    const { output } =
      await run(`import { waitUntil } from '${import.meta.resolve('../rig/wait-until.js')}';
      test('a', () => waitUntil('never', () => false, { deadlineMs: 0 })); test.run();`);
    const [, path, line] = /\((\S+wait-until\.ts):(\d+):/.exec(output)!;
    assert.match(readFileSync(path!, 'utf8').split('\n')[Number(line) - 1]!, 'gave up after');
  }));

test('property tests are seeded, also when only a helper imports fast-check', () =>
  withFixtures(async ({ directory, run }) => {
    writeFileSync(
      join(directory, 'inner.js'),
      `export * as fc from 'fast-check'; import './outer.js';`,
    );
    writeFileSync(join(directory, 'outer.js'), `export * from './inner.js';`);
    const { output } = await run(`import { fc } from './outer.js';
      test('a', () => console.log('seed', fc.readConfigureGlobal().seed + '.')); test.run();`);
    assert.match(output, `seed ${process.env.SEED ?? 1}.`);
  }));

test('a failing test is counted, and the ones that passed with it', () =>
  withFixtures(async ({ run }) => {
    const result = await run(
      `test('a', () => {}); test('b', () => { throw new Error('no'); }); test.run();`,
    );
    assert.is(result.failure, '1 of 2 failed');
    assert.is(result.passed, 1);
    assert.is(result.failed, 1);
    assert.match(result.output, /FAIL/);
  }));

test('a file that forgets run() fails', () =>
  withFixtures(async ({ run }) => {
    const result = await run(`test('a', () => {});`);
    assert.match(result.failure!, /printed no summary/);
    assert.is(result.failed, 1);
  }));

test('a file that registers no test fails', () =>
  withFixtures(async ({ run }) => {
    const result = await run('test.run();');
    assert.is(result.failure, 'registers no test');
    assert.is(result.failed, 1);
  }));

test('a throw outside a test fails the file', () =>
  withFixtures(async ({ run }) => {
    const result = await run(`test('a', () => {}); test.run(); throw new Error('outside');`);
    assert.match(result.failure!, /printed no summary/);
    assert.match(result.output, /outside/);
  }));

test('a throw in before, which uvu itself lets pass, fails the file', () =>
  withFixtures(async ({ run }) => {
    const result = await run(
      `test.before(() => { throw new Error('set-up'); }); test('a', () => {}); test.run();`,
    );
    assert.is(result.failure, '1 of 1 failed');
  }));

test('a promise that never settles fails the file when nothing keeps it alive', () =>
  withFixtures(async ({ run }) => {
    const result = await run(`test('a', () => new Promise(() => {})); test.run();`);
    assert.match(result.failure!, /printed no summary/);
  }));

test('a promise that never settles behind a timer is killed at the limit', () =>
  withFixtures(async ({ run }) => {
    const result = await run(
      `setInterval(() => {}, 1000); test('a', () => new Promise(() => {})); test.run();`,
      {
        limitMs: 700,
      },
    );
    assert.is(result.failure, 'did not end within 0.7 s');
    assert.is(result.failed, 1);
  }));

test('a file that keeps running after a failed test is ended, and shows that failure', () =>
  withFixtures(async ({ run }) => {
    const source = `setInterval(() => {}, 1000); test('a', () => { throw new Error('no'); }); test.run();`;
    assert.is((await run(source, { exitMs: 2 ** 30 })).failure, '1 of 1 failed');
  }));

test('a file that keeps running after its tests passed is ended, and fails', () =>
  withFixtures(async ({ run }) => {
    const result = await run(`setInterval(() => {}, 1000); test('a', () => {}); test.run();`, {
      exitMs: 0,
    });
    assert.match(result.failure!, /^kept running after its last test/);
    assert.is(result.failed, 1);
  }));

test('a throw after the last test fails the file although every test passed', () =>
  withFixtures(async ({ run }) => {
    const result = await run(
      `process.once('beforeExit', () => { throw new Error('late'); }); test('a', () => {}); test.run();`,
    );
    assert.match(result.failure!, /exit code \d+ although every test passed/);
    assert.is(result.failed, 1);
    assert.is(result.passed, 1);
  }));

test('a file that ends itself with exit code 0 before its tests ran fails', () =>
  withFixtures(async ({ run }) => {
    const result = await run(`test('a', () => { process.exit(0); }); test.run();`);
    assert.match(result.failure!, /printed no summary/);
  }));

test('a hanging child process is killed with its group at the limit', () =>
  withFixtures(async ({ directory, run }) => {
    const pidFile = join(directory, 'pid');
    const source = `import { spawn } from 'node:child_process';
       const child = spawn('sleep', ['600'], { stdio: 'inherit' });
       fs.writeFileSync(${JSON.stringify(pidFile)}, String(child.pid));
       test('a', () => new Promise(() => {})); test.run();`;
    // On a busy machine the limit may come before the child has started.
    for (let seconds = 1; !existsSync(pidFile); seconds *= 2) {
      assert.is(
        (await run(source, { limitMs: seconds * 1_000 })).failure,
        `did not end within ${seconds} s`,
      );
    }
    assert.not(processIsAlive(Number(readFileSync(pidFile, 'utf8'))));
  }));

test('a process left behind fails the file and is killed, also when it hides in a session of its own', () =>
  withFixtures(async ({ directory, run }) => {
    const pidFile = join(directory, 'pid');
    const result = await run(
      `import { spawn } from 'node:child_process';
       const child = spawn('sleep', ['600'], { stdio: 'inherit', detached: true });
       child.unref();
       fs.writeFileSync(${JSON.stringify(pidFile)}, String(child.pid));
       test('a', () => {}); test.run();`,
      { leftoversMs: 0 },
    );
    assert.is(result.failure, 'left 1 process(es) running');
    assert.not(processIsAlive(Number(readFileSync(pidFile, 'utf8'))));
  }));

test('a file that skips its tests says how many and why', () =>
  withFixtures(async ({ run }) => {
    const result = await run(`console.log('SKIPPED 3 (tmux is not installed)'); test.run();`);
    assert.is(result.failure, undefined);
    assert.equal(result.skips, [{ count: 3, reason: 'tmux is not installed' }]);
  }));

test('test.only counts what it leaves out as skipped', () =>
  withFixtures(async ({ run }) => {
    const result = await run(`test('a', () => {}); test.only('b', () => {}); test.run();`);
    assert.equal(result.skips, [{ count: 1, reason: 'test.skip or test.only' }]);
  }));

testUnless(lacksLinux('/proc'))(
  'in a shared process, a leftover process is blamed on the file that started it',
  () =>
    withFixtures(async ({ directory }) => {
      // The file waits for the child's output, because Linux shows no environment during an exec.
      const leak = `
        import { spawn } from 'node:child_process';
        import { once } from 'node:events';
        const code = 'console.log(); setInterval(() => {}, 1_000)';
        const child = spawn(process.execPath, ['-e', code], { stdio: ['ignore', 'pipe', 'ignore'] });
        await once(child.stdout, 'data');
        child.stdout.destroy();
        child.unref();`;
      const programs = ['', leak, ''].map((source, index) => {
        const program = join(directory, `${index}.test.js`);
        writeFileSync(
          program,
          `import { test } from 'uvu'; ${source} test('a', () => {}); test.run();`,
        );
        return program;
      });
      const results = await runTestFiles(programs, { limitMs: patienceMs, leftoversMs: 0 });
      assert.equal(
        results.map(({ failure }) => failure),
        [undefined, 'left 1 process(es) running'],
      );
    }),
);

test('a file that was not built fails', () =>
  withFixtures(async ({ directory }) => {
    const result = await runTestFile(join(directory, 'absent.test.js'), { limitMs: 1_000 });
    assert.match(result.failure!, /is missing/);
    assert.is(result.failed, 1);
  }));

test('a server that a test starts as another user gets through to a directory of its own', () =>
  withFixtures(async ({ run }) => {
    const mode = "fs.statSync(process.env.TMPDIR + '/..').mode & 0o777";
    const result = await run(
      `test('a', () => { if ((${mode}) !== 0o711) throw new Error('closed'); }); test.run();`,
    );
    assert.is(result.failure, undefined);
  }));

test('a test file has a home and a temporary directory of its own and none of the settings of the user', async () => {
  process.env.CHASQUI_URL = 'http://127.0.0.1:1';
  try {
    await withFixtures(async ({ directory, run }) => {
      const file = join(directory, 'environment');
      const result = await run(
        `fs.writeFileSync(${JSON.stringify(file)}, JSON.stringify(process.env)); test('a', () => {}); test.run();`,
      );
      assert.is(result.failure, undefined);
      const env = JSON.parse(readFileSync(file, 'utf8')) as Record<string, string>;
      assert.is(env.CHASQUI_URL, undefined);
      assert.is(env.NODE_ENV, undefined);
      assert.is.not(env.HOME, process.env.HOME);
      assert.is.not(env.TMPDIR, process.env.TMPDIR);
    });
  } finally {
    delete process.env.CHASQUI_URL;
  }
});

test.run();
