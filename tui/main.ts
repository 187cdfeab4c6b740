#!/usr/bin/env node
// The first file. It imports the rest only after it has checked Node, because an old Node would
// fail on new syntax, or crash in a native module.
import { oldNodeProblem, smallIcuProblem } from './commands/shell/nodejs-version.ts';

const isService = process.argv[2] === 'serve';
// A service prints no tables, so a small ICU is enough for it.
const problem = oldNodeProblem ?? (isService ? undefined : smallIcuProblem);
if (problem !== undefined) {
  console.error(`chasqui: ${problem} (failure)`);
  process.exit(1);
}

const { hidePasswordArguments } = await import('./commands/storage/redact-password.ts');
hidePasswordArguments();

const { mayRunNode, restartWithNodeSettings } = await import(
  './commands/serve/v8-and-malloc-settings.ts'
);
if (mayRunNode(process.argv.slice(2))) {
  restartWithNodeSettings();
}

process.env.NODE_ENV ??= 'production'; // React's development build costs twice the CPU.
// A service may have no home directory, and it starts too rarely to gain anything.
if (!isService) {
  await import('./compile-cache.ts');
}
const { loadBundle } = await import('./load-bundle.ts');
const { main } = (await loadBundle()) ?? (await import('./run-cli.ts'));
await main();
