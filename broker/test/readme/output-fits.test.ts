import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { outputFits } from './output-fits.ts';

test('lines are compared as they stand, special characters included', () => {
  assert.ok(outputFits(['a.b (c) [d] $5 */'], 'a.b (c) [d] $5 */\n'));
  assert.not(outputFits(['a.b'], 'axb\n'));
  assert.not(outputFits(['a'], 'a\nb\n'));
  assert.not(outputFits(['a', 'b'], 'a\n'));
  assert.not(outputFits(['a'], ''));
});

test('an ellipsis in a line stands for anything in that line', () => {
  assert.ok(outputFits(['{"id":"…","copies":1}'], '{"id":"7-1234","copies":1}\n'));
  assert.not(outputFits(['{"id":"…"}'], '{"id":"7\n8"}\n'));
  assert.not(outputFits(['id …'], 'number 7\n'));
});

test('an ellipsis alone stands for any number of lines, none included', () => {
  assert.ok(outputFits(['a', '…', 'z'], 'a\nz\n'));
  assert.ok(outputFits(['a', '…', 'z'], 'a\nb\nc\nz\n'));
  assert.ok(outputFits(['…'], ''));
  assert.not(outputFits(['a', '…', 'z'], 'a\nb\n'));
});

test('blanks at the end of a line and of the output do not count', () => {
  assert.ok(outputFits(['a  ', 'b', ''], 'a \r\nb\n\n'));
});

test('a note about a retry does not count as output', () => {
  assert.ok(outputFits(['done'], 'http://127.0.0.1:1: connection refused; trying again\ndone\n'));
});

test('ids, times, ages and the width of columns may differ', () => {
  const shown = [
    'ID   AGE  TRIES  PAYLOAD',
    '9-8   1s      1  42',
    'sent 2026-12-26T17:11:23.439Z, 84 KiB',
  ];
  const printed =
    'ID     AGE   TRIES  PAYLOAD\n11-20  1m3s      1  42\nsent 2027-01-02T03:04:05.006Z, 1.5 MiB\n';
  assert.ok(outputFits(shown, printed));
  for (const [correct, wrong] of Object.entries({
    ' 1  42': ' 2  42',
    '42': '43',
    '1m3s': '',
    TRIES: 'TRY',
  })) {
    assert.not(outputFits(shown, printed.replace(correct, wrong)), correct);
  }
});

test('the duration of an option and the time of day of a schedule must be equal', () => {
  assert.not(outputFits(['Queue mail: lease 30s.'], 'Queue mail: lease 15s.'));
  assert.ok(outputFits(['2026-12-27T08:00:00.000Z'], '2030-01-01T08:00:00.000Z'));
  assert.not(outputFits(['2026-12-27T08:00:00.000Z'], '2026-12-27T09:00:00.000Z'));
});

test('the ids and leases that were printed are learned for later commands', () => {
  const learned = new Map<string, string>();
  outputFits(
    ['message  9-8', 'lease  9.7.8.3.8.1.1.4.6e'],
    'message 3-2\nlease 3.1.2.2.2.1.1.1.ff',
    learned,
  );
  assert.equal(Object.fromEntries(learned), {
    '9-8': '3-2',
    '9.7.8.3.8.1.1.4.6e': '3.1.2.2.2.1.1.1.ff',
  });
});

test.run();
