// Adds what is new since the last release to the frozen contract: `npm run freeze`. No entry is
// ever removed or changed. If the code breaks a frozen promise, no file is written.
import { readFileSync, writeFileSync } from 'node:fs';
import { withCommands } from '../../../tui/commands/test/with-commands.ts';
import { runSession } from './command-session.ts';
import { missingResults, resultsWithAdditions } from './frozen-results.ts';
import { missingEntries } from './missing-entries.ts';
import { readMqttResponses } from './mqtt-session.ts';
import { readContract } from './read-contract.ts';
import { readExports } from './read-exports.ts';
import { readProperties } from './read-properties.ts';
import { withAdditions } from './with-additions.ts';

const byEntry = { findMissing: missingEntries, extend: withAdditions };
const byRun = { findMissing: missingResults, extend: resultsWithAdditions };

const pathOf = (name: string) => `broker/test/compat/${name}`;
const readFrozen = (name: string): unknown => JSON.parse(readFileSync(pathOf(name), 'utf8'));

const files = [
  { name: 'contract.json', current: await readContract(), ...byEntry },
  { name: 'command-answers.json', current: await readCommandResults(), ...byRun },
  { name: 'exports.json', current: await readExports(), ...byEntry },
  { name: 'mqtt-answers.json', current: await readMqttResponses(), ...byEntry },
  { name: 'properties.json', current: readProperties(readFrozen('properties.json')), ...byEntry },
];

const updates = files.map(({ name, current, findMissing, extend }) => {
  const path = pathOf(name);
  const frozen = readFrozen(name);
  const broken = findMissing(frozen, current);
  if (broken.length > 0) {
    throw new Error(`${path} promises what the code no longer does:\n${broken.join('\n')}`);
  }

  // JSON leaves out the fields that are undefined.
  return { path, content: extend(frozen, JSON.parse(JSON.stringify(current))) };
});

for (const { path, content } of updates) {
  writeFileSync(path, `${JSON.stringify(content, undefined, 1)}\n`);
}

async function readCommandResults(): Promise<unknown> {
  let found: unknown;
  await withCommands(async (rig) => {
    found = await runSession(rig);
  });
  return found;
}
