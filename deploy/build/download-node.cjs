// Downloads Node from the npm registry: for `npm start`, for a release, and for an installed
// package on an old Node. The package runs this file as a program, with the directory for Node as
// its argument.
const { execFile, spawnSync } = require('node:child_process');
const { createHash } = require('node:crypto');
const { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } = require('node:fs');
const { dirname, join } = require('node:path');
const { promisify } = require('node:util');
const { exitUnlessSupported, nodePackages, nodeVersion, thisMachine } = require('./platforms.cjs');
const { runNpm, withRetry } = require('./run-npm.cjs');

/**
 * Downloads Node for a platform such as `linux-x64` into `directory`, as bin/node and LICENSE.
 * @param {string} directory
 * @param {string} platform
 * @param {AbortSignal} [signal]
 * @param {string[]} [npm] The command of npm, if this script does not run under npm.
 */
async function downloadNode(directory, platform, signal, npm) {
  if (!nodePackages[platform]) {
    throw new Error(`there is no download of Node for ${platform}`);
  }
  const { name, integrity } = nodePackages[platform];
  const tarball = join(directory, `${name}-${nodeVersion}.tgz`);
  mkdirSync(directory, { recursive: true });
  await withRetry(() =>
    runNpm(['pack', `${name}@${nodeVersion}`, '--pack-destination', directory], { signal, npm }),
  );
  if (
    `sha512-${createHash('sha512').update(readFileSync(tarball)).digest('base64')}` !== integrity
  ) {
    rmSync(tarball);
    throw new Error(
      `${name}@${nodeVersion} has a wrong checksum, so your registry does not serve the original`,
    );
  }
  const files = ['package/bin/node', 'package/LICENSE'];
  await promisify(execFile)(
    'tar',
    ['-xzf', tarball, '-C', directory, '--strip-components=1', ...files],
    { signal },
  );
  rmSync(tarball);
}

/**
 * Stops with advice if this Node lacks libatomic. Node 20 runs without it, and small Linux systems
 * omit it.
 * @param {string} node
 */
function checkLibatomic(node) {
  const { stderr } = spawnSync(node, ['--version'], { encoding: 'utf8' });
  if (!stderr?.includes('libatomic.so.1')) {
    return;
  }
  const advice = 'Run apt install libatomic1 or dnf install libatomic, then start again.';
  console.error(`chasqui: Node ${nodeVersion} needs a library. ${advice}`);
  process.exit(1);
}

/**
 * Downloads into another directory first, so that `directory` is never half filled. Commands
 * may start at once.
 * @param {string} directory
 */
async function downloadForPackage(directory) {
  const machine = thisMachine();
  exitUnlessSupported(machine);
  const problem = `Node ${machine.node} ${machine.hasSmallIcu ? 'has only a small ICU' : 'is too old'}.`;
  console.error(`chasqui: ${problem} Downloading Node ${nodeVersion} into ${directory} (once) …`);
  const stop = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
    process.on(name, () => stop.abort());
  }
  mkdirSync(dirname(directory), { recursive: true });
  const draft = mkdtempSync(`${directory}.part-`);
  process.once('exit', () => rmSync(draft, { recursive: true, force: true }));
  // All projects share this Node, so the .npmrc of the current project must not choose where it
  // comes from.
  process.chdir(dirname(directory));
  await downloadNode(draft, machine.platform, stop.signal, ['npm']);
  checkLibatomic(join(draft, 'bin/node'));
  if (existsSync(join(directory, 'bin/node'))) {
    return;
  }
  renameSync(draft, directory);
}

if (require.main === module) {
  downloadForPackage(String(process.argv[2])).catch((error) => {
    console.error(
      `chasqui: the download failed: ${error.message}. It needs npm and the npm registry.`,
    );
    process.exit(1);
  });
}

module.exports = { checkLibatomic, downloadNode };
