const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);
/**
 * Whether this Node.js can run the broker and the commands. The project requires Node 26, but
 * installations of earlier releases on Node 24.7 must keep working.
 */
export const isSupportedNodejs = major > 24 || (major === 24 && minor >= 7);

/**
 * Whether this Node.js has ICU's data only for English. It then crashes in `Intl.Segmenter`, which
 * tables and the screen need.
 */
export const lacksIcuData =
  Reflect.get(process.config.variables, 'icu_small') === true &&
  Intl.Collator.supportedLocalesOf('es').length === 0;

/**
 * The environment variable that is set when an old Node.js restarts the program under a newer one.
 * It prevents an endless loop if that one is too old as well.
 */
export const relaunchVariable = 'CHASQUI_SECOND_NODE';

/**
 * If an old Node.js restarted this program under a newer one, makes this process stop when that
 * parent exits. Without the parent, Ctrl-C and npm's SIGTERM would not reach it.
 */
export function exitWithLauncher(): void {
  if (process.env[relaunchVariable] === undefined) {
    return;
  }
  delete process.env[relaunchVariable]; // Child processes must not inherit it.
  process.once('disconnect', () => process.kill(process.pid, 'SIGTERM'));
  process.channel?.unref();
}
