import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { failoverTable } from './failover-table.ts';

test('the failover table shows a goal as missed if one round misses it', () => {
  const rounds = [
    { sendSeconds: 0.5, jobSeconds: 2.5, running: 20, restarted: 0 },
    { sendSeconds: 9, jobSeconds: 3.5, running: 20, restarted: 7 },
    { sendSeconds: 1, jobSeconds: 3, running: 20, restarted: 2 },
  ];
  const table = failoverTable([
    { title: 'killed', goals: { sendSeconds: 1.5, jobSeconds: 3.5 }, rounds },
    { title: 'alone', goals: {}, rounds: rounds.slice(0, 1) },
  ]);

  assert.equal(table.slice(1), [
    ['until sends are confirmed: killed', '1.5 s', '1.00 s', '9.00 s', '', 'missed in 1 of 3'],
    ['until an idle worker gets a job: killed', '3.5 s', '3.00 s', '3.50 s', '', 'met'],
    ['running jobs that start again: killed', '0', '2', '7', '9 of 60', 'missed in 2 of 3'],
    ['running jobs that start again: alone', '0', '0', '0', '0 of 20', 'met'],
  ]);
});

test.run();
