// Builds the program after `npm install` in a clone, before npm packs or publishes it, and when npm
// installs the package from a git URL.
const { spawnSync } = require('node:child_process');
const { existsSync, mkdirSync, realpathSync, unlinkSync } = require('node:fs');
const { basename, join } = require('node:path');
const { exitIfNodeIsOld } = require('./check-machine.cjs');
const { excludeUnusedFromPack } = require('./install-runtime.cjs');

/**
 * Repairs `npm install -g GIT-URL` (https://github.com/npm/cli/issues/6984). npm clones into a
 * temporary directory and runs `npm install` there, which inherits `-g`. That command installs no
 * dependencies. It replaces the package's directory by a link to the clone, and npm deletes the
 * clone soon after.
 *
 * The repair needs `bundleDependencies` in package.json. Without it, npm unpacks libraries into the
 * package's directory while that directory is being replaced, and they are lost.
 */
function repairGlobalInstall() {
  const directory = join(process.env.npm_config_global_prefix ?? '', 'lib/node_modules/chasqui');
  const isTemporaryClone = basename(process.cwd()).startsWith('git-clone');
  if (!isTemporaryClone || !existsSync(directory) || realpathSync(directory) !== process.cwd()) {
    return;
  }
  unlinkSync(directory);
  mkdirSync(directory);
  const { npm_config_global, npm_config_location, ...env } = process.env;
  const { status } = spawnSync(process.execPath, ['deploy/build/install-once.cjs', '--runtime'], {
    stdio: 'inherit',
    env,
  });
  if (status !== 0) {
    process.exit(status ?? 1);
  }
}

exitIfNodeIsOld();
repairGlobalInstall();
if (existsSync('node_modules/typescript')) {
  for (const step of ['./build.cjs', './build-commonjs.cjs']) {
    require(step);
  }
  excludeUnusedFromPack();
}
