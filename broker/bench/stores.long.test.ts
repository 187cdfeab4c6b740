import * as assert from 'uvu/assert';
import { missingPackage, testUnless } from '../test/rig/test-unless.ts';
import { mariadbPackages } from '../test/rig/with-mysql.ts';
import { postgresPackages } from '../test/rig/with-postgres.ts';
import { askTiny } from './ask-tiny.ts';
import { stores } from './node.bench.ts';

const test = testUnless(missingPackage(...postgresPackages, ...mariadbPackages));

test('stores: each kind sends and receives, and is named with the settings that it ran with', async () => {
  const { rows, durability } = await askTiny(stores);
  for (const kind of ['sqlite', 'postgres', 'mysql']) {
    assert.is(rows.filter(({ work }) => work.endsWith(`, ${kind}`)).length, 3);
  }
  assert.is(durability.fsync, 'on');
  assert.is(durability.innodb_flush_log_at_trx_commit, '1');
});

test.run();
