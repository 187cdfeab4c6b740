#!/usr/bin/env node
// The first file. It loads no package before Node's version is known, because native modules
// silently crash an old Node.
const { isSupportedNodejs: isNewEnough, lacksIcuData } = await import(
  './commands/shell/nodejs-version.ts'
);

// Before the branch, because an old Node stays in the process list as the parent of the newer one.
const { hidePasswordArguments } = await import('./commands/storage/redact-password.ts');
hidePasswordArguments();

const isService = process.argv[2] === 'serve';
if (isNewEnough && (isService || !lacksIcuData)) {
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
} else {
  const { runWithNewerNode } = await import('./run-with-newer-node.ts');
  runWithNewerNode();
}

export {};
