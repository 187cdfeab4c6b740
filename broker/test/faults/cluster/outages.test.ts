import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { Send } from './history.ts';
import { type FaultRecord, outagesOf, statsOf } from './outages.ts';

const fault: FaultRecord = { kind: 'kill', detail: 'n1', at: 1_000, affected: [1, 2] };

function send(
  id: string,
  askedAt: number,
  respondedAt: number,
  outcome: Send['outcome'] = 'confirmed',
): Send {
  return { payload: 'a-1', groups: [], via: 'n1', id, askedAt, respondedAt, outcome };
}

test('an outage ends with the first confirmed send into the partition that began after the fault', () => {
  const sends = [
    send('1-1', 990, 1_010),
    send('1-2', 1_010, 1_400, 'open'),
    send('1-3', 1_100, 1_700),
    send('1-2', 1_450, 1_600),
    send('2-1', 1_020, 1_030),
  ];
  assert.equal(
    outagesOf([fault], sends).map(({ partition, ms }) => [partition, ms]),
    [
      [1, 600],
      [2, 30],
    ],
  );
});

test('a partition that took nothing any more has no end of its outage', () => {
  assert.equal(
    outagesOf([fault], [send('2-1', 1_020, 1_030)]).map(({ ms }) => ms),
    [undefined, 30],
  );
});

test('stats are durations that were measured, and there are none of nothing', () => {
  const hundred = Array.from({ length: 100 }, (_, index) => 100 - index);
  assert.equal(statsOf(hundred), { p50: 50, p99: 99, max: 100 });
  assert.equal(statsOf([7]), { p50: 7, p99: 7, max: 7 });
  assert.is(statsOf([]), undefined);
});

test.run();
