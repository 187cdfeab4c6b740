import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { adviceOf, anyQueue, findingLinesOf } from '../advice.ts';
import type { LoadChanges } from './load-change-facts.ts';
import { changeLines } from './load-change-text.ts';

const now = Date.parse('2030-01-01T03:10:00Z');
const at = '2030-01-01T03:02:10.000Z';
const same: LoadChanges = {
  arrivalsBefore: 1.2,
  arrivalsAfter: 1.3,
  runMsBefore: 400,
  runMsAfter: 420,
  jobsAfter: 900,
  workersBefore: 4,
  workersAfter: 4,
};

const lineFor = (changes: Partial<LoadChanges>) => changeLines({ ...same, ...changes }, now).join();

function reasonWith(changes: Partial<LoadChanges>) {
  const facts = { ...same, ...changes } as Record<string, string | number>;
  return {
    cause: 'falling_behind',
    severity: 'warning' as const,
    since: null,
    sentence: '',
    facts,
    details: [lineFor(changes)],
  };
}

test('a metric is as before only if its two values agree', () => {
  assert.is(lineFor({}), 'Arrivals, run time and workers are as before.');
  assert.is(
    lineFor({ arrivalsAfter: 3, workersAfter: 8 }),
    'Arrivals went from 1.2/s to 3/s. Workers went from 4 to 8. Run time is as before.',
  );
  assert.match(lineFor({ runMsAfter: 800 }), /^Run time was 400ms, and is now 800ms\./);
  assert.match(lineFor({ jobsAfter: 0 }), /^Run time was 400ms, and is not known now\./);
  assert.is(
    lineFor({ arrivalsAfter: 9, arrivalsRoseAt: at, backlogBefore: 3_000 }),
    'Arrivals rose from 1.2/s to 9/s, 7m ago. 3,000 messages were waiting before that, so the usual numbers are not known.',
  );
});

test('more consumers are advised outright only if the jobs take no longer than usual', () => {
  const isOutright = (changes: Partial<LoadChanges>) =>
    adviceOf(reasonWith(changes), anyQueue).text.startsWith('Add consumers');
  assert.equal(
    [{}, { runMsAfter: 100 }, { runMsAfter: 800 }, { jobsAfter: 0 }, { backlogBefore: 50 }].map(
      isOutright,
    ),
    [true, true, false, false, false],
  );
});

test("a burst is described by its size, at the time of the reader's zone", () => {
  const reason = reasonWith({
    arrivalsRoseAt: at,
    burstAt: at,
    burstMessages: 1_200,
    burstMs: 4_200,
  });
  assert.match(reason.details[0]!, /^1,200 messages came within 5s, at 03:02 UTC\. Run time/);

  const { TZ = 'UTC' } = process.env;
  process.env.TZ = 'Asia/Kolkata';
  const [line] = findingLinesOf(reason);
  process.env.TZ = TZ;
  assert.match(line!, /^1,200 messages came within 5s, at 08:32\. Run time/);
});

test.run();
