import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { processIsAlive } from '../../../../broker/test/rig/process-is-alive.ts';
import { withTemporaryDirectory } from '../../../../broker/test/rig/temporary-directory.ts';
import { waitUntil } from '../../../../broker/test/rig/wait-until.ts';
import { NodeLog } from '../node-log.ts';
import { spawnDependentProcess } from './dependent-process.ts';

function withLog(body: (log: NodeLog) => Promise<void>): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    const log = new NodeLog(directory, 'program.log');
    await body(log).finally(() => log.close());
  });
}

test('a program writes to the log until it is stopped', () =>
  withLog(async (log) => {
    const program = await spawnDependentProcess(
      ['sh', '-c', 'echo out; echo err >&2; exec sleep 1000'],
      log,
    );
    assert.ok(processIsAlive(program.pid));
    await waitUntil('it has spoken', () => readFileSync(log.file, 'utf8') === 'out\nerr\n');
    await program.stop();
    assert.not(processIsAlive(program.pid));
    assert.ok(program.hasEnded);
  }));

test('a program that ends by itself, or is not there, is known to have ended', () =>
  withLog(async (log) => {
    for (const command of [['true'], [join('/nowhere', 'java')]]) {
      const program = await spawnDependentProcess(command, log);
      await program.ended;
      assert.ok(program.hasEnded);
      await program.stop();
    }
  }));

test('the signal that killed a program is reported', () =>
  withLog(async (log) => {
    const program = await spawnDependentProcess(['sleep', '1000'], log);
    process.kill(program.pid, 'SIGKILL');
    await program.ended;
    assert.is(program.endSignal, 'SIGKILL');
  }));

test.run();
