import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { reportConditions } from './report.ts';

test('results of a store that may lose what it has confirmed say so', () => {
  const sound = reportConditions({ store: 'postgres', fsync: 'on' }, 'ext4');
  assert.match(sound, 'durability: store=postgres fsync=on fileSystem=ext4');
  assert.not.match(sound, 'WEAK');
  const weak = reportConditions(
    { store: 'postgres', fsync: 'off', weak: 'fsync is off and must be on' },
    'ext4',
  );
  assert.match(
    weak,
    'WEAK DURABILITY, not to be compared with others: fsync is off and must be on',
  );
});

test.run();
