import * as assert from 'uvu/assert';
import { missingPowerCuts, weakCommits } from '../power/synced-disk.ts';
import { testUnless } from '../rig/test-unless.ts';
import { killSettings } from './kill-nine.ts';
import { cutPowerAgainAndAgain } from './power-cuts.ts';

const test = testUnless(missingPowerCuts());
const { kills, seed } = killSettings(3);

test('a node whose power is cut in the middle of sends and acks loses, doubles and revives nothing that was confirmed', async () => {
  const report = await cutPowerAgainAndAgain(kills, seed);
  assert.equal(report.violations, [], `repeat with: SEED=${seed} npm test -- power-cuts`);
  assert.ok(
    report.confirmed > kills * 50 && report.acked > 0,
    `too little happened: ${JSON.stringify(report)}`,
  );
});

test('the same finds out a node whose SQLite does not sync each commit', async () => {
  const { violations } = await cutPowerAgainAndAgain(1, seed, weakCommits);
  assert.match(violations.join('\n'), /was confirmed/);
});

test.run();
