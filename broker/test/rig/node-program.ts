import { existsSync } from 'node:fs';
import { flushCompileCache } from 'node:module';
import type { NodeSettings } from '../../main.ts';

// Runs a node in its own process, for tests that kill it:
// `node node-program.js SETTINGS-AS-JSON [COMMIT-DELAY-MS]`. The options and messages of `serve`
// are tested with that command.
const stop = Promise.withResolvers<void>();
// The handlers come first: a test may stop the node as soon as it serves.
for (const signal of ['SIGTERM', 'SIGINT'] as const) {
  process.on(signal, () => stop.resolve());
}

const settings = JSON.parse(process.argv[2]!) as NodeSettings;
const delayMs = Number(process.argv[3] ?? 0);

/**
 * Loads the bundle, which halves the CPU time of a start. A test that changes or measures single
 * modules needs those.
 */
function loadBroker(): Promise<typeof import('../../main.ts')> {
  const bundle = new URL('../../../bundle/program/node.js', import.meta.url);
  const needsModules =
    delayMs > 0 || process.env.NODE_OPTIONS?.includes('--import') || process.env.NODE_V8_COVERAGE;
  return needsModules || !existsSync(bundle) ? import('../../main.ts') : import(bundle.href);
}

async function openSlowStore() {
  const { SlowCommits } = await import('./databases/slow-commits.ts');
  return new SlowCommits(settings.store.slice('sqlite:'.length), delayMs);
}

const { startNode } = await loadBroker();
const node = await startNode(settings, delayMs > 0 ? await openSlowStore() : undefined);
flushCompileCache(); // Node does this at exit, which a killed process never reaches.

const exitCode = await Promise.race([stop.promise.then(() => 0), node.failed.then(() => 1)]);
await node.close();
process.exit(exitCode);
