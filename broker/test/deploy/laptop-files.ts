import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { installScript } from '../readme/install-program.ts';
import { zookeeperJars } from '../rig/zookeeper-server.ts';

export interface LaptopFiles {
  /** The operator's clone. Its compiled code is only linked. */
  readonly clone: string;
  readonly publicKey: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Creates a laptop's home, with an ssh key and a clone that has the archives for the servers. */
export function createLaptopFiles(home: string): LaptopFiles {
  const clone = join(home, 'chasqui');
  const releases = join(clone, 'dist/release');
  for (const name of ['chasqui', 'deploy']) {
    cpSync(name, join(clone, name), { recursive: true });
  }
  mkdirSync(releases, { recursive: true });
  for (const name of ['dist/tui', 'node_modules']) {
    symlinkSync(resolve(name), join(clone, name));
  }

  buildArchive(releases);
  packZooKeeper(home, clone);

  const bin = join(home, 'bin');
  installScript(bin, 'npm', '#!/bin/sh\necho "The rig has built the archive already."\n');
  const path = [bin, clone, dirname(process.execPath), process.env.PATH].join(':');
  const env = { PATH: path, HOME: home, LANG: 'C.UTF-8' };
  return { clone, publicKey: setUpSsh(home, bin), env };
}

let builtArchive: Buffer | undefined;

/** Writes Chasqui's archive into `releases`. Only the first call of a process builds it. */
function buildArchive(releases: string): void {
  const name = `chasqui-linux-${process.arch}.tar.gz`;
  if (builtArchive !== undefined) {
    writeFileSync(join(releases, name), builtArchive);
    return;
  }

  // The script `prerelease` would compile again while other tests run.
  const release = ['run', 'release', '--ignore-scripts', '--', '--out', releases, name];
  execFileSync('npm', release, { stdio: 'pipe', encoding: 'utf8' });
  builtArchive = readFileSync(join(releases, name));
}

/** Packs the tests' ZooKeeper like a release from Apache, and gives the clone its checksum. */
function packZooKeeper(home: string, clone: string): void {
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

/** Creates a key, and returns its public file. ssh ignores `HOME`, so scripts name its settings. */
function setUpSsh(home: string, bin: string): string {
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
  return `${key}.pub`;
}
