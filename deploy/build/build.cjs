// Generates the protobuf code and the SQL if their sources changed, compiles the TypeScript into
// dist/, bundles the program, copies the script of the page /docs, and links the SDK.
// After `install-once.cjs --runtime` it compiles only the program, without tests and without
// checking types. With `--generate-only` it stops before the compiler, for tests that run from the
// source.
const { spawnSync } = require('node:child_process');
const { createHash } = require('node:crypto');
const {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} = require('node:fs');

const isRuntimeOnly = existsSync('node_modules/.installed-runtime');
const pbjsOptions =
  '-t static-module -w esm --force-number --no-service --no-verify --no-convert --no-delimited --no-typeurl';

/** @type {(program: string, args: string[]) => void} */
function run(program, args) {
  const { status } = spawnSync(process.execPath, [program, ...args], { stdio: 'inherit' });
  if (status !== 0) {
    process.exit(status ?? 1);
  }
}

/**
 * Calls `make` unless `output` was made from the same inputs. Generators take seconds, and
 * `npm start` builds each time.
 * @type {(output: string, inputs: string[], options: string[], make: () => void) => void}
 */
function unlessCurrent(output, inputs, options, make) {
  const hash = createHash('sha256');
  for (const input of [...inputs, 'package-lock.json', __filename]) {
    hash.update(readFileSync(input));
  }
  const wanted = hash.update(options.join(' ')).digest('hex');
  const stamp = output.replace(/\.\w+$/, '.sha256');
  if (existsSync(stamp) && existsSync(output) && readFileSync(stamp, 'utf8') === wanted) {
    return;
  }
  rmSync(stamp, { force: true });
  make();
  writeFileSync(stamp, wanted);
}

/** @type {(name: string, ...options: string[]) => void} */
function generate(name, ...options) {
  const source = `proto/${name}.proto`;
  const output = `proto/generated/${name}.js`;
  const args = [...pbjsOptions.split(' '), ...options, '-o', output, source];
  unlessCurrent(output, [source], options, () => run('node_modules/protobufjs-cli/bin/pbjs', args));
}

/**
 * Runs Knex's query builder. The compiler needs the result, so esbuild translates the builder's
 * program.
 */
function generateSql() {
  const directory = 'storage-adapters/statements';
  const output = 'storage-adapters/generated/sql.ts';
  const inputs = [
    ...readdirSync(directory).map((name) => `${directory}/${name}`),
    'storage-adapters/queries/query.ts',
  ];
  unlessCurrent(output, inputs, [], () => {
    const outfile = 'storage-adapters/generated/write-sql.cjs';
    const entryPoints = [`${directory}/write-sql.ts`];
    require('esbuild').buildSync({
      entryPoints,
      outfile,
      bundle: true,
      platform: 'node',
      packages: 'external',
    });
    run(outfile, [output]);
    rmSync(outfile);
  });
}

/** Bundles the program, unless the bundle is newer than all that it is made of. */
function bundle() {
  /** @param {string} file */
  const changedAt = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const compiled = ['broker', 'migrations', 'proto', 'storage-adapters', 'tui'].flatMap((layer) =>
    readdirSync(`dist/${layer}`, { recursive: true }).map((file) => `dist/${layer}/${file}`),
  );
  const program = compiled.filter(
    (file) => file.endsWith('.js') && !/\.test\.|\/test\//.test(file),
  );
  const bundledAt = changedAt('dist/bundle/plugin.js');
  if (
    [...program, 'package-lock.json', 'deploy/build/bundle.cjs'].some(
      (file) => changedAt(file) >= bundledAt,
    )
  ) {
    run('deploy/build/bundle.cjs', []);
  }
}

/**
 * Copies the script of the page /docs, below its licence. Scalar's package has it only as a string
 * in its source, and running that source would take 17 more packages.
 */
function copyScalar() {
  /** @param {string} file */
  const read = (file) => readFileSync(`node_modules/@scalar/fastify-api-reference/${file}`, 'utf8');
  const literal = read('dist/index.js').match(/^var standalone_default = ("[^\n]*");$/m)?.[1];
  if (literal === undefined) {
    throw new Error('This version of Scalar keeps its script elsewhere. Adapt copyScalar.');
  }
  // The literal is JSON, except that it has raw control characters.
  const json = literal.replace(/\p{Cc}/gu, (control) => JSON.stringify(control).slice(1, -1));
  const script = `/*! Scalar API Reference\n\n${read('LICENSE')}*/\n${JSON.parse(json)}`;
  const file = 'dist/scalar.js';
  // A running node may be reading the file.
  if (!existsSync(file) || readFileSync(file, 'utf8') !== script) {
    writeFileSync(file, script);
  }
}

/**
 * Makes dist/ importable as `chasqui-client`, so that the manual's samples run in the clone and in
 * a user's project.
 */
function linkClient() {
  const directory = 'node_modules/chasqui-client';
  if (existsSync(`${directory}/package.json`)) {
    return;
  }
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory);
  symlinkSync('../../dist', `${directory}/esm`);
  const exports = { '.': './esm/tui/client/client.js', './browser': './esm/tui/client/browser.js' };
  writeFileSync(
    `${directory}/package.json`,
    JSON.stringify({ name: 'chasqui-client', type: 'module', exports }),
  );
}

const isGenerateOnly = process.argv.includes('--generate-only');
if (!isGenerateOnly && !existsSync('dist/tui/main.js')) {
  console.error('chasqui: compiling …');
}
mkdirSync('proto/generated', { recursive: true });
const declarations = isRuntimeOnly ? [] : ['--dts'];
generate('log', ...declarations);
// Both files declare the package `chasqui`, so the second needs its own protobufjs root.
generate('peer', ...declarations, '-r', 'chasqui-peer');
generateSql();
if (isGenerateOnly) {
  process.exit(0);
}
run('node_modules/typescript/bin/tsc', [
  '-b',
  isRuntimeOnly ? 'deploy/build/tsconfig.runtime.json' : 'tsconfig.json',
]);
cpSync('proto/generated', 'dist/proto/generated', {
  recursive: true,
  preserveTimestamps: true,
  filter: (path) => !path.endsWith('.sha256'),
});
bundle();
copyScalar();
linkClient();
