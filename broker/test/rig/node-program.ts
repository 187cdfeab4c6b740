import { flushCompileCache } from 'node:module';
import { type NodeSettings, startNode, tuneCollector } from '../../main.ts';
import { SlowCommits } from './slow-commits.ts';

// Runs a node in its own process, for tests that kill it: `node node-program.js SETTINGS-AS-JSON [COMMIT-DELAY-MS]`.
// The options and messages of `serve` are tested with that command.
const stop = Promise.withResolvers<void>();
// The handlers come first: a test may stop the node as soon as it serves.
for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => stop.resolve());

const settings = JSON.parse(process.argv[2]!) as NodeSettings;
const delayMs = Number(process.argv[3] ?? 0);
const path = settings.store.slice('sqlite:'.length);
const node = await (delayMs > 0 ? startNode(settings, new SlowCommits(path, delayMs)) : startNode(settings));
// `serve` always does this. It takes time, so only the tests of memory ask for it.
if (process.env.TUNE_COLLECTOR) tuneCollector(settings);
flushCompileCache(); // Node does this at exit, which a killed process never reaches.

const exitCode = await Promise.race([stop.promise.then(() => 0), node.failed.then(() => 1)]);
await node.close();
process.exit(exitCode);
