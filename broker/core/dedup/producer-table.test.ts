import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { limits } from '../../../proto/limits.ts';
import { Random } from '../../test/simulation/random.ts';
import { ProducerTable } from './producer-table.ts';

test('packed producers are known and forgotten exactly like unpacked ones, also after a restore', () => {
  for (const [max, idCount] of [
    [40, 30],
    [40, 90],
    [300, 2_000],
  ] as const) {
    const random = new Random(idCount);
    const plain = new ProducerTable(max, Number.POSITIVE_INFINITY);
    const packed = new ProducerTable(max, 3);
    if (max === 300) {
      for (const table of [plain, packed]) {
        table.limitBytes(10_000);
      }
    }
    const pickId = () => {
      const number = random.between(0, idCount);
      return `${['ana/', 'ñ/', '漢\ud83d/'][number % 3]}${number}`;
    };
    for (let offset = 0; offset < 6_000; offset++) {
      const producer = pickId();
      const sequence = plain.nextSequence(producer) + random.between(0, 1);
      const message = {
        producer,
        sequence,
        fingerprint: 2 ** 32 - 1 - offset,
        decidedBelow: random.between(0, 2),
      };
      for (const table of [plain, packed]) {
        table.record(2 ** 40 + offset, message);
      }
      const id = pickId();
      const asked = random.between(0, plain.nextSequence(id) + 2);
      const resultsOf = (table: ProducerTable) => [
        table.size,
        table.bytes,
        table.fingerprint(id),
        table.judge(id, asked),
      ];
      assert.equal(resultsOf(packed), resultsOf(plain));
      if (offset % 500 !== 499) {
        continue;
      }
      assert.equal(packed.encode(), plain.encode());
      packed.restore(packed.encode());
    }
  }
});

test('a full table of idempotency keys packs all but its newest, at under 160 bytes each', () => {
  const max = limits.oneShotKeysMax;
  const table = new ProducerTable(max);
  const keyOf = (offset: number) => `ana/${String(offset).padStart(36, '0')}`;
  for (let offset = 0; offset < 2 * max; offset++) {
    table.record(offset, { producer: keyOf(offset) });
  }
  assert.is(table.judge(keyOf(max - 1), 0).kind, 'new');
  assert.equal(table.judge(keyOf(max), 0), { kind: 'duplicate', offset: max });
  assert.ok(
    table.packedBytes > 80 * max && table.packedBytes < 160 * max,
    `${table.packedBytes} bytes`,
  );
});

/** Records 70 sends of each producer. Other messages lie between them, so each takes a range. */
function sendApart(table: ProducerTable, producers: number, saysDecided: boolean): void {
  for (let offset = 0; offset < producers * 70; offset++) {
    const sequence = offset % 70;
    const producer = String(Math.floor(offset / 70)).padStart(22, '0');
    table.record(2 * offset, { producer, sequence, decidedBelow: saysDecided ? sequence + 1 : 0 });
  }
}

test('a limit in bytes evicts the oldest producers, and holds for the real memory', () => {
  const table = new ProducerTable(limits.producersMax, 1);
  sendApart(table, 200, false);
  table.limitBytes(50_000);
  assert.is(table.size, 31);
  sendApart(table, 100, false);
  assert.ok(
    table.bytes <= 50_000 && table.packedBytes < 75_000,
    `${table.bytes} and ${table.packedBytes} bytes`,
  );
});

test("under the limit, the SDK's senders forget their decided numbers, so that the most senders fit", () => {
  const table = new ProducerTable(limits.producersMax);
  table.limitBytes(limits.senderBytes.producers);
  sendApart(table, 100, true);
  assert.ok((table.bytes / 100) * limits.producersMax < limits.senderBytes.producers);
  const producer = 'pipelining';
  for (let sequence = 0; sequence < 20; sequence++) {
    table.record(2 * sequence, { producer, sequence, decidedBelow: 4 });
  }
  assert.equal(
    [table.judge(producer, 2), table.judge(producer, 3)],
    [{ kind: 'stale' }, { kind: 'duplicate', offset: 6 }],
  );
});

test.run();
