import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import { parseScenario, runScenario } from '../../replication/scenario.ts';
import { ClusterScenario } from './cluster-scenario.ts';

/** Scenario files are read from the source directory, because the build does not copy them. */
const directory = pathToFileURL('broker/test/simulation/scenarios/');
const files = readdirSync(directory).filter((name) => name.endsWith('.scenario'));
/**
 * A change in timing may reorder node events. UPDATE_TRACES=1 rewrites the expected traces; review
 * the diff afterwards.
 */
const updatesTraces = process.env.UPDATE_TRACES === '1';

for (const file of files.sort()) {
  test(`cluster scenario: ${file.replace('.scenario', '').replaceAll('-', ' ')}`, async () => {
    const path = new URL(file, directory);
    const text = readFileSync(path, 'utf8');
    const scenario = parseScenario(text);
    const world = new ClusterScenario();
    await runScenario(updatesTraces ? { ...scenario, trace: world.trace } : scenario, world);
    if (updatesTraces) {
      writeFileSync(path, `${text.split(/^trace:$/m)[0]}trace:\n${world.trace.join('\n')}\n`);
    }
  });
}

test.run();
