// Runs npm. Like all of this directory, it is CommonJS for Node 20: it runs before anything is
// installed or compiled.
const { spawn } = require('node:child_process');

const quiet = [
  '--prefer-offline',
  '--no-audit',
  '--no-fund',
  '--loglevel=error',
  '--fetch-retries=1',
  '--no-progress',
];

/** The command of the npm that runs this script. */
function npmOfScript() {
  if (!process.env.npm_execpath) {
    throw new Error('run this script with npm');
  }
  // The Node of npm itself: this script may run on the one in node_modules, which an install
  // replaces.
  return [process.env.npm_node_execpath ?? process.execPath, process.env.npm_execpath];
}

/**
 * Runs npm. Rejects if it fails, or if `signal` aborts. `stdout` is a file descriptor for its
 * summary.
 * @param {string[]} args
 * @param {{ signal?: AbortSignal | undefined, stdout?: number | 'ignore', npm?: string[] | undefined }} options
 * @returns {Promise<void>}
 */
function runNpm(args, { signal, stdout = 'ignore', npm = npmOfScript() } = {}) {
  return new Promise((resolve, reject) => {
    const [program = 'npm', ...before] = npm;
    signal?.throwIfAborted();
    const child = spawn(program, [...before, ...args, ...quiet], { stdio: ['ignore', stdout, 2] });
    child.once('error', reject);
    // npm ignores Ctrl-C during a download. It would write over the prompt and disturb the next
    // start.
    signal?.addEventListener('abort', () => child.kill('SIGKILL'));
    child.once('exit', (code) =>
      code === 0 ? resolve() : reject(new Error(`npm ${args[0]} failed (see above)`)),
    );
  });
}

/**
 * Calls `download` a second time if it fails. npm gives up when one of hundreds of downloads is
 * cut.
 * @param {(attempt: { isRetry: boolean }) => Promise<void>} download
 */
const withRetry = (download) =>
  download({ isRetry: false }).catch(() => download({ isRetry: true }));

module.exports = { runNpm, withRetry };
