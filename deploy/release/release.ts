// `npm run release`: builds the client package, an archive for each platform, the Debian packages,
// and their checksums.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { isOnPath } from '../../tui/commands/up/cluster/install-debian-packages.ts';
import { packClient } from './client-package.ts';
import { packDebian } from './debian-package.ts';
import { platforms } from './node-binaries.ts';
import { packDirectory, writeFile } from './packaging-steps.ts';
import { PlatformDirectoryBuilder } from './platform-directory-builder.ts';

interface Package {
  /** The file name. It has no version, so that the commands in the manual stay true. */
  readonly name: string;
  pack(file: string): Promise<void>;
}

function listPackages(work: string): Package[] {
  const directories = new PlatformDirectoryBuilder(work);
  const archives = platforms.map((platform) => ({
    name: `chasqui-${platform}.tar.gz`,
    pack: async (file: string) => packDirectory(await directories.of(platform), file),
  }));
  const debians = (['x64', 'arm64'] as const).map((arch) => ({
    name: `chasqui-linux-${arch}.deb`,
    pack: async (file: string) => packDebian(await directories.of(`linux-${arch}`), arch, file),
  }));
  return [
    { name: 'chasqui-client.tgz', pack: (file) => packClient(work, file) },
    ...archives,
    ...debians,
  ];
}

/**
 * Selects the packages whose names contain one of the words. Without words, selects all that this
 * machine can build.
 */
function selectPackages(all: readonly Package[], words: readonly string[]): Package[] {
  const unknown = words.find((word) => !all.some(({ name }) => name.includes(word)));
  if (unknown !== undefined) {
    throw new Error(
      `No package name contains "${unknown}". The names: ${all.map(({ name }) => name).join(', ')}.`,
    );
  }
  const selected = all.filter(
    ({ name }) => words.length === 0 || words.some((word) => name.includes(word)),
  );
  const others = selected.filter(({ name }) => !name.endsWith('.deb'));
  if (others.length === selected.length || isOnPath('dpkg-deb')) {
    return selected;
  }
  if (others.length === 0) {
    throw new Error('A .deb needs the program dpkg-deb, which is not installed.');
  }
  console.error('Skipping the .deb files: dpkg-deb is not installed.');
  return others;
}

/** Writes the checksums of all packages in `directory`, also of those from an earlier run. */
function writeChecksums(directory: string, all: readonly Package[]): void {
  const built = all.filter(({ name }) => existsSync(join(directory, name)));
  const lines = built.map(({ name }) => {
    const bytes = readFileSync(join(directory, name));
    return `${createHash('sha256').update(bytes).digest('hex')}  ${name}\n`;
  });
  writeFile(join(directory, 'SHA256SUMS'), lines.join(''));
}

async function release(work: string): Promise<void> {
  const { values, positionals } = parseArgs({
    options: { out: { type: 'string', default: 'dist/release' } },
    allowPositionals: true,
  });
  const all = listPackages(work);
  const packages = selectPackages(all, positionals);

  mkdirSync(values.out, { recursive: true });
  for (const { name, pack } of packages) {
    const file = resolve(values.out, name);
    await pack(file);
    console.log(`${file}  ${(statSync(file).size / 1e6).toFixed(1)} MB`);
  }

  writeChecksums(values.out, all);
}

const work = mkdtempSync(join(tmpdir(), 'chasqui-release-'));
process.once('exit', () => rmSync(work, { recursive: true, force: true, maxRetries: 3 }));
process.once('SIGINT', () => process.exit(130));
await release(work).catch((error: Error) => {
  console.error(`${error.message}\nusage: npm run release -- [--out DIRECTORY] [PART-OF-A-NAME …]`);
  process.exitCode = 1;
});
