import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { decodeIncident } from '../../groups/incident-records.ts';
import { fitToBudget } from './incident-storage-rules.ts';

const findings = 'x'.repeat(700);
/** A group with one incident of 1,000 bytes. */
const groupWith = (id: number, until: number) => ({
  id,
  incidents: [decodeIncident({ kind: 'late', since: 1, until, findings })],
});
const begin = { group: 9, kind: 'late', since: 50 } as const;

test('at a full budget, the incident that ended first is evicted', () => {
  const groups = new Set([groupWith(1, 30), groupWith(2, 20), groupWith(3, 0)]);
  assert.equal(fitToBudget(groups, [begin], 3_300), [begin]);
  assert.equal(fitToBudget(groups, [begin], 3_000), [
    { group: 2, kind: 'late', since: 1, isDropped: true },
    begin,
  ]);
});

test('if all incidents still last, a new one is left out, but an end is still recorded', () => {
  const end = { group: 1, kind: 'late', since: 1, until: 60 } as const;
  assert.equal(fitToBudget(new Set([groupWith(1, 0)]), [begin, end], 900), [end]);
});

test.run();
