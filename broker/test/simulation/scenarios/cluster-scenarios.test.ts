import { readdirSync, readFileSync } from 'node:fs';
import { test } from 'uvu';
import { parseScenario, runScenario } from '../../replication/scenario.ts';
import { ClusterScenario } from './cluster-scenario.ts';

/** Scenario files are read from the source folder, because the build does not copy them. */
const folder = new URL('../../../../../broker/test/simulation/scenarios/', import.meta.url);
const files = readdirSync(folder).filter((name) => name.endsWith('.scenario'));

for (const file of files.sort()) {
  test(`cluster scenario: ${file.replace('.scenario', '').replaceAll('-', ' ')}`, async () => {
    await runScenario(parseScenario(readFileSync(new URL(file, folder), 'utf8')), new ClusterScenario());
  });
}

test.run();
