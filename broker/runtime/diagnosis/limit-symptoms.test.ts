import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { ratedQueue, sendKeys, takeAll } from '../../core/partition/test/key-rate-rig.ts';
import type { OneQueueLeader } from '../../core/partition/test/one-queue-leader.ts';
import type { QuerySource } from '../queries/query-source.ts';
import { limitSymptoms } from './limit-symptoms.ts';

const symptomsOf = ({ partition: leader, now, group }: OneQueueLeader) =>
  limitSymptoms({ leader, partition: 3, now } as unknown as QuerySource, group);

test('the symptoms name the exhausted key with the most waiting messages, and when it opens', () => {
  const leader = ratedQueue('1/m');
  sendKeys(leader, 'aabbbb');
  const first = takeAll(leader).find(({ message }) => message.key === 'b')!;
  leader.pass(20_000);

  const message = `3-${first.lease.offset + 1}`;
  assert.equal(symptomsOf(leader).exhaustedKey, { message, keyReady: 3, opensInMs: 40_000 });
  assert.is(symptomsOf(leader).keyRatesCut, undefined);
});

test('the symptoms say when the limit of keys has made the leader forget one', () => {
  const leader = ratedQueue('1/m', { ratedKeysMax: 2 });
  sendKeys(leader, 'abc');
  takeAll(leader);
  assert.equal(symptomsOf(leader).keyRatesCut, { partition: 3, since: leader.now, max: 2 });
});

test.run();
