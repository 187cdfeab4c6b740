// Runs the test files in its arguments one after another, so that they load and warm up the code
// only once. A file's run ends when it has left nothing open, just as its own process would. This
// process ends early after a file that fails or leaves a process running. The runner then judges
// that file, and gives the others a new process.
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { processesWithMarker, testRunVariable } from './leftover-processes.ts';

// The SQLite adapter sets its variable only once, when it loads, and a later file may be the first
// to open a store.
const environment: NodeJS.ProcessEnv = { ...process.env, SQLITE_USE_URI: '1' };

for (const program of process.argv.splice(2)) {
  for (const name of Object.keys(process.env)) {
    delete process.env[name];
  }
  Object.assign(process.env, environment, { HOME: mkdtempSync(`${environment.HOME}-`) });
  // uvu keeps the suites that have run, and would run them again.
  Object.assign(globalThis, { UVU_QUEUE: [[null]] });
  console.log(`\u001d${Math.round(performance.now())}`);
  await setImmediate();
  await import(pathToFileURL(program).href);
  await once(process, 'beforeExit');
  if (process.exitCode || processesWithMarker(environment[testRunVariable]!)?.length) {
    break;
  }
}
