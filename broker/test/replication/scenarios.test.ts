import { readdirSync, readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ReplicaScenario } from './replica-scenario.ts';
import { parseScenario, runScenario, ScenarioError } from './scenario.ts';

/** The scenarios are read from the source tree, because the build does not copy them. */
const directory = pathToFileURL('broker/test/replication/scenarios/');
const files = readdirSync(directory).filter((name) => name.endsWith('.scenario'));

for (const file of files.sort()) {
  test(`scenario: ${file.replace('.scenario', '').replaceAll('-', ' ')}`, async () => {
    await runScenario(
      parseScenario(readFileSync(new URL(file, directory), 'utf8')),
      new ReplicaScenario(),
    );
  });
}

/** Runs a scenario and returns its failure. */
const errorOf = (...lines: string[]): Promise<unknown> =>
  runScenario(parseScenario(lines.join('\n')), new ReplicaScenario()).catch(
    (error: unknown) => error,
  );

test('a failed scenario names the line that failed', async () => {
  const opening = ['cluster of 2, 2 copies, 2 in sync', 'start n1 n2', 'wait until n1 serves'];
  assert.match(
    String(await errorOf(...opening, 'expect leader n2', 'trace:')),
    /line 4: expect leader n2: it is n1/,
  );
  assert.match(
    String(await errorOf(...opening, 'dance', 'trace:')),
    /line 4: nobody understands 'dance'/,
  );
  const otherTrace = await errorOf(...opening, 'trace:', 'n2 leads in 1 from 0');
  assert.match(String(otherTrace), /the trace is another one:\n.*n1 leads/s);
});

test('a scenario must have a trace section', () => {
  assert.throws(
    () => parseScenario('start n1'),
    (error: Error) => error instanceof ScenarioError && /`trace:`/.test(error.message),
  );
});

test.run();
