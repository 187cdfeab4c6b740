// The example programs of the previous release, with their own SDK, and its example plugins run
// with today's node.
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import { testExamples } from '../../../examples/test/example-scenarios.ts';
import { testPlugins } from '../../../examples/test/plugin-scenarios.ts';
import {
  previousRelease,
  releasedExample,
  releasedExampleWith,
  unpackRelease,
} from './releases.ts';

const { version } = previousRelease;

const sdk = join(unpackRelease().dist, 'tui/client/client.js');
testExamples(`programs of ${version} with their own SDK`, (name) =>
  releasedExampleWith(name, 'chasqui-client', sdk),
);

// A node gives each plugin its own `chasqui/plugin`. The store tests run without a node.
const store = releasedExampleWith('custom-store', 'chasqui/plugin', 'dist/broker/plugin.js');
const { LogStore } = await import(pathToFileURL(store).href);
testPlugins(`plugins of ${version}`, { fileOf: releasedExample, LogStore });

test.run();
