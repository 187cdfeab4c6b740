import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { lineText, lineWidth } from '../terminal/styled-line.ts';
import type { ShownMessage } from './message-model.ts';
import { PayloadColumns } from './payload-columns.ts';
import { summaryLine, summaryOf } from './payload-rendering.ts';

const message = (payload: string, isJson = true) =>
  ({ bytes: Buffer.from(payload), isJson }) as ShownMessage;
const plug = (power: number) =>
  message(
    `{"Time":"2026-12-26T21:07:59","ENERGY":{"TotalStartTime":"2025-01-01T00:00:00","Total":3.10,"Power":${power},"Voltage":231}}`,
    false,
  );

test('a row shows each value of JSON with its name, exactly as it was written', () => {
  const json =
    '{"id": 12345678901234567890, "name": "A\\u00f1a", "more": [1.10, {"a": ":"}], "o": {}, "s": "", "b": "["}';
  assert.is(
    summaryOf(message(json)),
    'id 12345678901234567890 · name Aña · more [1.10,{"a":":"}] · o {} · s "" · b [',
  );
  for (const text of ['{}', '[]', '[{"a":1},2]', '7']) {
    assert.is(summaryOf(message(text)), text);
  }
  assert.is(summaryOf(message('plain text', false)), 'plain text');
  assert.is(summaryOf(message('\0\x01a', false)), '00 01 61');
});

test('a long string can be cut at any position in an escape', () => {
  for (let start = 0; start < 20; start++) {
    assert.match(
      summaryOf(message(`{"a":"${'x'.repeat(start)}${'\\\\\\u00f1\\"\\\\u12'.repeat(100)}"}`)),
      /ñ.*…$/,
    );
  }
});

test('readings come before timestamps, and the fields that do not fit are counted', () => {
  assert.is(lineText(summaryLine(plug(45), 50)), 'ENERGY.Total 3.10 · .Power 45 · .Voltage 231 +2');
  assert.is(
    lineText(summaryLine(message(`{"text":"${'x'.repeat(99)}","n":1}`), 40)),
    `text ${'x'.repeat(15)}… · n 1`,
  );
  for (let width = 0; width < 130; width++) {
    assert.ok(lineWidth(summaryLine(plug(45), width)) <= width);
  }
});

test('only a changed value stands out', () => {
  assert.is(
    lineText(summaryLine(plug(46), 80, plug(45)).filter(({ token }) => token === 'changed')),
    '46',
  );
});

test('rows of one shape get a column for each field, and the columns do not return after another shape', () => {
  const columns = new PayloadColumns();
  const titles = (scope: string, ...rows: string[]) =>
    columns
      .of(
        rows.map((row) => message(row)),
        scope,
      )
      .map(({ title }) => title);
  assert.equal(titles('q', '{"a":1,"b":2}', '{"b":3,"a":4}'), ['a', 'b']);
  assert.equal(titles('q', '{"a":1,"b":2}', '{"a":1,"c":2}'), ['payload']);
  assert.equal(titles('q', '{"a":1,"b":2}'), ['payload']);
  assert.equal(titles('other', '{"c":1}'), ['c']);
  assert.equal(titles('numbers', '1', '2'), ['payload']);
});

test.run();
