// The entry of `npm test`. It runs the named tests straight from the source if all of them can,
// which takes no build. Every other run builds first, and so checks the types.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { listTestFiles } from './runner/list-test-files.ts';
import { parseArguments, selectFiles } from './runner/parse-arguments.ts';
import { build, needsBuild } from './runner/source-or-build.ts';

const request = parseArguments();
const isFromSource =
  request.fragments.length > 0 && !selectFiles(listTestFiles('.'), request).some(needsBuild);
if (!build({ isFromSource })) {
  process.exit(1);
}
// Removing the types takes longer than most tests, so the result is kept between runs.
if (isFromSource) {
  process.env.NODE_COMPILE_CACHE ??= resolve('node_modules/.cache/tests');
}
const runner = isFromSource ? 'broker/test/run-tests.ts' : 'dist/broker/test/run-tests.js';
await import(pathToFileURL(runner).href);
