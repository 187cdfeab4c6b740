import { test } from 'uvu';
import * as assert from 'uvu/assert';
import {
  type BacklogWait,
  isSilent,
  latenessOf,
  mergeBacklogWaits,
  mergeContacts,
} from './lateness.ts';

const now = 1_000_000;
const fresh: BacklogWait = { since: now - 1_000, isArriving: false, isDraining: true };
const judge = (...parts: BacklogWait[]) =>
  latenessOf(mergeBacklogWaits(parts), undefined, true, now);

test('the longest waits of all partitions count, and a partition that knows no rate hides none', () => {
  const slow = { ...fresh, newWaitMs: 90_000, isArriving: true };
  const older = { ...fresh, since: now - 5_000 };
  const expected = { lateAfterMs: 60_000, waitedMs: 5_000, newWaitMs: 90_000 };
  assert.equal(judge(older, slow, { ...fresh, newWaitMs: 10 }), expected);
  assert.is(mergeBacklogWaits([fresh, older])!.newWaitMs, undefined);
  assert.is(judge(), undefined);
});

test('a backlog is catching up only if nothing arrives in any of its partitions', () => {
  const old = { ...fresh, since: now - 120_000 };
  assert.is(judge(old, fresh), undefined);
  assert.is(judge(old, { ...fresh, isArriving: true })?.waitedMs, 120_000);
});

test('consumers are silent only if no partition has seen them', () => {
  const silent = { since: now - 100_000, silentMs: 30_000, longestRunMs: 0 };
  assert.is(isSilent(mergeContacts([silent, silent]), now), true);
  assert.is(isSilent(mergeContacts([{ ...silent, since: now }, silent]), now), false);
});

test.run();
