import * as assert from 'uvu/assert';
import { describeNeighbour } from './crash-storm.ts';
import { killAgainAndAgain } from './kill-nine.ts';

/** Kills a busy node several times, and fails if a guarantee is broken. */
export async function expectGuaranteesKept(
  kills: number,
  seed: number,
  commitDelayMs: number,
): Promise<void> {
  const report = await killAgainAndAgain(kills, seed, commitDelayMs);
  const repeat = `SEED=${seed} npm test -- kill-nine`;
  console.log(describeNeighbour(report));
  assert.equal(report.violations, [], `repeat with: ${repeat}`);
  assert.ok(
    report.confirmed > kills * 50 && report.acked > 0,
    `too little happened: ${JSON.stringify(report)}`,
  );
}
