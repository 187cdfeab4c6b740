import { test } from 'uvu';
import * as assert from 'uvu/assert';
import type { AddressRow } from '../../../client/client.ts';
import { lineText } from '../../terminal/styled-line.ts';
import { inTimeZone } from '../../test/in-time-zone.ts';
import { type AddressValue, silenceText, valueLines } from './latest-payload-details.ts';

const noon = Date.parse('2030-01-01T12:00:00Z');

type Sent = [second: number, payload: object];

const everySecond = (count: number, payload: (second: number) => object): Sent[] =>
  Array.from({ length: count }, (_, second) => [second, payload(second)]);

/** Draws payloads, each with its second after noon, oldest first. */
function draw(height: number, ...payloads: Sent[]): string[] {
  return drawAt(payloads.at(-1)![0], height, payloads);
}

function drawAt(nowSecond: number, height: number, payloads: readonly Sent[]): string[] {
  using _ = inTimeZone('UTC');
  const values = payloads.map(([second, payload]) => {
    const bytes = Buffer.from(JSON.stringify(payload));
    const publishedAt = new Date(noon + 1_000 * second).toISOString();
    return {
      publishedAt,
      bytes,
      size: bytes.length,
      contentType: '',
      isJson: false,
    } as AddressValue;
  });
  return valueLines(values.reverse(), { width: 60, height }, noon + 1_000 * nowSecond).map((line) =>
    lineText(line).trimEnd(),
  );
}

test('a value stands above its time, however irregular the messages are', () => {
  const rows = draw(
    20,
    [0, { volts: 1 }],
    [30, { volts: 9 }],
    [31, { volts: 1 }],
    [120, { volts: 1 }],
  );
  const axis = rows.find((row) => row.startsWith(' UTC'))!;
  assert.equal(axis.match(/└\S+/g), ['└12:00', '└12:01']);
  const peak = rows[1]!.search(/[⠁-⣿]+ +┌ 9$/);
  assert.ok(
    Math.abs(peak - (axis.indexOf('└12:00') + axis.indexOf('└12:01')) / 2) <= 2,
    rows.join('\n'),
  );
});

test('plots do not touch: the highest dots of each stay empty', () => {
  for (const height of [9, 12, 30]) {
    const rows = draw(height, [0, { a: 0, b: 5 }], [10, { a: 5, b: 0 }]).filter((row) =>
      /^ [ab] /.test(row),
    );
    assert.is(rows.length, 2);
    assert.ok(
      [...rows.join('').match(/[⠁-⣿]/g)!].every((cell) => (cell.charCodeAt(0) & 0x09) === 0),
    );
  }
});

test('a single message, and a field that some messages lack, are drawn', () => {
  assert.match(draw(20, [0, { volts: 1 }]).join('\n'), /volts +1 +⠄·+\n UTC +└12:00:00 +now/);
  assert.match(draw(20, [0, { a: 1 }], [5, {}], [9, { a: 1 }])[1]!, /⠄·+⠠/);
});

test('a plot runs to now, and silence is a gap at its end or in its middle', () => {
  const steady = everySecond(20, () => ({ volts: 1 }));
  assert.match(drawAt(21, 20, steady)[1]!, /1 +⠤+$/);
  assert.match(drawAt(80, 20, steady)[1]!, /1 +⠤{8,13}⠄?·{30,}$/);
  assert.match(drawAt(80, 20, [...steady, [79, { volts: 1 }]])[1]!, /⠤⠄?·{30,}[⠁-⣿]+$/);
});

test('an address is silent only if it had a rhythm, and has missed it three times', () => {
  const silence = (seconds: number[], now: number) => {
    const values = seconds.map((second) => ({
      publishedAt: new Date(noon + 1_000 * second).toISOString(),
    }));
    return silenceText({ values } as AddressRow, noon + 1_000 * now);
  };
  assert.is(silence([0, 1, 2, 3, 4], 244), 'silent for 4m');
  assert.is(silence([0, 1, 2, 3, 4], 9), undefined);
  assert.is(silence([0, 60, 120, 180, 240], 400), undefined);
  assert.is(silence([0, 3, 500, 502, 4_000], 90_000), undefined);
  assert.is(silence([0, 0.001, 0.002, 0.003, 0.004], 500), undefined);
  assert.is(silence([], 500), undefined);
});

test('switches and numbers in strings are plotted', () => {
  const text = draw(
    40,
    [0, { relay: 'ON', ok: false, load: '7 kW' }],
    [9, { relay: 'OFF', ok: true, load: '9.5 kW' }],
  );
  assert.match(
    text.join('\n'),
    /relay +OFF .*┌ ON\n.*└ OFF.*ok +true .*┌ true\n.*└ false.*┌ 9\.5\n.*└ 7\n/s,
  );
});

test('one spike does not flatten a plot, and the scale names it', () => {
  const rows = draw(
    20,
    ...everySecond(20, (second) => ({ volts: second === 9 ? 9_999 : 10 + (second % 4) })),
  );
  assert.match(rows[1]!, /┌ 13, spike 9999$/);
  assert.ok(rows[2]!.match(/[⠁-⣿]/g)!.length > 8, rows.join('\n'));
});

test('timestamps and messages without a change take no rows', () => {
  const payload = (second: number) => ({
    on: second > 2,
    ts: 1_893_499_200 + second,
    at: `2030-01-01T12:00:0${second}Z`,
  });
  const rows = draw(40, ...everySecond(6, payload));
  assert.equal(
    rows.filter((row) => /→|no change|^ ts /.test(row)),
    [' 12:00:03  on false → true'],
  );
});

test.run();
