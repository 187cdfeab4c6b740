import { execFileSync } from 'node:child_process';
import { test } from 'uvu';
import * as assert from 'uvu/assert';

/** Prints the growth that the collector is given while the heap is small, large, and small again. */
const program = `
  import { syncBuiltinESMExports } from 'node:module';
  import v8 from 'node:v8';
  let percent = 0;
  v8.setFlagsFromString = (flag) => (percent = Number(/growing-percent=(\\d+)/.exec(flag)?.[1] ?? percent));
  syncBuiltinESMExports();
  const { tuneCollector } = await import(${JSON.stringify(import.meta.resolve('./tune-collector.js'))});
  const collect = async () => {
    for (let round = 0; round < 5; round++) await gc({ type: 'major', execution: 'async' });
    return percent;
  };
  tuneCollector({ cluster: {} });
  const seen = [await collect()];
  globalThis.kept = Array.from({ length: 120 }, () => new Array(128 * 1024).fill(1));
  seen.push(await collect());
  globalThis.kept = undefined;
  console.log(JSON.stringify([...seen, await collect()]));
`;

function growthWith(heapMegabytes: number): number[] {
  const flags = ['--expose-gc', `--max-old-space-size=${heapMegabytes}`, '--input-type=module'];
  return JSON.parse(execFileSync(process.execPath, [...flags, '-e', program], { encoding: 'utf8' }));
}

test('only a small heap may grow fourfold between collections', () => assert.equal(growthWith(2_048), [300, 0, 300]));

test('a node with little memory keeps the growth that V8 chooses', () => assert.equal(growthWith(512), [0, 0, 0]));

test.run();
