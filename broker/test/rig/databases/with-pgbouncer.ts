import { chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { startOnFreePort } from '../network/start-on-free-port.ts';
import { withTemporaryDirectory } from '../temporary-directory.ts';
import { DatabaseProcess, serverUser } from './database-process.ts';
import type { PostgresRig } from './with-postgres.ts';

export const pgbouncerPackages = ['pgbouncer'] as const;

interface Pooler {
  /** Host as written in a URL. */
  readonly host: string;
  readonly process: DatabaseProcess;
}

/** Runs `body` with PgBouncer on loopback, in front of the test's server. */
export function withPgbouncer(
  server: PostgresRig,
  mode: 'session' | 'transaction',
  body: (host: string) => Promise<void>,
): Promise<void> {
  return withTemporaryDirectory(async (directory) => {
    if (serverUser.uid !== undefined) {
      chownSync(directory, serverUser.uid, serverUser.gid);
    }
    const { username, password } = new URL(server.url('postgres'));
    writeFileSync(join(directory, 'users'), `"${username}" "${decodeURIComponent(password)}"\n`);
    const start = (port: number): Pooler => {
      const settings = join(directory, `${port}.ini`);
      const lines = [
        '[databases]',
        `* = host=127.0.0.1 port=${server.port}`,
        '[pgbouncer]',
        'listen_addr = 127.0.0.1',
        `listen_port = ${port}`,
        'unix_socket_dir =',
        `pool_mode = ${mode}`,
        'auth_type = plain',
        `auth_file = ${join(directory, 'users')}`,
      ];
      writeFileSync(settings, `${lines.join('\n')}\n`);
      const host = `127.0.0.1:${port}`;
      const greet = async () => {
        const client = new pg.Client({ connectionString: server.url('postgres', host) });
        client.on('error', () => {});
        await client.connect();
        await client.end();
      };
      return { host, process: new DatabaseProcess(['/usr/sbin/pgbouncer', settings], greet) };
    };
    const pooler = await startOnFreePort(start);
    try {
      await body(pooler.host);
    } finally {
      await pooler.process.stop();
    }
  });
}
