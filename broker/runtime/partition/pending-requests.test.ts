import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { EpochStarts } from '../../core/log/epoch-starts.ts';
import type { ReplyValue } from '../../core/partition/input-and-effect-types.ts';
import { PendingRequests } from './pending-requests.ts';

const said = (count: number): ReplyValue => ({ type: 'done', count });
const committed = said(1);
const lost = said(2);
const unknown = said(3);

/**
 * The response to a request with entries 10 and 11 of epoch 3, given the commit position and the
 * start of each epoch.
 */
function decide(
  highWatermark: number,
  starts: Record<number, number>,
  now = 0,
): ReplyValue | undefined {
  const requests = new PendingRequests();
  let response: ReplyValue | undefined;
  const id = requests.add({ type: 'publish' }, 0, 10, (value) => {
    response = value;
  });
  requests.addUndecided(
    { type: 'undecided', id, leaderEpoch: 3, first: 10, last: 11, committed, lost, unknown },
    0,
  );
  const epochs = new EpochStarts(
    Object.entries(starts).map(([leaderEpoch, startOffset]) => ({
      leaderEpoch: Number(leaderEpoch),
      startOffset,
    })),
  );
  requests.decide({ epochs, highWatermark }, now);
  assert.is(requests.owesResponses, response === undefined);
  return response;
}

test('an undecided request succeeds as soon as its entries are committed, and not before', () => {
  assert.is(decide(11, { 3: 0 }), undefined);
  assert.is(decide(12, { 3: 0, 4: 12 }), committed);
});

test('an undecided request fails when other entries are committed at its offsets', () => {
  assert.is(decide(10, { 3: 0, 4: 10 }), undefined, 'a third member may lead next and have them');
  assert.is(decide(11, { 3: 0, 4: 10 }), lost);
  assert.is(decide(20, { 3: 0, 5: 9 }), lost);
});

test('the outcome is unknown if only some entries are committed, or if the time is up', () => {
  assert.is(decide(11, { 3: 0, 4: 11 }), undefined);
  assert.is(decide(12, { 3: 0, 4: 11 }), unknown);
  assert.is(decide(10, { 3: 0 }, 1_999), undefined);
  assert.is(decide(10, { 3: 0 }, 2_000), unknown);
});

test.run();
