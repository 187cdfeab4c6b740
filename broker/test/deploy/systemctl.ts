/**
 * A fake systemctl for the machine in the directory `MACHINE`. It runs one service from its unit
 * file, as the current user and without sandboxing. `PROGRAM` replaces /opt/chasqui.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runnerVariables } from '../runner/leftover-processes.ts';
import { readUnit } from './read-unit.ts';
import { runOfService, type ServiceRun } from './service-run.ts';

const { MACHINE: machine = '', PROGRAM: program = '', PATH } = process.env;
const runtime = join(machine, 'run');
const pidFile = join(runtime, 'chasqui.pid');
const credentials = join(runtime, 'credentials');

function service(unitFile: string): ServiceRun {
  const text = readFileSync(unitFile, 'utf8')
    .replaceAll('/opt/chasqui', program)
    .replaceAll('/etc/chasqui', join(machine, 'etc/chasqui'));
  return runOfService(readUnit(text), { state: join(machine, 'var/lib'), credentials }, (path) =>
    readFileSync(path, 'utf8'),
  );
}

async function start(run: ServiceRun): Promise<void> {
  for (const directory of [credentials, ...run.state]) {
    mkdirSync(directory, { recursive: true });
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

const [verb, option, unitFile] = process.argv.slice(2);
if (`${verb} ${option}` !== 'enable --now') {
  throw new Error(`the stand-in for systemctl knows no: ${verb} ${option}`);
}
await start(service(unitFile!));
