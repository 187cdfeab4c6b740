// These tests compute with the recorded durations, so a busy machine cannot make them fail.
import { readFileSync } from 'node:fs';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { parse } from 'yaml';
import { readDurations } from './durations.ts';
import { listTestFiles, type TestFile } from './list-test-files.ts';
import { selectFiles } from './parse-arguments.ts';
import { expectedSeconds, planJobs } from './plan-jobs.ts';
import { subjects } from './subjects.ts';

/** The budget of `.ci/run`, and of each subject of the release tests. */
const budgetSeconds = 20 * 60;
/** The budget of `npm test`. A fresh clone needs one more minute to install and build. */
const quickBudgetSeconds = 3 * 60;
/** The time of a fresh clone for installing, building and the linter. */
const preparationSeconds = 130;

const durations = readDurations();
const files = listTestFiles('.');

const secondsFor = (chosen: readonly TestFile[]) => expectedSeconds(planJobs(chosen, durations));

test('every file of the gate and of the release tier has a recorded duration', () => {
  const unrecorded = files
    .filter(({ source, tier }) => tier !== 'quick' && durations[source] === undefined)
    .map(({ source }) => source);
  assert.ok(unrecorded.length === 0, `Run: npm test -- --save-durations ${unrecorded.join(' ')}`);
});

test('the recorded durations of the quick tests fit into their budget', () => {
  const seconds = secondsFor(selectFiles(files, { fragments: [], tier: 'quick' }));
  assert.ok(
    seconds <= quickBudgetSeconds,
    `The quick tests take ${seconds} s of ${quickBudgetSeconds}. Move the slowest files to the gate.`,
  );
});

test('the recorded durations of the gate fit into its budget', () => {
  const quick = secondsFor(selectFiles(files, { fragments: [], tier: 'quick' }));
  const gate = secondsFor(selectFiles(files, { fragments: [], tier: 'gate' }));

  const seconds = Math.round(preparationSeconds + quick + gate);
  assert.ok(
    seconds <= budgetSeconds,
    `The gate takes ${seconds} s of ${budgetSeconds}. Move tests to the release tier.`,
  );
});

test('the recorded durations of each subject of the release tests fit into the budget', () => {
  for (const subject of subjects) {
    const chosen = selectFiles(files, { fragments: [], tier: 'release', subject });
    assert.ok(chosen.length > 0, `The subject ${subject} has no test.`);

    const seconds = Math.round(preparationSeconds + secondsFor(chosen));
    assert.ok(
      seconds <= budgetSeconds,
      `The subject ${subject} takes ${seconds} s of ${budgetSeconds}. Split it in subjects.ts.`,
    );
  }
});

test('files of the gate share a process unless they start a program', () => {
  const processes = (fragment: string) =>
    planJobs(selectFiles(files, { fragments: [fragment], tier: 'gate' }), durations).map(
      (job) => job.files.length,
    );

  assert.is(processes('broker/core/').length, 1);
  assert.equal(processes('dialects/mysql/mariadb'), [1, 1]);
});

test('the daily workflow has a job for each subject', () => {
  const { jobs } = parse(readFileSync('.github/workflows/daily.yml', 'utf8'));
  assert.equal(jobs.release.strategy.matrix.subject, subjects);
});

test('clusters take their time one after another, and other jobs share the lanes', () => {
  const jobs = (isCluster: boolean, ...times: number[]) =>
    times.map((seconds) => ({ files: [], seconds, isCluster }));

  assert.is(expectedSeconds(jobs(false, 30, 30, 30)), 30);
  assert.is(expectedSeconds(jobs(true, 30, 30, 30)), 90);
  assert.is(expectedSeconds([...jobs(true, 30, 30), ...jobs(false, 50, 50, 20)]), 70);
});

test('a test counts as a cluster also if only a rig that it imports starts ZooKeeper', () => {
  const isCluster = (fragment: string) =>
    planJobs(selectFiles(files, { fragments: [fragment] }), durations)[0]!.isCluster;

  assert.ok(isCluster('sqs/cluster-storm'));
  assert.not(isCluster('sqs/protocols'));
});

test.run();
