// A hosting platform for tests: instances with a read-only root, behind a proxy that ends TLS.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { createServer } from 'node:tls';
import type { CertificateFiles } from '../../admin/dev-certificates.ts';
import { freePorts } from '../rig/network/free-ports.ts';
import { slowly, waitUntil } from '../rig/wait-until.ts';
import { runnerVariables } from '../runner/leftover-processes.ts';

/**
 * Shell code for a new mount namespace. It puts the program into /opt, gives /tmp a new empty disk,
 * and makes the rest read-only.
 */
const prepareRoot = `
  set -e
  mount --bind -o ro . /opt
  cd /opt
  mount -t tmpfs tmpfs /tmp
  mount -o remount,bind,ro /
  test ! -w / -a ! -w /opt -a ! -w "$HOME"`;

/** A reason to skip the tests that need a mount namespace. */
export const missingMounts = (): string | undefined =>
  spawnSync('unshare', ['--mount', 'true']).status === 0 ? undefined : 'needs root for mounts';

export interface Instance extends AsyncDisposable {
  readonly port: number;
  output(): string;
  /** The HTTP status of a path, or undefined if nothing listens. */
  statusOf(path: string): Promise<number | undefined>;
  /** Sends SIGTERM, and returns the exit code. */
  stop(): Promise<number | null>;
}

/** Runs a start command with these variables and a `PORT`, and waits until `/healthz` passes. */
export async function startInstance(
  command: string,
  variables: Readonly<Record<string, string>>,
): Promise<Instance> {
  const [port] = (await freePorts(1)) as [number];
  const env = { ...runnerVariables, ...variables, PORT: `${port}`, HOME: '/var' };
  const child = spawn('unshare', ['--mount', 'sh', '-c', `${prepareRoot}\n${command}`], {
    env: { ...env, PATH: `/opt:${process.env.PATH}` },
  });
  const ended = once(child, 'close');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (text) => {
      output += text;
    });
  }

  const statusOf = async (path: string) =>
    (await fetch(`http://127.0.0.1:${port}${path}`).catch(() => undefined))?.status;
  const end = async (signal: NodeJS.Signals) => {
    child.kill(signal);
    await ended;
    return child.exitCode;
  };

  const isDecided = async () => child.exitCode !== null || (await statusOf('/healthz')) === 200;
  await waitUntil('it is healthy or has ended', isDecided, slowly);
  if (child.exitCode !== null) {
    throw new Error(`The instance has ended:\n${output}`);
  }
  return {
    port,
    statusOf,
    output: () => output,
    stop: () => end('SIGTERM'),
    [Symbol.asyncDispose]: async () => void (await end('SIGKILL')),
  };
}

/** Starts a proxy that ends TLS. New connections go to the instance that `routeTo` named last. */
export async function startProxy({ cert, key }: CertificateFiles) {
  const sockets = new Set<Socket>();
  let target = 0;
  const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) }, (client) => {
    const instance = connect(target, '127.0.0.1');
    sockets.add(client);
    client.pipe(instance).pipe(client);
    client.on('error', () => {}).on('close', () => instance.destroy());
    instance.on('error', () => client.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  return {
    url: `https://localhost:${(server.address() as AddressInfo).port}`,
    routeTo({ port }: Instance): void {
      target = port;
    },
    [Symbol.dispose](): void {
      server.close();
      for (const socket of sockets) {
        socket.destroy();
      }
    },
  };
}
