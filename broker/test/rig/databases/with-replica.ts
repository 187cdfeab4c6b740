import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { startOnFreePort } from '../network/start-on-free-port.ts';
import { type FaultProxy, withProxy } from '../network/with-proxy.ts';
import { waitUntil } from '../wait-until.ts';
import type { DatabaseRig } from './database-nodes.ts';
import { type MysqlRig, withMariadb } from './with-mysql.ts';
import { PostgresRig, withPostgres } from './with-postgres.ts';

/** A commit that waits for the replica. Each attempt has a new `id`. */
export interface WaitingCommit {
  readonly id: unknown;
  readonly session: number;
}

/** A database server that confirms a commit only when its replica has it. */
export interface Replicated {
  readonly primary: DatabaseRig;
  readonly replica: DatabaseRig;
  /** The replica's connection to the primary. */
  readonly link: FaultProxy;
  waitingCommits(): Promise<WaitingCommit[]>;
  /** Crashes the primary, and promotes the replica. */
  failOver(): Promise<void>;
}

type Body = (servers: Replicated) => Promise<void>;

/** Runs `body` with PostgreSQL and a synchronous streaming replica. */
export const withPostgresReplica = (body: Body) =>
  withPostgres((primary) =>
    withProxy(`http://127.0.0.1:${primary.port}`, async (link) => {
      const data = `${primary.data}.replica`;
      await primary.process.stop();
      execFileSync('cp', ['-a', primary.data, data]);
      writeFileSync(join(data, 'standby.signal'), '');
      await primary.process.start('-c', 'synchronous_standby_names=*');

      const source = `primary_conninfo=${primary.url('postgres', new URL(link.address).host)}`;
      const replica = await startOnFreePort((port) => new PostgresRig(data, port, ['-c', source]));
      const waiting = `select query_start::text as id, pid as session from pg_stat_activity
        where wait_event = 'SyncRep'`;
      await body({
        primary,
        replica,
        link,
        waitingCommits: async () => (await primary.ask('postgres', waiting)) as never,
        async failOver() {
          await primary.process.stop('SIGQUIT');
          link.cutAll();
          await replica.ask('postgres', 'select pg_promote()');
        },
      }).finally(() => replica.process.stop());
    }),
  );

/** Runs `body` with MariaDB and a semi-synchronous replica. The primary never stops waiting. */
export function withMariadbReplica(waitPoint: 'AFTER_COMMIT' | 'AFTER_SYNC', body: Body) {
  const ofPrimary = [
    '--server-id=1',
    '--log-bin=binlog',
    '--sync-binlog=1',
    '--rpl-semi-sync-master-timeout=86400000',
    `--rpl-semi-sync-master-wait-point=${waitPoint}`,
  ];
  const ofReplica = ['--server-id=2', '--read-only', '--rpl-semi-sync-slave-enabled'];
  const withBoth = (primary: MysqlRig, replica: MysqlRig) =>
    withProxy(`http://127.0.0.1:${primary.port}`, async (link) => {
      // A clean stop would wait for the replica.
      await body(await replicate(primary, replica, link)).finally(() =>
        primary.process.stop('SIGKILL'),
      );
    });
  return withMariadb(
    (primary) => withMariadb((replica) => withBoth(primary, replica), ofReplica),
    ofPrimary,
  );
}

async function replicate(
  primary: MysqlRig,
  replica: MysqlRig,
  link: FaultProxy,
): Promise<Replicated> {
  const firstRow = async (server: MysqlRig, sql: string) =>
    (await server.ask('mysql', sql))[0] as Record<string, unknown>;

  const source = `master_host = '127.0.0.1', master_port = ${new URL(link.address).port}`;
  await primary.ask('mysql', 'reset master; set global rpl_semi_sync_master_enabled = 1');
  await replica.ask('mysql', `change master to ${source}, master_user = 'root'; start slave`);
  await waitUntil('the replica is connected', async () => {
    const clients = await firstRow(primary, "show status like 'Rpl_semi_sync_master_clients'");
    return clients.Value === '1';
  });

  const waiting = `select query_id as id, id as session from information_schema.processlist
    where state like 'Waiting for semi-sync ACK%'`;
  return {
    primary,
    replica,
    link,
    waitingCommits: async () => (await primary.ask('mysql', waiting)) as WaitingCommit[],
    async failOver() {
      await primary.process.stop('SIGKILL');
      link.cutAll();
      await waitUntil('the replica has applied its log', async () => {
        const status = await firstRow(replica, 'show slave status');
        return status.Exec_Master_Log_Pos === status.Read_Master_Log_Pos;
      });
      await replica.ask('mysql', 'stop slave');
      await replica.setReadOnly(false);
    },
  };
}
