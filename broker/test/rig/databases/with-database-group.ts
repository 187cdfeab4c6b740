// Three real database servers that replicate as a group: MariaDB with Galera, or MySQL with Group
// Replication.
import { execFileSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { galeraLibrary } from '../../install-system-packages.ts';
import { freePorts } from '../network/free-ports.ts';
import { slowly, waitUntil } from '../wait-until.ts';
import {
  type MysqlRig,
  mariadbPackages,
  mysqlPackages,
  withMariadb,
  withMysql,
} from './with-mysql.ts';

export const groupPackages = [...mariadbPackages, 'galera-4', ...mysqlPackages];

type Members = readonly [MysqlRig, MysqlRig, MysqlRig];

export interface DatabaseGroup {
  /** The first member is the writer at the beginning, and the second is its successor. */
  readonly members: Members;
  /** Prepares a member to be the writer, as in a planned switch. */
  promote(member: MysqlRig): Promise<void>;
  /** Takes a member out of the group. Its server and its sessions stay. */
  expel(member: MysqlRig): Promise<void>;
  /** SQL that keeps a member from applying a store's commits, until the session ends. */
  readonly lagSql: string;
  /** The reason for which a node waits on a lagging member. */
  readonly lagReason: RegExp;
  /** Resolves when the group has noticed a member's crash, as this member sees it. */
  noticesCrash(member: MysqlRig): Promise<unknown>;
}

export type WithGroup = (body: (group: DatabaseGroup) => Promise<void>) => Promise<void>;

/** Runs `body` with three servers, and kills them afterwards: a clean stop waits for the group. */
function withThree(
  withServer: (body: (server: MysqlRig) => Promise<void>, index: number) => Promise<void>,
  body: (members: Members) => Promise<void>,
  started: readonly MysqlRig[] = [],
): Promise<void> {
  if (started.length === 3) {
    return body(started as Members);
  }

  const withOthers = (server: MysqlRig) =>
    withThree(withServer, body, [...started, server]).finally(() => server.process.stop('SIGKILL'));
  return withServer(withOthers, started.length);
}

/** Runs `body` with a Galera cluster. Each member takes writes. */
export const withGalera: WithGroup = (body) =>
  withThree(
    (use) => withMariadb(use),
    async (members) => {
      await formGalera(members);
      await body({
        members,
        lagSql: 'flush tables with read lock', // Backup tools do this.
        lagReason: /no response/,
        noticesCrash: (member) => waitForStatus(member, 'wsrep_cluster_size', '2'),
        promote: async () => {},
        async expel(member) {
          await member.ask('mysql', "set global wsrep_provider_options = 'gmcast.isolate=1'");
        },
      });
    },
  );

/**
 * Restarts the servers as a cluster. They get copies of one data directory, and the files that a
 * power cut of all members leaves. So no member needs a state transfer, whose scripts are in a
 * package that installs a service.
 */
async function formGalera(members: Members): Promise<void> {
  const [founder, ...others] = members;
  const addresses = (await freePorts(members.length)).map((port) => `127.0.0.1:${port}`);

  await founder.process.restart(...galeraArgs(addresses[0]!, []));
  await waitUntilSynced(founder);
  await Promise.all(members.map((member) => member.process.stop()));
  for (const { data } of others) {
    rmSync(data, { recursive: true });
    execFileSync('cp', ['-a', founder.data, data]);
  }

  const ids = members.map(() => randomUUID());
  const view = [`view_id: 3 ${ids[0]} 1`, 'bootstrap: 0', ...ids.map((id) => `member: ${id} 0`)];
  const start = async (member: MysqlRig, index: number) => {
    const lines = [`my_uuid: ${ids[index]}`, '#vwbeg', ...view, '#vwend', ''];
    writeFileSync(join(member.data, 'gvwstate.dat'), lines.join('\n'));
    await member.process.start(...galeraArgs(addresses[index]!, addresses));
    await waitUntilSynced(member);
  };
  await Promise.all(members.map(start));
}

const galeraArgs = (address: string, peers: readonly string[]) => [
  '--wsrep-on=ON',
  `--wsrep-provider=${galeraLibrary}`,
  `--wsrep-provider-options=gmcast.listen_addr=tcp://${address};gcache.size=16M`,
  `--wsrep-cluster-address=gcomm://${peers.join(',')}`,
  `--wsrep-node-address=${address}`,
  '--wsrep-sst-method=skip',
  '--binlog-format=ROW',
  '--innodb-autoinc-lock-mode=2',
];

function waitForStatus(member: MysqlRig, name: string, value: string): Promise<unknown> {
  return waitUntil(`${name} is ${value}`, async () => {
    const [row] = await member.ask('mysql', `show status like '${name}'`);
    return (row as { Value: string }).Value === value;
  });
}

const waitUntilSynced = (member: MysqlRig) =>
  waitForStatus(member, 'wsrep_local_state_comment', 'Synced');

/**
 * Runs `body` with a group in which only the primary takes writes, or in which each member does.
 */
export function withGroupReplication(mode: 'single-primary' | 'multi-primary'): WithGroup {
  const isSingle = mode === 'single-primary';
  const argsOf = (name: string, index: number) => [
    `--server-id=${index + 1}`,
    '--performance-schema=ON',
    '--report-host=127.0.0.1',
    '--gtid-mode=ON',
    '--enforce-gtid-consistency=ON',
    '--plugin-load-add=group_replication.so',
    `--group-replication-group-name=${name}`,
    '--group-replication-start-on-boot=OFF',
    '--group-replication-communication-stack=MYSQL', // The other stack listens on all addresses.
    '--group-replication-consistency=EVENTUAL', // This is the default of MySQL 8.0.
    '--group-replication-member-expel-timeout=0',
    `--group-replication-member-weight=${90 - index}`,
    `--group-replication-single-primary-mode=${isSingle ? 'ON' : 'OFF'}`,
  ];

  return (body) => {
    const name = randomUUID();
    return withThree(
      (use, index) => withMysql(use, argsOf(name, index)),
      async (members) => {
        for (const [index, member] of members.entries()) {
          await joinGroup(member, members[0]);
          await waitForMembers(member, index + 1);
        }

        await body({
          members,
          lagSql: 'lock tables log_segments read',
          lagReason: isSingle ? /is read-only/ : /no response/,
          noticesCrash: (member) => waitForMembers(member, 2),
          async promote(member) {
            if (isSingle) {
              await member.ask('mysql', 'select group_replication_set_as_primary(@@server_uuid)');
            }
          },
          async expel(member) {
            await member.ask('mysql', 'stop group_replication');
          },
        });
      },
    );
  };
}

async function joinGroup(member: MysqlRig, founder: MysqlRig): Promise<void> {
  const statements = [
    'reset binary logs and gtids',
    `set global group_replication_local_address = '127.0.0.1:${member.port}'`,
    `set global group_replication_group_seeds = '127.0.0.1:${founder.port}'`,
    `set global group_replication_bootstrap_group = ${member === founder}`,
    "start group_replication user = 'root', password = ''",
    'set global group_replication_bootstrap_group = false',
  ];
  await member.ask('mysql', statements.join(';'));
}

/** Waits until a member's group has this many members, all of them online. */
function waitForMembers(member: MysqlRig, count: number): Promise<unknown> {
  const sql = `select 1 from performance_schema.replication_group_members
    having count(*) = ${count} and sum(member_state = 'ONLINE') = ${count}`;
  const hasThem = async () => (await member.ask('mysql', sql))[0];
  return waitUntil(`the group has ${count} members`, hasThem, slowly);
}
