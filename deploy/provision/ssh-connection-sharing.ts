// The options that make all calls to a server share one ssh connection. Firewalls often limit
// logins, and a restore has over a hundred calls.
//
// An option on the command line overrides the user's ssh settings. So each is given only if the
// user has not set it.
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The usual temporary directory may have too long a name for a socket. */
const socketPrefix = '/tmp/chasqui-ssh-';
/** How long an unused connection stays open. It outlives the script only if that is killed. */
const idleTime = '30m';

const optionsByLogin = new Map<string, readonly string[]>();
/** Login → the socket of the connection that this run has opened. */
const sockets = new Map<string, string>();
const runningCalls = new Set<ChildProcessWithoutNullStreams>();

/** The options of ssh and scp for a login such as `USER@ADDRESS`. */
export function sshOptionsFor(login: string): readonly string[] {
  if (!optionsByLogin.has(login)) {
    const settings = readUserSettings(login);
    const options = [...timeoutsFor(settings), ...sharingFor(login, settings)];
    optionsByLogin.set(
      login,
      options.flatMap((option) => ['-o', option]),
    );
  }
  return optionsByLogin.get(login)!;
}

/** Starts a command on a server. `closeConnections` ends its ssh. */
export function spawnSsh(login: string, command: string): ChildProcessWithoutNullStreams {
  const call = spawn('ssh', [...sshOptionsFor(login), login, command]);
  runningCalls.add(call);
  return call.once('close', () => runningCalls.delete(call));
}

/** Closes the connections that this run has opened. */
export function closeConnections(): void {
  // A call that is still starting would log in anew, and run its command after this script's end.
  for (const call of runningCalls) {
    call.kill('SIGKILL');
  }

  for (const [login, socket] of sockets) {
    runSsh('-o', `ControlPath=${socket}`, '-O', 'exit', login);
    rmSync(dirname(socket), { recursive: true, force: true });
  }
  sockets.clear();
}

/** The settings that ssh would use, by their names in lower case. */
type Settings = ReadonlyMap<string, string>;

const runSsh = (...args: readonly string[]) =>
  spawnSync('ssh', args, { stdio: ['ignore', 'pipe', 'ignore'], encoding: 'utf8' });

function readUserSettings(login: string): Settings {
  const lines = (runSsh('-G', login).stdout ?? '').matchAll(/^(\w+) (.+)$/gm);
  return new Map([...lines].map(([, name, value]) => [name!, value!]));
}

function timeoutsFor(settings: Settings): string[] {
  const timeouts: string[] = [];
  if ((settings.get('connecttimeout') ?? 'none') === 'none') {
    timeouts.push('ConnectTimeout=20');
  }

  // Debian's ssh has the default 300 in batch mode.
  const defaults = settings.get('batchmode') === 'yes' ? ['0', '300'] : ['0'];
  if (defaults.includes(settings.get('serveraliveinterval') ?? '0')) {
    timeouts.push('ServerAliveInterval=15');
  }
  return timeouts;
}

function sharingFor(login: string, settings: Settings): string[] {
  if (isSharedByUser(login, settings)) {
    return [];
  }

  try {
    sockets.set(login, join(mkdtempSync(socketPrefix), 'socket'));
  } catch {
    // The disk is full or read-only. Separate logins work too.
    return [];
  }
  return ['ControlMaster=auto', `ControlPath=${sockets.get(login)}`, `ControlPersist=${idleTime}`];
}

/** Whether the user's settings keep a shared connection open, or the user has opened one. */
function isSharedByUser(login: string, settings: Settings): boolean {
  if (!settings.has('controlpath')) {
    return false;
  }

  const staysOpen =
    settings.get('controlmaster')?.startsWith('auto') && settings.get('controlpersist') !== 'no';
  return staysOpen || runSsh('-O', 'check', login).status === 0;
}
