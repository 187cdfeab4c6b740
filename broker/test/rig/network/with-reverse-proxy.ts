import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { waitUntil } from '../wait-until.ts';
import { freePorts } from './free-ports.ts';

interface ProxyProgram {
  readonly command: string;
  /** Returns the configuration file. The proxy listens on `port` and may write to `directory`. */
  readonly settings: (port: number, directory: string) => string;
  readonly args: (file: string) => readonly string[];
}

const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];

/** nginx with these lines in its `server` block. */
export const nginx = (server: string): ProxyProgram => ({
  command: '/usr/sbin/nginx',
  settings: (port, directory) => `
    daemon off; master_process off; pid ${directory}/nginx.pid; error_log stderr;
    events {}
    http {
      access_log off;
      ${temporaryPaths.map((name) => `${name}_temp_path ${directory}/${name};`).join(' ')}
      server { listen 127.0.0.1:${port}; ${server} }
    }`,
  args: (file) => ['-e', 'stderr', '-c', file],
});

/** HAProxy with this configuration. `ADDRESS` is replaced by the listen address. */
export const haproxy = (settings: string): ProxyProgram => ({
  command: '/usr/sbin/haproxy',
  settings: (port) => `${settings.replace('ADDRESS', `127.0.0.1:${port}`)}\n`,
  args: (file) => ['-db', '-f', file],
});

/** Starts a proxy and runs `body` with its URL. */
export function withReverseProxy<T>(
  program: ProxyProgram,
  body: (url: string) => Promise<T>,
): Promise<T> {
  return withTemporaryDirectory(async (directory) => {
    const [port] = (await freePorts(1)) as [number];
    const file = join(directory, 'proxy.conf');
    writeFileSync(file, program.settings(port, directory));
    const proxy = spawn(program.command, program.args(file), {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    let said = '';
    proxy.stderr.setEncoding('utf8').on('data', (text: string) => {
      said += text;
    });
    const ended = once(proxy, 'exit');
    try {
      await waitUntil('the proxy listens', () => listens(port));
      return await body(`http://127.0.0.1:${port}`);
    } catch (error) {
      console.error(`the proxy said:\n${said}`);
      throw error;
    } finally {
      proxy.kill();
      await ended;
    }
  });
}

async function listens(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  try {
    await once(socket, 'connect');
    return true;
  } finally {
    socket.destroy();
  }
}
