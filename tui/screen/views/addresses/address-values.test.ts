import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { lineText } from '../../terminal/line.ts';
import { inTimeZone } from '../../test/in-time-zone.ts';
import { type AddressValue, valueLines } from './address-values.ts';

const noon = Date.parse('2030-01-01T12:00:00Z');

/** Draws payloads, each with its second after noon, oldest first. */
function draw(height: number, ...payloads: [second: number, payload: object][]): string[] {
  using _ = inTimeZone('UTC');
  const values = payloads.map(([second, payload]) => {
    const bytes = Buffer.from(JSON.stringify(payload));
    const publishedAt = new Date(noon + 1_000 * second).toISOString();
    return { publishedAt, bytes, size: bytes.length, contentType: '', isJson: false } as AddressValue;
  });
  return valueLines(values.reverse(), { width: 60, height }).map((line) => lineText(line).trimEnd());
}

test('a value stands above its time, however irregular the messages are', () => {
  const rows = draw(20, [0, { volts: 1 }], [30, { volts: 9 }], [31, { volts: 1 }], [120, { volts: 1 }]);
  const axis = rows.find((row) => row.startsWith(' UTC'))!;
  assert.equal(axis.match(/└\S+/g), ['└12:00', '└12:01']);
  const peak = rows[1]!.search(/[⠁-⣿]+ +┌ 9$/);
  assert.ok(Math.abs(peak - (axis.indexOf('└12:00') + axis.indexOf('└12:01')) / 2) <= 2, rows.join('\n'));
});

test('plots do not touch: the highest dots of each stay empty', () => {
  for (const height of [9, 12, 30]) {
    const rows = draw(height, [0, { a: 0, b: 5 }], [10, { a: 5, b: 0 }]).filter((row) => /^ [ab] /.test(row));
    assert.is(rows.length, 2);
    assert.ok([...rows.join('').match(/[⠁-⣿]/g)!].every((cell) => (cell.charCodeAt(0) & 0x09) === 0));
  }
});

test('a single message, and a field that some messages lack, are drawn', () => {
  assert.match(draw(20, [0, { volts: 1 }]).join('\n'), /volts +1 +·+⠠\n UTC +└12:00:00/);
  assert.match(draw(20, [0, { a: 1 }], [5, {}], [9, { a: 1 }])[1]!, /⠄·+⠠/);
});

test.run();
