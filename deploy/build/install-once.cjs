// Installs the locked dependencies once per lock file and platform.
//   --runtime           leaves out the tools for tests and lint, unless they are installed already
//   --unless-installed  accepts a node_modules that the user filled with npm install
const { createHash } = require('node:crypto');
const { existsSync, readFileSync, renameSync, rmSync, writeFileSync } = require('node:fs');
const { join, resolve } = require('node:path');
const { exitUnlessSupported, platform, warnOfOldGlibc } = require('./check-machine.cjs');
const { installPackages, keepOnlyPlatform, scalar } = require('./install-runtime.cjs');
const { runNpm, withRetry } = require('./run-npm.cjs');

const fullStamp = 'node_modules/.installed-lock';
const runtimeStamp = 'node_modules/.installed-runtime';
const wanted = createHash('sha256')
  .update(readFileSync('package-lock.json'))
  .update(platform)
  .digest('hex');
/** @param {string} stamp */
const isCurrent = (stamp) => existsSync(stamp) && readFileSync(stamp, 'utf8') === wanted;

const stop = new AbortController();
const { signal } = stop;
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(name, () => stop.abort());
}

const clearLine = process.stderr.isTTY ? '\r\x1b[K' : '';
const seconds = () => `${Math.round(process.uptime())} s`;
/** @param {string} text */
const say = (text) => process.stderr.write(`${clearLine}chasqui: ${text}\n`);
/**
 * Shows a line that the next one replaces. A log file gets none of these.
 * @param {string} text
 */
const showProgress = (text) =>
  clearLine && process.stderr.write(`${clearLine}chasqui: ${text} (${seconds()}) `);

async function installEverything() {
  say('installing all dependencies, with the tools for tests (once) …');
  // No library needs its install script.
  await withRetry(() => runNpm(['ci', '--include=dev', '--ignore-scripts'], { signal, stdout: 2 }));
  writeFileSync(fullStamp, wanted);
}

/**
 * Installs into another directory first, so that an interrupted run leaves no half-filled
 * node_modules.
 */
async function installRuntime() {
  const draft = 'dist/.install';
  say('downloading libraries into node_modules (once) …');
  rmSync(draft, { recursive: true, force: true });
  /** @type {(done: number, total: number) => void} */
  const onProgress = (done, total) => showProgress(`${done} of ${total} libraries`);
  const tools = ['typescript', 'protobufjs-cli', 'esbuild', scalar];
  await installPackages(draft, { tools, signal, onProgress });
  say(`the libraries are ready (${seconds()})`);
  keepOnlyPlatform(draft, platform);
  writeFileSync(join(draft, runtimeStamp), wanted);
  rmSync('node_modules', { recursive: true, force: true });
  renameSync(join(draft, 'node_modules'), 'node_modules');
  rmSync(draft, { recursive: true });
}

/**
 * Starts this script again on the user's Node, if it runs on one that 0.9.0 has downloaded. npm puts
 * that one first on the PATH of its scripts.
 */
function leaveDownloadedNode() {
  const { npm_node_execpath: usersNode = process.execPath } = process.env;
  if (
    process.execPath === resolve('node_modules/node/bin/node') &&
    usersNode !== process.execPath
  ) {
    process.removeAllListeners('warning'); // `execve` is experimental.
    process.execve?.(usersNode, [usersNode, ...process.argv.slice(1)]);
  }
}

async function main() {
  leaveDownloadedNode();
  exitUnlessSupported();
  warnOfOldGlibc();
  rmSync('node_modules/.bin/node', { force: true });
  if (isCurrent(fullStamp)) {
    return;
  }
  const hasTestTools = existsSync('node_modules/@biomejs') && !existsSync(runtimeStamp);
  const mode = process.argv[2];
  if (mode === '--unless-installed' && hasTestTools) {
    return;
  }
  if (mode !== '--runtime' || hasTestTools) {
    await installEverything();
  } else if (!isCurrent(runtimeStamp)) {
    await installRuntime();
  }
}

main().catch((error) => {
  if (signal.aborted) {
    say('installing was stopped; the next start begins it anew.');
  } else {
    say(`installing failed: ${error.message}. The first start needs the npm registry.`);
  }
  process.exit(signal.aborted ? 130 : 1);
});
