import { execFileSync } from 'node:child_process';
import { extname } from 'node:path';
import * as fc from 'fast-check';
import { test } from 'uvu';
import * as assert from 'uvu/assert';
import { HighChurnMap } from './high-churn-map.ts';

test('a busy map has the entries of a Map, in the same order', async () => {
  const steps = fc.array(fc.tuple(fc.boolean(), fc.nat(20)), { minLength: 200, maxLength: 400 });
  const property = fc.property(steps, (changes) => {
    const busy = new HighChurnMap();
    const plain = new Map();
    for (const [index, [isSet, key]] of changes.entries()) {
      if (isSet) {
        for (const map of [busy, plain]) {
          map.set(key, index);
        }
      } else {
        assert.is(busy.delete(key), plain.delete(key));
      }
      assert.equal(
        [busy.size, busy.has(key), busy.get(key)],
        [plain.size, plain.has(key), plain.get(key)],
      );
    }
    assert.equal([...busy], [...plain]);
  });
  await fc.assert(property, { numRuns: 20 });
});

test('entries that pass through a busy map do not pile up in the old generation', () => {
  const module = new URL(`high-churn-map${extname(import.meta.filename)}`, import.meta.url);
  const program = `
    const { HighChurnMap } = await import(${JSON.stringify(module)});
    const { getHeapSpaceStatistics } = await import('node:v8');
    const oldBytes = () => getHeapSpaceStatistics().find((one) => one.space_name === 'old_space').space_used_size;
    function growthOf(map) {
      gc();
      const before = oldBytes();
      for (let first = 0; first < 5000; first += 50) {
        for (let key = first; key < first + 50; key++) map.set(key, new Array(100).fill(0));
        for (let key = first; key < first + 50; key++) map.delete(key);
        gc({ type: 'minor' });
      }
      return oldBytes() - before;
    }
    console.log(JSON.stringify({ busy: growthOf(new HighChurnMap()), plain: growthOf(new Map()) }));`;
  const flags = ['--expose-gc', '--input-type=module', '--eval', program];
  const { busy, plain } = JSON.parse(execFileSync(process.execPath, flags, { encoding: 'utf8' }));
  assert.ok(
    busy < plain / 4,
    `${busy} bytes, and ${plain} with a Map. If a Map keeps none, delete HighChurnMap.`,
  );
});

test.run();
