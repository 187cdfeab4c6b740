import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { Entry } from './protobuf-types.ts';

test('a 64-bit field is decoded to a plain number', () => {
  for (const timestamp of [300, 2 ** 32, Number.MAX_SAFE_INTEGER]) {
    assert.is(Entry.decode(Entry.encode({ timestamp }).finish()).timestamp, timestamp);
  }
});

test('an entry with half of a surrogate pair can still be read', () => {
  for (const start of ['a', 'a'.repeat(100)]) {
    const bytes = Entry.encode({ purged: { by: `${start}\ud800` } }).finish();
    assert.is(Entry.decode(bytes).purged?.by, `${start}\ufffd`);
  }
});

test.run();
