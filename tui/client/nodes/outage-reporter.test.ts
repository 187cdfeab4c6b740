import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { warningsOf } from '../test/warnings-of.ts';
import { withClock } from '../test/with-clock.ts';
import { OutageReporter } from './outage-reporter.ts';

test('an outage and its end are one line each, and a short failure is none', () =>
  withClock(async (pass) => {
    const report = new OutageReporter();
    const lines = await warningsOf(async () => {
      for (const seconds of [1, 5, 1]) {
        for (let second = 0; second < seconds; second++) {
          report.failed('http://a: connection refused');
          await pass(1_000);
        }
        report.recordResponse();
        report.recordResponse();
      }
    });
    assert.equal(lines, [
      'chasqui: no node answers; trying again (http://a: connection refused)',
      'chasqui: the broker answers again after 5 s.',
    ]);
  }));

test.run();
