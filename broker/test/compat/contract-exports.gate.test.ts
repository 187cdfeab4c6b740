import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { missingEntries } from './missing-entries.ts';
import { readExports } from './read-exports.ts';
import { readProperties } from './read-properties.ts';

test('the SDK and the plugin interface still export their documented names and members', async () => {
  const frozen: unknown = JSON.parse(readFileSync('broker/test/compat/exports.json', 'utf8'));
  assert.equal(missingEntries(frozen, await readExports()), []);
});

test('peer calls, stored JSON and the plugin interface keep their property names', () => {
  const frozen: unknown = JSON.parse(readFileSync('broker/test/compat/properties.json', 'utf8'));
  assert.equal(missingEntries(frozen, readProperties(frozen)), []);
});

test.run();
