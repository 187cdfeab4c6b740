// Reports the age of the last backup. Another machine may make the backups, or write them into any
// directory. So each backup leaves its location and time on the servers.
import { hostname } from 'node:os';
import { dirname, resolve } from 'node:path';
import { relativeText } from '../../../tui/text/number-text.ts';
import type { ServerCluster } from '../inspect-cluster.ts';
import type { Server } from '../inspect-server.ts';
import { base64 } from '../remote-shell.ts';
import { listSets } from './backup-directory.ts';
import { type BackupSet, defaultDirectory } from './backup-set.ts';

const recordPath = '/var/lib/chasqui-last-backup.json';

type Described = Pick<BackupSet, 'path' | 'begunAt' | 'cluster' | 'partial'>;

export interface BackupRecord extends Described {
  /** The machine that has the set. */
  readonly host: string;
}

/** Names a set and its age, for the end of a sentence. */
export function describeSet({ path, begunAt, partial }: Described): string {
  const gap = partial === undefined ? '' : `, without ${partial.missing.join(', ')}`;
  return `${path}, made ${relativeText(begunAt, Date.now())}${gap}`;
}

export async function recordBackup({ remote }: Server, set: BackupSet): Promise<void> {
  const { begunAt, cluster, partial } = set;
  const record = { host: hostname(), path: resolve(set.path), begunAt, cluster, partial };
  await remote.step('put_file', recordPath, '600', base64(JSON.stringify(record)), '');
}

export function lastBackupText({ servers }: ServerCluster): string {
  const records = servers.flatMap(({ lastBackup }) => readRecord(lastBackup) ?? []);
  const sets = [...listSets(defaultDirectory), ...records.flatMap(setsBehind)];

  const [last] = sets
    .filter(({ cluster }) => servers.some(({ clusterId }) => clusterId === cluster))
    .sort((one, other) => Date.parse(other.begunAt) - Date.parse(one.begunAt));
  return last === undefined
    ? 'No backup of these servers was found. The command backup makes one.'
    : `The last backup is ${describeSet(last)}.`;
}

/** The sets that a record leads to. On this machine, only those that still exist count. */
function setsBehind(record: BackupRecord): Described[] {
  const { host, path } = record;
  return host === hostname() ? listSets(dirname(path)) : [{ ...record, path: `${host}:${path}` }];
}

function readRecord(json: string | undefined): BackupRecord | undefined {
  try {
    return JSON.parse(json ?? '');
  } catch {
    return undefined;
  }
}
