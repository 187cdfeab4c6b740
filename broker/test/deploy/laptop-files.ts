import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { installScript } from '../readme/install-program.ts';
import { zookeeperJars } from '../rig/cluster/zookeeper-server.ts';

export interface LaptopFiles {
  /** The operator's clone. Its compiled code is only linked. */
  readonly clone: string;
  readonly publicKey: string;
  readonly sshConfig: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Chasqui's archive as Debian builds it, or without GCC's libraries, as macOS and Fedora do. */
export type ArchiveKind = 'complete' | 'without libraries';

export const archiveName = `chasqui-linux-${process.arch}.tar.gz`;

const copiedPaths = ['chasqui', 'package.json', 'deploy'];
const linkedPaths = ['dist/deploy', 'dist/tui', 'node_modules'];

/** Creates a laptop's home, with an ssh key and a clone that has the archives for the servers. */
export function createLaptopFiles(home: string, archive: ArchiveKind): LaptopFiles {
  const clone = join(home, 'chasqui');
  const releases = join(clone, 'dist/release');
  for (const path of copiedPaths) {
    cpSync(path, join(clone, path), { recursive: true });
  }
  mkdirSync(releases, { recursive: true });
  for (const path of linkedPaths) {
    symlinkSync(resolve(path), join(clone, path));
  }

  buildArchive(home, releases, archive);
  packZooKeeper(home, clone);

  const bin = join(home, 'bin');
  installScript(bin, 'npm', '#!/bin/sh\necho "The rig has built the archive already."\n');
  const path = [bin, clone, dirname(process.execPath), process.env.PATH].join(':');
  const env = { PATH: path, HOME: home, LANG: 'C.UTF-8' };
  return { clone, env, ...setUpSsh(home, bin) };
}

const builtArchives = new Map<ArchiveKind, Buffer>();

/** Writes Chasqui's archive into `releases`. A process builds each kind only once. */
function buildArchive(home: string, releases: string, kind: ArchiveKind): void {
  const built = builtArchives.get(kind);
  if (built !== undefined) {
    writeFileSync(join(releases, archiveName), built);
    return;
  }

  const standIns = join(home, 'build-bin');
  if (kind === 'without libraries') {
    installScript(standIns, 'dpkg-query', '#!/bin/sh\nexit 127\n');
  }
  const env = { ...process.env, PATH: `${standIns}:${process.env.PATH}` };

  // The script `prerelease` would compile again while other tests run.
  const release = ['run', 'release', '--ignore-scripts', '--', '--out', releases, archiveName];
  execFileSync('npm', release, { env, stdio: 'pipe', encoding: 'utf8' });
  builtArchives.set(kind, readFileSync(join(releases, archiveName)));
}

/** Packs the tests' ZooKeeper like a release from Apache, and gives the clone its checksum. */
export function packZooKeeper(home: string, clone: string): void {
  const checksumFile = join(clone, 'deploy/provision/zookeeper.sha512');
  const name = readFileSync(checksumFile, 'utf8').trim().split('  ')[1]!;
  const archive = join(clone, 'dist/release', name);

  const lib = join(home, 'zookeeper/lib');
  mkdirSync(lib, { recursive: true });
  execFileSync('cp', [...zookeeperJars(), lib]);
  execFileSync('tar', ['-czf', archive, '-C', home, 'zookeeper']);

  const checksum = createHash('sha512').update(readFileSync(archive)).digest('hex');
  writeFileSync(checksumFile, `${checksum}  ${name}\n`);
}

/**
 * Creates a key and a settings file for ssh. Wrappers pass that file, because ssh ignores `HOME`.
 */
function setUpSsh(home: string, bin: string): Pick<LaptopFiles, 'publicKey' | 'sshConfig'> {
  const key = join(home, 'key');
  execFileSync('ssh-keygen', ['-q', '-t', 'ed25519', '-N', '', '-f', key]);

  const config = join(home, 'ssh-config');
  const settings = [
    `IdentityFile ${key}`,
    'IdentityAgent none',
    `UserKnownHostsFile ${join(home, 'known-hosts')}`,
    'StrictHostKeyChecking accept-new',
    'KexAlgorithms curve25519-sha256',
    'BatchMode yes',
    'LogLevel error',
  ];
  writeFileSync(config, settings.join('\n'));
  for (const program of ['ssh', 'scp']) {
    installScript(bin, program, `#!/bin/sh\nexec /usr/bin/${program} -F '${config}' "$@"\n`);
  }
  return { publicKey: `${key}.pub`, sshConfig: config };
}
