import { PreflightError } from './errors.ts';
import { isTooOld } from './release-versions.ts';
import { RemoteCommandError, RemoteShell } from './remote-shell.ts';
import type { ListedServer } from './server-list.ts';
import { settingIn } from './settings-file.ts';

/** A release of Chasqui in a directory of a server. */
export interface Release {
  readonly version: string;
  /** The checksum of its archive. Undefined if it was unpacked by hand. */
  readonly checksum: string | undefined;
}

/** A node's certificate, and the CA file with which it verifies other nodes. */
interface NodeTlsFiles {
  readonly certificate: Buffer | undefined;
  readonly ca: Buffer | undefined;
}

/** A listed server, with the facts that it had when the command began. */
export interface Server extends ListedServer {
  readonly remote: RemoteShell;
  readonly processor: string;
  /** The private address. */
  readonly host: string;
  /** The server's own time, in ms since 1970. */
  readonly now: number;
  /** The installed Debian packages, among those that matter here. */
  readonly packages: readonly string[];
  /** Whether the node has no data, the data of a single node, or that of a cluster's member. */
  readonly data: 'none' | 'single' | 'member';
  /** The id of the cluster that the node served last. A single node has one too. */
  readonly clusterId: string | undefined;
  /** The record of the last backup, as JSON. */
  readonly lastBackup: string | undefined;
  /** Whether the command restore has begun here, and keeps the node from starting. */
  readonly isRestoreUnfinished: boolean;

  /** The free space for releases. */
  readonly freeBytes: number;
  readonly release: Release | undefined;
  /** The release that an upgrade has replaced, until the upgrade is final. */
  readonly oldRelease: Release | undefined;
  /** A release that is unpacked, but not installed. */
  readonly stagedRelease: Release | undefined;
  /** Whether the installed release is older than `oldestRelease`, or names no version. */
  readonly isReleaseTooOld: boolean;

  /** The text of chasqui.env, with `passwordPlaceholder` for MariaDB's password. */
  readonly settings: string | undefined;
  /** Whether the script has a record of writing these settings. */
  readonly areSettingsRecorded: boolean;
  /** The settings from before an upgrade, until the upgrade is final. */
  readonly oldSettings: string | undefined;
  /** The feature level at the start of that upgrade. */
  readonly oldLevel: number | undefined;

  /** The SHA-256 checksums of the files that the script installs, by path. */
  readonly checksums: ReadonlyMap<string, string>;
  readonly installed: NodeTlsFiles;
  /** The copies that the running node has. They are undefined while it does not run. */
  readonly loaded: NodeTlsFiles;
  readonly isRunning: boolean;
  readonly isReady: boolean;
  /** The services whose files have changed since they started. */
  readonly changedServices: readonly string[];

  readonly hasZooKeeper: boolean;
  readonly hasZooKeeperData: boolean;
  readonly zooKeeperId: string | undefined;
}

/** A listed server that ssh cannot log in to. */
export interface UnreachableServer extends ListedServer {
  /** The error of ssh. */
  readonly reason: string;
}

/** Stands for the password of a server's own MariaDB. Only the server knows the password. */
export const passwordPlaceholder = '{mariadb.password}';

export const sshCheckCommand = ({ login }: ListedServer): string => `ssh ${login} sudo -n true`;

/** Reads the facts of a server, and changes nothing there. @throws PreflightError */
export async function inspect(
  listed: ListedServer,
  signal?: AbortSignal,
): Promise<Server | UnreachableServer> {
  const remote = new RemoteShell(listed, signal);
  try {
    const report = await remote.step('inspect', listed.privateAddress ?? '');
    return { ...listed, remote, ...readFacts(report) };
  } catch (error) {
    if (!(error instanceof RemoteCommandError)) {
      throw error;
    }
    if (error.isUnreachable) {
      return { ...listed, reason: error.reason };
    }
    throw new PreflightError(
      `${error.reason}\ncannot use ${listed.login}. It must be Debian or Ubuntu, and this must work: ${sshCheckCommand(listed)}`,
    );
  }
}

/** Reads the output of server/inspect.sh: a name and a value in Base64 on each line. */
function readFacts(report: string): Omit<Server, keyof ListedServer | 'remote'> {
  const lines = [...report.matchAll(/^([\w-]+)=(.+)$/gm)];
  const facts = new Map(lines.map(([, name, value]) => [name!, Buffer.from(value!, 'base64')]));

  const file = (name: string) => facts.get(name)?.toString();
  const word = (name: string) => file(name)?.trim();
  const words = (name: string) => file(name)?.match(/\S+/g) ?? [];
  const release = (name: string): Release | undefined => {
    const version = /"version": *"([^"]+)"/.exec(file(`${name}-manifest`) ?? '')?.[1];
    return version === undefined ? undefined : { version, checksum: word(`${name}-checksum`) };
  };

  const installed = release('installed');
  const checksums = [...(file('checksums') ?? '').matchAll(/^(\w+) +(.+)$/gm)];
  const settings = file('settings');
  const isMember = settingIn(settings, 'COORDINATOR')?.startsWith('zookeeper:');
  const dataKind = isMember && !facts.has('first-node') ? 'member' : 'single';

  return {
    processor: word('processor')?.replace('amd64', 'x64') ?? '',
    host: / inet ([\d.]+)/.exec(file('addresses') ?? '')?.[1] ?? '',
    now: Number(word('seconds')) * 1000,
    packages: words('packages'),
    data: facts.has('data') ? dataKind : 'none',
    clusterId: /"cluster": *"([^"]+)"/.exec(file('store-file') ?? '')?.[1],
    lastBackup: file('last-backup'),
    isRestoreUnfinished: facts.has('unfinished-restore'),

    freeBytes: Number(words('free-bytes').at(-1)),
    release: installed,
    oldRelease: release('old'),
    stagedRelease: release('staged'),
    isReleaseTooOld: installed ? isTooOld(installed.version) : facts.has('program'),

    settings,
    areSettingsRecorded: facts.has('settings-recorded'),
    oldSettings: file('old-settings'),
    oldLevel: facts.has('old-level') ? Number(word('old-level')) : undefined,

    checksums: new Map(checksums.map(([, checksum, path]) => [path!, checksum!])),
    installed: { certificate: facts.get('certificate'), ca: facts.get('ca') },
    loaded: { certificate: facts.get('loaded-certificate'), ca: facts.get('loaded-ca') },
    isRunning: facts.has('running'),
    isReady: facts.has('ready'),
    changedServices: ['chasqui', 'zookeeper'].filter((name) => facts.has(`${name}-changed`)),

    hasZooKeeper: facts.has('zookeeper'),
    hasZooKeeperData: facts.has('zookeeper-data'),
    zooKeeperId: word('myid'),
  };
}
