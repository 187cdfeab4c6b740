import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { manifest, runProgram, writeFile } from './packaging-steps.ts';

const settingsFile = '/etc/chasqui/chasqui.env';
const readTemplate = (name: string) => readFileSync(`deploy/release/debian/${name}`, 'utf8');

/** Packs the broker's directory as /opt/chasqui, with the command, the service and its settings. */
export async function packDebian(
  directory: string,
  arch: 'x64' | 'arm64',
  file: string,
): Promise<void> {
  const root = join(dirname(directory), 'debian');
  process.umask(0o022);
  mkdirSync(join(root, 'opt'), { recursive: true });
  await runProgram('cp', '-R', '-P', '-p', directory, join(root, 'opt'));
  // The package depends on the system's libraries.
  rmSync(join(root, 'opt/chasqui/lib'), { recursive: true });
  mkdirSync(join(root, 'usr/bin'), { recursive: true });
  symlinkSync('/opt/chasqui/chasqui', join(root, 'usr/bin/chasqui'));
  writeFile(join(root, 'usr/lib/systemd/system/chasqui.service'), packageUnit());
  // Only root reads the settings, because the address of a store may contain a password.
  writeFile(join(root, settingsFile), readTemplate('chasqui.env'), 0o600);
  writeFile(join(root, 'DEBIAN/conffiles'), `${settingsFile}\n`);
  const fields: Record<string, string> = {
    VERSION: manifest.version.replace('-', '~'),
    ARCHITECTURE: arch === 'x64' ? 'amd64' : arch,
    // Debian's own tools read the maintainer from the same two variables.
    MAINTAINER: `${process.env.DEBFULLNAME ?? 'The Chasqui authors'} <${process.env.DEBEMAIL ?? 'chasqui@localhost'}>`,
    DATE: new Date().toUTCString().replace('GMT', '+0000'),
    SIZE: execFileSync('du', ['-sk', root], { encoding: 'utf8' }).split('\t')[0]!,
  };
  const filled = (name: string) =>
    readTemplate(name).replace(/@([A-Z]+)@/g, (_, field: string) => fields[field]!);
  writeFile(join(root, 'DEBIAN/control'), filled('control'));
  writeFile(join(root, 'usr/share/doc/chasqui/copyright'), readTemplate('copyright'));
  writeFileSync(
    join(root, 'usr/share/doc/chasqui/changelog.gz'),
    gzipSync(filled('changelog'), { level: 9 }),
  );
  for (const name of ['postinst', 'prerm', 'postrm']) {
    writeFile(join(root, 'DEBIAN', name), readTemplate(name), 0o755);
  }
  const level = process.env.DPKG_DEB_COMPRESSOR_LEVEL ?? '7';
  await runProgram('dpkg-deb', '--root-owner-group', '-Zzstd', `-z${level}`, '--build', root, file);
}

/**
 * Derives the package's unit from deploy/chasqui.service. It needs no certificates to start, and it
 * runs as a permanent user, whose group can be given files.
 */
function packageUnit(): string {
  const lines = readFileSync('deploy/chasqui.service', 'utf8').split('\n');
  const kept = lines.filter((line) => !/^#|credential|=HOME=/i.test(line));
  return kept.join('\n').replace('DynamicUser=yes', 'User=chasqui').trimStart();
}
