/**
 * A fake systemctl for the machine in the folder `MACHINE`. It runs one service from its unit file,
 * as the current user and without sandboxing. `PROGRAM` replaces /opt/chasqui.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { processIsAlive } from '../rig/process-is-alive.ts';
import { waitUntil } from '../rig/wait-until.ts';
import { runnerVariables } from '../runner/leftover-processes.ts';
import { readUnit } from './read-unit.ts';
import { runOfService, type ServiceRun } from './service-run.ts';

const { MACHINE: machine = '', PROGRAM: program = '', PATH } = process.env;
const runtime = join(machine, 'run');
const unitFile = join(runtime, 'unit');
const pidFile = join(runtime, 'chasqui.pid');
const credentials = join(runtime, 'credentials');

function service(): ServiceRun {
  const text = readFileSync(readFileSync(unitFile, 'utf8'), 'utf8')
    .replaceAll('/opt/chasqui', program)
    .replaceAll('/etc/chasqui', join(machine, 'etc/chasqui'));
  return runOfService(readUnit(text), { state: join(machine, 'var/lib'), credentials }, (path) =>
    readFileSync(path, 'utf8'),
  );
}

function runningPid(): number | undefined {
  const pid = existsSync(pidFile) ? Number(readFileSync(pidFile, 'utf8')) : undefined;
  return pid !== undefined && processIsAlive(pid) ? pid : undefined;
}

async function start(): Promise<void> {
  if (runningPid() !== undefined) {
    return;
  }
  const run = service();
  for (const folder of [credentials, ...run.state]) {
    mkdirSync(folder, { recursive: true });
  }
  for (const { name, source } of run.credentials) {
    copyFileSync(source, join(credentials, name));
  }
  const log = openSync(join(runtime, 'chasqui.log'), 'a');
  const [command, ...args] = run.command as [string, ...string[]];
  const env = { PATH, ...runnerVariables, ...run.env };
  const child = spawn(command, args, { env, cwd: runtime, stdio: ['ignore', log, log] });
  await once(child, 'spawn');
  writeFileSync(pidFile, `${child.pid}\n`);
  child.unref();
}

async function stop(): Promise<void> {
  const pid = runningPid();
  if (pid === undefined) {
    return;
  }
  process.kill(pid, 'SIGTERM');
  await waitUntil('the service has ended at SIGTERM', () => !processIsAlive(pid), {
    deadlineMs: service().stopMs,
  });
  rmSync(pidFile);
}

async function main(words: readonly string[]): Promise<void> {
  const [unit] = words.slice(-1);
  switch (words.slice(0, -1).join(' ')) {
    case 'enable --now':
      readUnit(readFileSync(unit!, 'utf8'));
      writeFileSync(unitFile, unit!);
      return start();
    case 'start':
      return start();
    case 'stop':
      return stop();
    case 'restart':
      await stop();
      return start();
    default:
      throw new Error(`the stand-in for systemctl knows no: ${words.join(' ')}`);
  }
}

await main(process.argv.slice(2));
