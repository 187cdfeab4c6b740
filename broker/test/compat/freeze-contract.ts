// Adds what is new since the last release to the frozen contract: `npm run freeze`. Nothing is ever
// taken out.
import { readFileSync, writeFileSync } from 'node:fs';
import { withCommands } from '../../../tui/commands/test/with-commands.ts';
import { runSession } from './command-session.ts';
import { missingEntries } from './missing-entries.ts';
import { readMqttAnswers } from './mqtt-session.ts';
import { readContract } from './read-contract.ts';
import { readExports } from './read-exports.ts';

const folder = 'broker/test/compat';
const kept = {
  'contract.json': await readContract(),
  'command-answers.json': await answers(),
  'exports.json': await readExports(),
  'mqtt-answers.json': await readMqttAnswers(),
};

for (const [name, current] of Object.entries(kept)) {
  const path = `${folder}/${name}`;
  const broken = missingEntries(readFrozen(path), current);
  if (broken.length > 0) {
    throw new Error(`${path} promises what the code no longer does:\n${broken.join('\n')}`);
  }
  writeFileSync(
    path,
    `${JSON.stringify(inFrozenOrder(readFrozen(path), current), undefined, 1)}\n`,
  );
}

/** Keeps the frozen keys in their places, so that a diff of the contract shows only additions. */
function inFrozenOrder(frozen: unknown, current: unknown): unknown {
  const isRecord = (value: unknown): value is Record<string, unknown> =>
    value?.constructor === Object;
  if (Array.isArray(frozen) && missingEntries(current, frozen).length === 0) {
    return frozen;
  }
  if (!isRecord(frozen) || !isRecord(current)) {
    return current === undefined ? frozen : current;
  }
  const keys = Object.keys({ ...frozen, ...current });
  return Object.fromEntries(keys.map((key) => [key, inFrozenOrder(frozen[key], current[key])]));
}

async function answers(): Promise<unknown> {
  let found: unknown;
  await withCommands(async (rig) => {
    found = await runSession(rig);
  });
  return found;
}

function readFrozen(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, 'utf8'));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') {
      return {};
    }
    throw error;
  }
}
