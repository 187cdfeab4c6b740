// Runs npm. Like all of this directory, it runs before anything is installed or compiled.
const { spawn } = require('node:child_process');

const quiet = [
  '--prefer-offline',
  '--no-audit',
  '--no-fund',
  '--loglevel=error',
  '--fetch-retries=1',
  '--no-progress',
];

/**
 * Runs npm. Rejects if it fails, or if `signal` aborts. `stdout` is a file descriptor for its
 * summary.
 * @param {string[]} args
 * @param {{ signal?: AbortSignal | undefined, stdout?: number | 'ignore' }} options
 * @returns {Promise<void>}
 */
function runNpm(args, { signal, stdout = 'ignore' } = {}) {
  return new Promise((resolve, reject) => {
    const npm = process.env.npm_execpath;
    if (!npm) {
      throw new Error('run this script with npm');
    }
    signal?.throwIfAborted();
    const child = spawn(process.execPath, [npm, ...args, ...quiet], {
      stdio: ['ignore', stdout, 2],
    });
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
