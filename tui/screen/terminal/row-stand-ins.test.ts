import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { RowStandIns } from './row-stand-ins.ts';

test('the placeholder of a row changes exactly when the row changes', () => {
  const standIns = new RowStandIns();
  const before = standIns.of(['a', 'b', 'c']).split('\n');
  const after = standIns.of(['a', 'B', 'c']).split('\n');
  assert.equal(
    after.map((each, index) => each === before[index]),
    [true, false, true],
  );
});

test('after many unwritten changes, a placeholder still differs from the last written one', () => {
  const standIns = new RowStandIns();
  const written = standIns.of(['0']);
  assert.is(standIns.replacedIn(written), '0');
  for (let change = 1; change < 20; change += 1) assert.is.not(standIns.of([String(change)]), written);
  assert.is(standIns.replacedIn(written), '19', 'only the last is ever written');
});

test('placeholders are replaced by their rows anywhere in the output', () => {
  const standIns = new RowStandIns();
  const [first = '', second = ''] = standIns.of(['\u001b[1mone\u001b[0m  ', 'two $& \ue000']).split('\n');
  const written = standIns.replacedIn(`\u001b[2K${second}\u001b[E${first}\n\uf8ff`);
  assert.is(written, '\u001b[2Ktwo $& \ue000\u001b[E\u001b[1mone\u001b[0m\n\uf8ff');
});

test.run();
