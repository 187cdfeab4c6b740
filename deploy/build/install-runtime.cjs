// Installs only the files that a running broker needs: for `npm start`, and for the archives of
// `npm run release`. npm installs them into a directory of this script's own, from a reduced copy
// of the lock file. On its own, npm would download 100 MB instead of 40, and leave 190 MB instead
// of 105. The same rule for unused files applies to the libraries that `npm pack` bundles.
const { execFileSync } = require('node:child_process');
const {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} = require('node:fs');
const { basename, dirname, join } = require('node:path');
const { runNpm, withRetry } = require('./run-npm.cjs');

/** @typedef {Record<string, string>} Versions */
/**
 * @typedef {object} Locked An entry of the lock file.
 * @property {string | undefined} [name]
 * @property {string | undefined} [version]
 * @property {Versions} [dependencies]
 * @property {Versions} [devDependencies]
 * @property {Versions} [optionalDependencies]
 * @property {Versions} [peerDependencies]
 * @property {Record<string, { optional?: boolean }>} [peerDependenciesMeta]
 * @property {boolean} [optional]
 * @property {boolean} [dev]
 * @property {boolean} [devOptional]
 * @property {boolean} [inBundle]
 */

/** @type {{ packages: Record<string, Locked> }} */
const { packages: locked } = JSON.parse(readFileSync('package-lock.json', 'utf8'));

/**
 * Dependencies of our dependencies that Chasqui never loads. The release tests would notice a wrong
 * entry.
 */
const neverLoaded = new Set([
  '@grpc/proto-loader', // We generate the code for our messages.
  'jsdoc', // pbjs needs it only for type declarations.
  'node-addon-api', // better-sqlite3 comes compiled.
]);

/** The build copies one script out of this package. It needs none of the package's dependencies. */
const scalar = '@scalar/fastify-api-reference';

const page = /\.(?:md|markdown)$/i;
const licenceName = /licen[cs]e|notice|copying/i;
/** Words of the text of a licence. Some packages have that text only in their README. */
const licenceText =
  /permission\s+is\s+hereby|permission\s+to\s+use|redistribution\s+and\s+use|copyright\s+(?:\(c\)|©|\d)/i;

/** @type {(file: string) => boolean} */
const hasLicence = (file) =>
  page.test(file) &&
  (licenceName.test(basename(file)) || licenceText.test(readFileSync(file, 'utf8')));

/** Files and directories in node_modules that no running program reads. */
const unused = [
  /\.(?:map|[cm]?ts|flow)$/,
  page,
  /^(?:@[^/]+\/)?[^/]+\/(?:\.github|benchmarks?|docs|examples?|tests?)$/,
  /^@msgpack\/msgpack\/(?:dist\.esm|dist\.umd|src)$/, // It is loaded with `require`.
  /^better-sqlite3\/(?:deps|src)$/,
  /^es-toolkit\/.*\.js$/, // Ink imports the .mjs files.
  /^lodash\/fp$/,
  /^underscore\/(?:amd|cjs|modules)$/,
];
/** The packages whose declarations the compiler needs, to write or to use those of our exports. */
const typedPackages = [
  '@types/node',
  '@typescript',
  'long',
  'pino',
  'pino-std-serializers',
  'protobufjs',
  'sonic-boom',
  'thread-stream',
  'typebox',
  'undici',
  'undici-types',
];

/**
 * @typedef {(path: string, file: string) => boolean} FileFilter Selects a file or a directory.
 *   `path` starts with the name of its package.
 */

/** @type {FileFilter} */
const isUnused = (path, file) => unused.some((pattern) => pattern.test(path)) && !hasLicence(file);

/** @param {string} path */
const isNeededType = (path) =>
  /\.d\.m?ts$/.test(path) && typedPackages.some((name) => path.startsWith(`${name}/`));

/** @type {FileFilter} */
const isUnusedWithTypes = (path, file) => !isNeededType(path) && isUnused(path, file);

/**
 * Finds the lock file's entry that the package at `from` gets for `name`, as Node would.
 * @type {(from: string, name: string) => string | undefined}
 */
function locate(from, name) {
  const path = `${from}${from === '' ? '' : '/'}node_modules/${name}`;
  if (path in locked) {
    return path;
  }
  return from === ''
    ? undefined
    : locate(from.slice(0, Math.max(0, from.lastIndexOf('/node_modules/'))), name);
}

/**
 * Reduces the lock file to the runtime dependencies, `tools`, and the packages that they load.
 * @param {string[]} tools
 */
function reduceLock(tools) {
  const { name, version, dependencies, devDependencies = {} } = locked[''] ?? {};
  const wanted = {
    ...dependencies,
    ...Object.fromEntries(tools.map((tool) => [tool, String(devDependencies[tool])])),
  };
  /** @type {Record<string, Locked>} */
  const packages = {};
  /** @type {(path: string, entry: Locked) => void} */
  const add = (
    path,
    { dev, devOptional, inBundle, peerDependencies = {}, peerDependenciesMeta, ...entry },
  ) => {
    const peers = Object.entries(peerDependencies).filter(
      ([peer]) => !peerDependenciesMeta?.[peer]?.optional,
    );
    const declared = path.endsWith(scalar)
      ? []
      : [...Object.entries(entry.dependencies ?? {}), ...peers];
    const needed = declared.filter(([one]) => !neverLoaded.has(one));
    packages[path] = { ...entry, dependencies: Object.fromEntries(needed) };
    for (const one of Object.keys({
      ...packages[path].dependencies,
      ...entry.optionalDependencies,
    })) {
      const found = locate(path, one);
      if (found !== undefined && !(found in packages)) {
        add(found, locked[found] ?? {});
      }
    }
  };
  add('', { name, version, dependencies: wanted });
  return packages;
}

/**
 * Adds each package's usual address in the user's registry. Without it, npm first downloads a list
 * of all versions.
 * @param {Record<string, Locked>} packages
 */
function withAddresses(packages) {
  const ask = [String(process.env.npm_execpath), 'config', 'get', 'registry'];
  const registry = execFileSync(process.execPath, ask, { encoding: 'utf8' })
    .trim()
    .replace(/\/$/, '');
  const entries = Object.entries(packages).map(([path, entry]) => {
    const name = entry.name ?? path.replace(/.*node_modules\//, '');
    const resolved = `${registry}/${name}/-/${name.split('/').pop()}-${entry.version}.tgz`;
    return [path, path === '' ? entry : { resolved, ...entry }];
  });
  return Object.fromEntries(entries);
}

/**
 * Lists the selected files and directories. It does not look into a selected directory.
 * @type {(directory: string, isSelected: FileFilter, prefix?: string) => string[]}
 */
function findFiles(directory, isSelected, prefix = '') {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const file = join(directory, entry.name);
    const path = prefix + entry.name;
    if (isSelected(path, file)) {
      return [file];
    }
    const innerPrefix = entry.name === 'node_modules' ? '' : `${path}/`;
    return entry.isDirectory() ? findFiles(file, isSelected, innerPrefix) : [];
  });
}

/** @type {(directory: string, isSelected: FileFilter) => void} */
function removeFiles(directory, isSelected) {
  for (const file of findFiles(directory, isSelected)) {
    rmSync(file, { recursive: true });
  }
}

/**
 * Lists the unused files of the bundled libraries in `.npmignore` files, so that npm does not pack
 * them. Deleting them would damage the clone, whose build needs all declarations.
 *
 * npm reads no `.npmignore` in a library's top directory. The files there stay in the package, and
 * an unused directory gets a list of its own.
 */
function excludeUnusedFromPack() {
  const topDirectory = /node_modules\/(?:@[^/]+\/)?[^/]+$/;
  const names = Object.keys(locked)
    .filter((path) => locked[path]?.inBundle && existsSync(path))
    .map((path) => path.replace('node_modules/', ''))
    .filter((name) => !name.includes('/node_modules/'));

  for (const name of names) {
    const library = `node_modules/${name}`;
    // An earlier list may exclude a file that is needed now.
    removeFiles(library, (path) => basename(path) === '.npmignore');

    for (const file of findFiles(library, isUnusedWithTypes, `${name}/`)) {
      if (statSync(file).isDirectory()) {
        appendFileSync(join(file, '.npmignore'), '*\n');
      } else if (!topDirectory.test(dirname(file))) {
        appendFileSync(join(dirname(file), '.npmignore'), `/${basename(file)}\n`);
      }
    }
  }
}

/**
 * Installs the runtime dependencies into `directory`/node_modules, in their locked versions and
 * without unused files. `tools` are further packages for the build. `onProgress` gets the number of
 * unpacked packages, and their total.
 * @param {string} directory
 * @param {{ tools?: string[], signal?: AbortSignal, onProgress?: (done: number, total: number) => void }} options
 */
async function installPackages(directory, { tools = [], signal, onProgress } = {}) {
  const packages = reduceLock(tools);
  const paths = Object.keys(packages).filter((path) => path !== '' && !packages[path]?.optional);
  const countUnpacked = () =>
    paths.filter((path) => existsSync(join(directory, path, 'package.json'))).length;
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, 'package.json'), JSON.stringify(packages['']));
  const timer = setInterval(() => onProgress?.(countUnpacked(), paths.length), 250);
  await withRetry(async ({ isRetry }) => {
    const lock = { lockfileVersion: 3, packages: isRetry ? packages : withAddresses(packages) };
    writeFileSync(join(directory, 'package-lock.json'), JSON.stringify(lock));
    await runNpm(['ci', '--prefix', directory, '--ignore-scripts', '--include=optional'], {
      signal,
    });
  }).finally(() => clearInterval(timer));
  removeFiles(join(directory, 'node_modules'), tools.length > 0 ? isUnusedWithTypes : isUnused);
  rmSync(join(directory, 'node_modules/.package-lock.json'));
}

/**
 * Removes SQLite's binaries for all platforms but one, such as `linux-x64`.
 * @type {(directory: string, platform: string) => void}
 */
function keepOnlyPlatform(directory, platform) {
  removeFiles(
    join(directory, 'node_modules/better-sqlite3/prebuilds'),
    (file) => file !== `${platform}.node`,
  );
}

module.exports = { excludeUnusedFromPack, installPackages, keepOnlyPlatform, scalar };
