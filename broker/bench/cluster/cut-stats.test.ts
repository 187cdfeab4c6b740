import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Progress } from '../../test/faults/programs/progress.ts';
import { type CutStats, judgeCut } from './cut-stats.ts';

/** Judges a cut of 20 s in which a worker succeeds each second, except between two times. */
function judge([from, to]: [number, number], changes: Partial<CutStats> = {}, row = {}) {
  const worker = new Progress('workers', 'a worker');
  for (let second = 0; second < 20; second++) {
    if (second <= from || second >= to) {
      worker.succeeded(second * 1_000);
    }
  }
  const period = { from: 0, to: 20_000 };
  const usual = {
    period,
    elections: 1,
    newLeadersAt: 3_000,
    tokenMs: 0,
    tokenNode: 'n1',
    remark: undefined,
  };
  return judgeCut({ title: 'cut', ...row }, { ...usual, progress: [worker], ...changes });
}

test('a row shows when the last stall ended, and meets its aim within 5 s of the new leaders', () => {
  assert.equal(judge([0, 8]).cells, ['cut', '3.0', '8.0', '0', '0', '0', '0.0', '1', 'met']);
  assert.equal(judge([6, 9]).remarks, ['cut: No success from 6.0 to 9.0 s for a worker.']);
});

test('a client that still waits at the end, or after 15 s, misses the aim even without new leaders', () => {
  assert.equal(judge([2, 99], { newLeadersAt: undefined }).cells.slice(1, 3), ['-', '>20.0']);
  assert.equal(
    [
      judge([2, 15], { newLeadersAt: undefined }).isMet,
      judge([2, 16], { newLeadersAt: 14_000 }).isMet,
    ],
    [true, false],
  );
});

test('a token that works too long, an unconfirmed revocation and a needless election miss the aim', () => {
  assert.equal(judge([0, 0], { tokenMs: 10_001 }).remarks, [
    'cut: The revoked token worked too long at n1.',
  ]);
  assert.equal(judge([0, 0], { tokenMs: undefined }).cells.slice(-3), ['?', '1', 'missed']);
  assert.equal(judge([0, 0], {}, { keepsLeaders: true }).remarks, [
    'cut: It must cause no election.',
  ]);
});

test.run();
