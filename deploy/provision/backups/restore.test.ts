import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { minFeatureLevel } from '../../../proto/log/feature-level.ts';
import { planChanges } from '../apply-changes.ts';
import { heldLevelIn } from '../settings-file.ts';
import { withLaptop } from '../test/fake-servers.ts';
import { requireLevel, withHold } from './restore.ts';

const setAt = (featureLevel: number, heldLevel?: number) => ({
  files: [{ featureLevel }],
  heldLevel,
});

test('a set that held an old level is restored with the lowest hold that a node accepts', () =>
  withLaptop(async (laptop) => {
    const holdsAfter = (set: ReturnType<typeof setAt>) =>
      withHold(planChanges(laptop.cluster()), set).servers.map((one) => heldLevelIn(one.settings));

    assert.equal(holdsAfter(setAt(10, 10)), Array(3).fill(minFeatureLevel));
    assert.equal(holdsAfter(setAt(10)), Array(3).fill(undefined));
  }));

test("a set above the minimum level is refused for a release older than the laptop's", () =>
  withLaptop(async (laptop) => {
    const older = laptop.cluster().servers[0]!;
    const current = { ...older, release: { version: '0.10.0', checksum: undefined } };
    const newSet = setAt(minFeatureLevel + 1);

    requireLevel(older, setAt(minFeatureLevel));
    requireLevel(current, newSet);
    assert.throws(() => requireLevel(older, newSet), /too new for release 0\.9\.0 on n1/);
  }));

test.run();
