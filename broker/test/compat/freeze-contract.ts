// Writes the frozen contract anew from today's code: `npm run freeze`. It prints each promise that
// ends, so that a removal is deliberate and can be reviewed.
import { readFileSync, writeFileSync } from 'node:fs';
import { withCommands } from '../../../tui/commands/test/with-commands.ts';
import { runSession } from './command-session.ts';
import { onlyDocumented } from './documented-names.ts';
import { missingResults } from './frozen-results.ts';
import { missingEntries } from './missing-entries.ts';
import { readMqttResponses } from './mqtt-session.ts';
import { readContract } from './read-contract.ts';
import { readExports } from './read-exports.ts';
import { readProperties } from './read-properties.ts';

const pathOf = (name: string) => `broker/test/compat/${name}`;
const readFrozen = (name: string): unknown => JSON.parse(readFileSync(pathOf(name), 'utf8'));

function freeze(name: string, current: unknown, findMissing = missingEntries): void {
  for (const entry of findMissing(readFrozen(name), current)) {
    console.log(`${name} no longer promises ${entry}`);
  }
  writeFileSync(pathOf(name), `${JSON.stringify(current, undefined, 1)}\n`);
}

freeze('contract.json', await readContract());
freeze('exports.json', onlyDocumented(await readExports()));
freeze('mqtt-answers.json', await readMqttResponses());
freeze('properties.json', readProperties(readFrozen('properties.json')));
await withCommands(async (rig) => {
  freeze('command-answers.json', await runSession(rig), missingResults);
});
