import { cpSync, globSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { copyGccLibraries } from './gcc-libraries.ts';
import { linksOf } from './list-markdown-links.ts';
import { downloadNode, type Platform } from './node-binaries.ts';
import {
  loadBuildScript,
  manifest,
  readCompiled,
  runProgram,
  toJson,
  writeFile,
} from './packaging-steps.ts';

/** The installer of `npm start`. A release gets the same libraries. */
const installer: {
  installPackages(directory: string): Promise<void>;
  keepOnlyPlatform(directory: string, platform: Platform): void;
} = loadBuildScript('install-runtime.cjs');

const copiedFiles = [
  'chasqui',
  'dist/scalar.js',
  'dist/bundle/**/*.{js,json,lines}',
  'LICENSE',
  '*.md',
  'docs/**/*.md',
  'deploy/*.{md,service,env,sh,cfg,json,yaml}',
  'deploy/kubernetes/*',
  'deploy/provision/zookeeper.sha512',
  'deploy/provision/server/*',
  'examples/README.md',
  'examples/!(test)/!(*.test).*',
  'migrations/migrations.ts',
];
const sourceFiles = '{broker,deploy/provision,migrations,proto,storage-adapters,tui}/**/*.{ts,tsx}';
const notShipped = /\.test\.|\.d\.ts$|\/(?:test|bench|conformance|statements)\//;

/**
 * Builds the directory `chasqui` for each platform once. It has the layout of a clone, so the
 * systemd unit fits both.
 */
export class PlatformDirectoryBuilder {
  readonly #work: string;
  readonly #built = new Map<Platform, Promise<string>>();
  #libraries: Promise<void> | undefined;

  constructor(work: string) {
    this.#work = work;
  }

  of(platform: Platform): Promise<string> {
    return this.#built.getOrInsertComputed(platform, () => this.#build(platform));
  }

  async #build(platform: Platform): Promise<string> {
    const directory = join(this.#work, platform, 'chasqui');
    const libraries = join(this.#work, 'libraries');
    this.#libraries ??= installer.installPackages(libraries);
    await Promise.all([
      this.#libraries,
      downloadNode(join(directory, 'node_modules/node'), platform),
    ]);
    cpSync(join(libraries, 'node_modules'), join(directory, 'node_modules'), {
      recursive: true,
      verbatimSymlinks: true,
    });
    installer.keepOnlyPlatform(directory, platform);
    symlinkSync('../node/bin/node', join(directory, 'node_modules/.bin/node'));
    copyProgram(directory);
    if (platform.startsWith('linux')) {
      copyGccLibraries(join(directory, 'lib'), platform);
    }
    // The service's user must be able to read the files, whatever the umask of the build was.
    await runProgram('chmod', '-R', 'go+rX,go-w', directory);
    return directory;
  }
}

/** Adds the files that the pages among `paths` link to, so that the manual works in a package. */
function withLinkedFiles(paths: readonly string[]): Set<string> {
  const all = new Set(paths);
  for (const path of all) {
    const links = path.endsWith('.md') ? linksOf(path) : [];
    const targets = links.map((link) => link.split('#')[0]!);
    for (const file of targets.filter((target) => statSync(target).isFile())) {
      all.add(file);
    }
  }
  return all;
}

function copyProgram(directory: string): void {
  // Listed by their sources, because dist/ may still contain deleted files.
  const sources = globSync(sourceFiles).filter((path) => !notShipped.test(path));
  const compiled = [
    ...sources.map((path) => path.replace(/\.tsx?$/, '.js')),
    ...globSync('proto/generated/*.js'),
  ];
  for (const path of compiled) {
    writeFile(join(directory, 'dist', path), readCompiled(join('dist', path)));
  }
  for (const path of withLinkedFiles(globSync(copiedFiles))) {
    cpSync(path, join(directory, path));
  }
  const { version, license, exports } = manifest;
  writeFile(
    join(directory, 'package.json'),
    toJson({ name: 'chasqui', version, license, type: 'module', exports }),
  );
}
