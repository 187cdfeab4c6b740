import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { SenderTables } from './sender-tables.ts';

/**
 * Records a user's key and then a table's worth of moved letters. Says which of the first two keys
 * are still known.
 */
function knownAfterMoves(mark: number): boolean[] {
  const tables = new SenderTables();
  const keys = [
    'ana/pay',
    ...Array.from({ length: limits.oneShotKeysMax }, (_, index) => `$dead/${index}`),
  ];
  for (const [offset, producer] of keys.entries()) {
    tables.record(offset, { producer, oneShot: true, mark });
  }
  const restored = new SenderTables();
  restored.restore(tables.encode());
  return keys
    .slice(0, 2)
    .map((id) => restored.tableOf({ id, oneShot: true }).judge(id, 0).kind === 'duplicate');
}

test("moved letters do not evict a sender's idempotency key", () => {
  assert.equal(knownAfterMoves(7), [true, true]);
});

test('moved letters without a term nonce share the table of senders, as on the replicas of release 0.2.0', () => {
  assert.equal(knownAfterMoves(0), [false, true]);
});

test('the nonces of the newest 256 terms are kept', () => {
  const tables = new SenderTables();
  for (let offset = 0; offset < 3_000; offset++) {
    tables.record(offset, { mark: 1 + Math.floor(offset / 10) });
  }
  assert.equal(
    [439, 440, 449, 450, 2_999].map((offset) => tables.termNonces.at(offset)),
    [0, 45, 45, 46, 300],
  );
});

test.run();
