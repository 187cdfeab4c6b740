import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { Random } from '../../test/simulation/random.ts';
import { ProducerTable } from './producer-table.ts';

test('packed producers are known and forgotten exactly like unpacked ones, also after a restore or a copy', () => {
  for (const [max, idCount] of [
    [40, 30],
    [40, 90],
    [300, 2_000],
  ] as const) {
    const random = new Random(idCount);
    const plain = new ProducerTable(max, Number.POSITIVE_INFINITY);
    const packed = new ProducerTable(max, 3);
    const pickId = () => {
      const number = random.between(0, idCount);
      return `${['ana/', 'ñ/', '漢\ud83d/'][number % 3]}${number}`;
    };
    for (let offset = 0; offset < 6_000; offset++) {
      const producer = pickId();
      const sequence = plain.nextSequence(producer) + random.between(0, 1);
      const message = { producer, sequence, fingerprint: 2 ** 32 - 1 - offset, decidedBelow: random.between(0, 2) };
      for (const table of [plain, packed]) table.record(2 ** 40 + offset, message);
      const id = pickId();
      const asked = random.between(0, plain.nextSequence(id) + 2);
      const answersOf = (table: ProducerTable) => [table.size, table.fingerprint(id), table.judge(id, asked)];
      assert.equal(answersOf(packed), answersOf(plain));
      if (offset % 500 !== 499) continue;
      assert.equal(packed.encode(), plain.encode());
      const source = new ProducerTable(max, 3);
      source.restore(packed.encode());
      source.copyFrom(offset % 1_000 === 499 ? source : packed);
      packed.copyFrom(source);
      // A change of the source must not reach the copy.
      for (const other of [id, producer]) source.record(0, { producer: other, sequence: 9_999 });
    }
  }
});

test('a full table of idempotency keys packs all but its newest, at under 160 bytes each', () => {
  const max = limits.oneShotKeysMax;
  const table = new ProducerTable(max);
  const keyOf = (offset: number) => `ana/${String(offset).padStart(36, '0')}`;
  for (let offset = 0; offset < 2 * max; offset++) table.record(offset, { producer: keyOf(offset) });
  assert.is(table.judge(keyOf(max - 1), 0).kind, 'new');
  assert.equal(table.judge(keyOf(max), 0), { kind: 'duplicate', offset: max });
  assert.ok(table.packedBytes > 80 * max && table.packedBytes < 160 * max, `${table.packedBytes} bytes`);
});

test.run();
