// Checks that Chasqui can run on this machine, before anything is installed or compiled. An old
// Node must be able to load this file. tui/commands/shell/nodejs-version.ts has the same checks of
// Node for the command.

/** The version of glibc, on a Linux that has it. */
const glibc = /** @type {{ header: { glibcVersionRuntime?: string } }} */ (
  process.report.getReport()
).header.glibcVersionRuntime;

/** Such as `linux-x64`. A Linux without glibc is `linuxmusl-x64`. */
const platform = `${process.platform === 'linux' && !glibc ? 'linuxmusl' : process.platform}-${process.arch}`;

/** @param {string} sentence */
function exitWith(sentence) {
  console.error(`chasqui: ${sentence}`);
  process.exit(1);
}

/** Ends the process with one sentence if this Node is too old. */
function exitIfNodeIsOld() {
  const { node } = process.versions;
  if (Number.parseInt(node, 10) < 26) {
    exitWith(`Node ${node} is too old: install Node 26 or newer from https://nodejs.org.`);
  }
}

/** Ends the process with one sentence if Chasqui cannot run on this machine. */
function exitUnlessSupported() {
  if (process.platform === 'win32') {
    exitWith(
      'Chasqui does not run on Windows itself: use WSL 2 or the container, as docs/install.md#windows describes.',
    );
  }
  exitIfNodeIsOld();
  const hasSmallIcu = Reflect.get(process.config.variables, 'icu_small') === true;
  if (hasSmallIcu && Intl.Collator.supportedLocalesOf('es').length === 0) {
    exitWith(
      "This Node has only a small ICU: install your system's package nodejs-full-i18n, or Node from https://nodejs.org.",
    );
  }
}

/** Warns if SQLite's binary cannot load. The commands and the other stores work without it. */
function warnOfOldGlibc() {
  if (glibc !== undefined && glibc.localeCompare('2.34', 'en', { numeric: true }) < 0) {
    console.error(
      `chasqui: SQLite needs glibc 2.34, and this system has ${glibc}: run the broker in the container.`,
    );
  }
}

module.exports = { exitIfNodeIsOld, exitUnlessSupported, platform, warnOfOldGlibc };
