import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { writeFile } from './packaging-steps.ts';

/** The Debian packages with the libraries that Node needs besides the C library. */
const packageNames = ['libatomic1', 'libgcc-s1', 'libstdc++6'];

/**
 * Queries Debian's package database. The response is empty for an unknown package, and on other
 * systems.
 */
const query = (...args: string[]): string =>
  spawnSync('dpkg-query', args, { encoding: 'utf8' }).stdout ?? '';

/**
 * Finds an installed library for a processor, in the native package or in the one for cross
 * compilers.
 */
function findLibrary(name: string, arch: string): { file: string; source: string } | undefined {
  for (const installed of [`${name}:${arch}`, `${name}-${arch}-cross`]) {
    const file = /^\/.*\.so\.\d+$/m.exec(query('--listfiles', installed))?.[0];
    const format =
      // biome-ignore lint/suspicious/noTemplateCurlyInString: This is the syntax of dpkg-query.
      '--showformat=${Package} ${Version}, built from ${source:Package} ${source:Version} ${Built-Using}';
    if (file !== undefined) {
      return { file, source: query('--show', format, installed).trim() };
    }
  }
  return undefined;
}

/**
 * Copies GCC's runtime libraries from this machine into `directory`, with their licence. Each
 * library gets a directory of its own, so that the launcher can add only the missing ones to the
 * search path. libgcc and libstdc++ need a glibc that is at least as new as this machine's.
 */
export function copyGccLibraries(directory: string, platform: string): void {
  mkdirSync(directory);
  const arch = platform === 'linux-x64' ? 'amd64' : 'arm64';
  const libraries = packageNames.flatMap((name) => findLibrary(name, arch) ?? []);
  const licences = ['/usr/share/doc/libgcc-s1/copyright', '/usr/share/common-licenses/GPL-3'];
  if (libraries.length < packageNames.length || !licences.every(existsSync)) {
    const command = `apt install libatomic1-${arch}-cross libstdc++6-${arch}-cross`;
    console.error(
      `The archive for ${platform} gets no libatomic and no libstdc++. To include them: ${command}`,
    );
    return;
  }
  for (const { file } of libraries) {
    cpSync(realpathSync(file), join(directory, basename(file).split('.')[0]!, basename(file)));
  }
  for (const file of licences) {
    cpSync(file, join(directory, basename(file)));
  }
  const lines = [
    'These are unchanged runtime libraries of GCC. Chasqui uses one only if the system lacks it.',
    'Their licence is the GPL 3 with the GCC Runtime Library Exception: see the files copyright and GPL-3.',
    'They come from these packages. The sources are at https://snapshot.debian.org, or https://launchpad.net/ubuntu.',
    ...libraries.map(({ source }) => `- ${source}`),
  ];
  writeFile(join(directory, 'README'), `${lines.join('\n')}\n`);
}
